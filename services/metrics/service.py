"""Metrics: goal counters for every unit, and the targets they are compared with."""

from services.metrics.counting.entrypoints import CountingEntrypoints
from services.metrics.goals.entrypoints import GoalEntrypoints
from services.metrics.members.entrypoints import MemberEntrypoints
from services.metrics.rebuilds.entrypoints import RebuildEntrypoints
from services.metrics.reports.entrypoints import ReportEntrypoints
from services.metrics.trends.entrypoints import TrendEntrypoints


class MetricsService(
    CountingEntrypoints,
    GoalEntrypoints,
    TrendEntrypoints,
    ReportEntrypoints,
    RebuildEntrypoints,
    MemberEntrypoints,
):
    name = "metrics"
