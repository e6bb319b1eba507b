"""Other services' figures for a frozen (final) annual report, such as member retention.

The metrics service calls no other service, so the client fetches these figures and sends them when
it freezes the report. Only their format is validated, and the printed report says so.
"""

from dataclasses import dataclass
from datetime import date
from typing import Annotated, Literal

from marshmallow import ValidationError, fields
from marshmallow.validate import Length, Range

from infra.validation.fields import Count, Text

MAX_MONTHS = 12
"""The limit on distinct `months` values in the retention curves, as each is a table column."""


@dataclass(frozen=True, kw_only=True)
class LessonPoint:
    months: Annotated[int, Count(1, 1200)]
    percent: Annotated[int, Count(0, 100)]


@dataclass(frozen=True, kw_only=True)
class LessonCurve:
    """A retention curve from the membership service's `GET /retention`."""

    by: Literal["all", "unit", "year", "source"]
    name: Annotated[str, Text()]
    members: Annotated[int, Count()]
    points: Annotated[list[LessonPoint], Length(max=MAX_MONTHS)]


@dataclass(frozen=True, kw_only=True)
class LessonDifference:
    value: Annotated[float, fields.Float(), Range(-1, 1)]
    low: Annotated[float, fields.Float(), Range(-1, 1)]
    high: Annotated[float, fields.Float(), Range(-1, 1)]
    verdict: Literal["first", "second", "not_worthwhile", "too_few"]


@dataclass(frozen=True, kw_only=True)
class LessonArm:
    name: Annotated[str, Text()]
    counted: Annotated[int, Count()]
    opted_out: Annotated[int, Count()]
    with_outcome: Annotated[int | None, Count()] = None


@dataclass(frozen=True, kw_only=True)
class LessonTrial:
    """A trial from the membership service's `GET /trials`, with the results of each trial arm."""

    name: Annotated[str, Text()]
    arms: Annotated[list[LessonArm], Length(2, 2)]
    outcome: Literal["did_introduction", "attended", "took_task", "paid", "stayed"]
    days: Annotated[int, Count()]
    status: Literal["enrolling", "waiting", "finished", "stopped"]
    ends_on: date | None = None
    difference: LessonDifference | None = None


@dataclass(frozen=True, kw_only=True)
class LessonTemplate:
    """An activity template and its usage, from the campaign service's `GET /templates`."""

    title: Annotated[str, Text()]
    activities: Annotated[int, Count(1)]
    participants: Annotated[int, Count()]
    guests: Annotated[int, Count()]
    grade: Annotated[float | None, fields.Float(), Range(1, 5)] = None


@dataclass(frozen=True, kw_only=True)
class Lessons:
    """The retention curves, trials and activity templates that are included in a frozen report."""

    curves_as_of: date
    fees_recorded_on: date | None = None
    curves: Annotated[list[LessonCurve], Length(max=500)]
    trials: Annotated[list[LessonTrial], Length(max=200)]
    templates: Annotated[list[LessonTemplate], Length(max=100)]

    def __post_init__(self) -> None:
        if len({point.months for curve in self.curves for point in curve.points}) > MAX_MONTHS:
            raise ValidationError(f"Use at most {MAX_MONTHS} values of `months` in all.", "curves")
