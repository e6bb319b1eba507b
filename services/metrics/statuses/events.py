"""The event about a goal's status."""

from dataclasses import dataclass
from typing import Annotated

from marshmallow import validate

from infra.validation.fields import UnitCode, Version, Word
from services.metrics.events import GoalKey, MetricsFact, Year
from services.metrics.programme.pace import STATUSES

Status = Annotated[str, Word(*STATUSES)]
Target = Annotated[float, validate.Range(0)]

# The value can be negative if a correction is counted before the event that it corrects.
Value = Annotated[float, validate.Range(-(2**53))]


@dataclass(frozen=True, kw_only=True)
class GoalStatusChanged(MetricsFact, subject="goal/{goal}/{unit}/{year}"):
    """The status of a goal changed for the party, a district or a branch.

    Each change is published once, within about a minute. A status can also change just because time
    passes. Use `version` to order events for the same goal, unit and year.
    """

    goal: GoalKey
    unit: UnitCode
    year: Year
    status: Status
    previous: Status
    version: Version
    value: Value | None = None
    target: Target | None = None
