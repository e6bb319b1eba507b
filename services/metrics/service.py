"""The metrics service owns every unit's counters, and the targets that they are compared with.

It counts the other services' events. The rules for the three core events (`member_joined`,
`conversation_logged` and `course_completed`) come first in `counting/goal_rules.py`.

Its own main event is `GoalStatusChanged`, in `goals/statuses.py`. A job publishes it with
`publish_changes`, in the same module. The service's README lists all its events.
"""

from services.metrics.counting.entrypoints import CountingEntrypoints
from services.metrics.goals.entrypoints import GoalEntrypoints
from services.metrics.goals.targets.entrypoints import TargetEntrypoints
from services.metrics.members.entrypoints import MemberEntrypoints
from services.metrics.rebuilds.entrypoints import RebuildEntrypoints
from services.metrics.reports.entrypoints import ReportEntrypoints
from services.metrics.trends.entrypoints import TrendEntrypoints


class MetricsService(
    CountingEntrypoints,
    GoalEntrypoints,
    TargetEntrypoints,
    TrendEntrypoints,
    ReportEntrypoints,
    RebuildEntrypoints,
    MemberEntrypoints,
):
    """Metrics counts the other services' events, and compares the counts with the party's goals.

    Use it to read how a branch, a district or the whole party is doing, or to set a target.
    """

    name = "metrics"
    core_operation = "get_goals"
    # Only the handlers write the counters, and replicas take turns at running them.
    handlers_share_commit = True
