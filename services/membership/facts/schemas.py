"""The event fields that the counts read."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.validation.fields import Count, Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class HeldData:
    unit: UnitCode
    held_on: date


@dataclass(frozen=True, kw_only=True)
class ActivityData(HeldData):
    kind: Annotated[str, Text(1, 40)]
    open: bool


@dataclass(frozen=True, kw_only=True)
class HeldActivityData(ActivityData):
    corrected: bool = False


@dataclass(frozen=True, kw_only=True)
class GoalStatusData:
    unit: UnitCode
    goal: Annotated[str, Text(1, 60)]
    year: Annotated[int, Count(1900, 9998)]
    status: Annotated[str, Text(1, 20)]


@dataclass(frozen=True, kw_only=True)
class BreakdownData:
    unit: UnitCode
    year: Annotated[int, Count(1900, 9998)]


@dataclass(frozen=True, kw_only=True)
class CourseData:
    unit: UnitCode
    kind: Annotated[str, Text(1, 40)]
    completed_on: date
