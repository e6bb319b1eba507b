"""The part of a frozen report that other services count: who stays, trials and templates.

Metrics calls no other service. So the caller reads these figures and sends them with the request
to freeze. Metrics checks their form but not their truth, and the printed report says so.
"""

from dataclasses import dataclass
from datetime import date
from typing import Annotated, Literal

from marshmallow import ValidationError, fields
from marshmallow.validate import Length, Range

from infra.validation.fields import Count, Text

MAX_MONTHS = 12
"""The report's tables have a column for each value of `months`, in any curve."""


@dataclass(frozen=True, kw_only=True)
class LessonPoint:
    months: Annotated[int, Count(1, 1200)]
    percent: Annotated[int, Count(0, 100)]


@dataclass(frozen=True, kw_only=True)
class LessonCurve:
    """A curve from membership's `GET /retention`."""

    by: Literal["all", "unit", "year", "source"]
    name: Annotated[str, Text()]
    members: Annotated[int, Count()]
    points: Annotated[list[LessonPoint], Length(max=MAX_MONTHS)]


@dataclass(frozen=True, kw_only=True)
class LessonDifference:
    value: Annotated[float, fields.Float(), Range(-1, 1)]
    low: Annotated[float, fields.Float(), Range(-1, 1)]
    high: Annotated[float, fields.Float(), Range(-1, 1)]
    verdict: Literal["first", "second", "too_few"]


@dataclass(frozen=True, kw_only=True)
class LessonArm:
    name: Annotated[str, Text()]
    counted: Annotated[int, Count()]
    opted_out: Annotated[int, Count()]
    with_outcome: Annotated[int | None, Count()] = None


@dataclass(frozen=True, kw_only=True)
class LessonTrial:
    """A trial from membership's `GET /trials`, with each group's numbers in its way."""

    name: Annotated[str, Text()]
    arms: Annotated[list[LessonArm], Length(2, 2)]
    outcome: Literal["did_introduction", "attended", "took_task", "paid", "stayed"]
    days: Annotated[int, Count()]
    status: Literal["enrolling", "waiting", "finished", "stopped"]
    ends_on: date | None = None
    difference: LessonDifference | None = None


@dataclass(frozen=True, kw_only=True)
class LessonTemplate:
    """A template from campaign's `GET /templates`."""

    title: Annotated[str, Text()]
    activities: Annotated[int, Count(1)]
    participants: Annotated[int, Count()]
    guests: Annotated[int, Count()]
    grade: Annotated[float | None, fields.Float(), Range(1, 5)] = None


@dataclass(frozen=True, kw_only=True)
class Lessons:
    """`curves_as_of` is the last day that the curves count."""

    curves_as_of: date
    curves: Annotated[list[LessonCurve], Length(max=500)]
    trials: Annotated[list[LessonTrial], Length(max=200)]
    templates: Annotated[list[LessonTemplate], Length(max=100)]

    def __post_init__(self) -> None:
        if len({point.months for curve in self.curves for point in curve.points}) > MAX_MONTHS:
            raise ValidationError(f"Use at most {MAX_MONTHS} values of `months` in all.", "curves")
