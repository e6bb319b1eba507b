"""Metrics: goal counters for every unit, and the targets they are compared with."""

from services.metrics.commitments.routes import CommitmentRoutes
from services.metrics.counting.handlers import CountingHandlers
from services.metrics.goals.gauges import GoalGauges
from services.metrics.goals.routes import GoalRoutes
from services.metrics.privacy.routes import PrivacyRoutes
from services.metrics.rebuilds.routes import RebuildRoutes
from services.metrics.snapshots.routes import SnapshotRoutes
from services.metrics.statuses.jobs import StatusJob
from services.metrics.targets.routes import TargetRoutes
from services.metrics.trends.routes import TrendRoutes
from services.metrics.weeks.routes import WeekRoutes


class MetricsService(
    CommitmentRoutes,
    CountingHandlers,
    GoalGauges,
    GoalRoutes,
    PrivacyRoutes,
    RebuildRoutes,
    SnapshotRoutes,
    StatusJob,
    TargetRoutes,
    TrendRoutes,
    WeekRoutes,
):
    name = "metrics"
