from dataclasses import dataclass

from infra.validation.fields import UnitCode
from services.metrics.events import GoalKey, MetricsFact, Year


@dataclass(frozen=True, kw_only=True)
class TargetBrokenDown(MetricsFact, subject="goal/{goal}/{unit}/{year}"):
    """A unit's target for a year was divided among its child units."""

    goal: GoalKey
    unit: UnitCode
    year: Year
