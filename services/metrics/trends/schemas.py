"""Requests and responses about trends."""

from dataclasses import dataclass
from datetime import date
from functools import partial
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, fields

from infra.validation.fields import Code, Count, Day, Flag, Id, QueryCount, Text, Word
from infra.validation.schema import ListOf, nested
from services.metrics.goals import schemas
from services.metrics.programme.goals import GOALS

STEPS = ("day", "week", "month")
KIND_OF_LEVEL = {"district": "district", "municipality": "branch"}
"""Maps the `level` query parameter to a unit kind."""

FIRST_DAY, LAST_DAY = date(schemas.FIRST_YEAR, 1, 1), date(schemas.LAST_YEAR, 12, 31)


def _check_last_day(day: date) -> None:
    if day > LAST_DAY:
        raise ValidationError(f"After {LAST_DAY.isoformat()}.")


SeriesDay = partial(Day, FIRST_DAY, load_default=None, validate=_check_last_day)


@dataclass(frozen=True, kw_only=True)
class SeriesQuery:
    unit: Annotated[str, Code(load_default="SE")]
    first: Annotated[date | None, SeriesDay(data_key="from")]
    last: Annotated[date | None, SeriesDay(data_key="to")]
    step: Annotated[str, Word(*STEPS, load_default="day")]
    format: Annotated[str, Word("json", "csv", load_default="json")]


@dataclass(frozen=True, kw_only=True)
class WeakUnitsQuery(schemas.GoalsQuery):
    """The query for units behind target. Without `level`, only child units are compared."""

    goal: Annotated[str, Word(*GOALS, required=True)]
    level: Annotated[str | None, Word(*KIND_OF_LEVEL, load_default=None)]
    limit: Annotated[int, QueryCount(1, 500, load_default=10)]


@dataclass(frozen=True, kw_only=True)
class PointResponse:
    label: Annotated[str, Text()]
    first: Annotated[date, Day(data_key="from")]
    last: Annotated[date, Day(data_key="to")]
    value: schemas.Number
    total: schemas.Number
    due: Annotated[int | None, Count(allow_none=True)]
    on_time: Annotated[int | None, Count(allow_none=True)]
    expected: schemas.Number


@dataclass(frozen=True, kw_only=True)
class SeriesResponse:
    key: Annotated[str, Text()]
    unit: Annotated[str, Code()]
    first: Annotated[date, Day(data_key="from")]
    last: Annotated[date, Day(data_key="to")]
    step: Annotated[str, Word(*STEPS)]
    points: Annotated[list[PointResponse], ListOf(PointResponse)]


@dataclass(frozen=True, kw_only=True)
class WeakUnitResponse(schemas.UnitResponse):
    """A unit that is behind its target, or behind its peers if it has no target.

    `behind_by` is the shortfall as a fraction of the expected value.
    """

    value: schemas.Number
    target: schemas.Number
    compared_with: Annotated[str, Word("target", "like")]
    expected: schemas.Number
    share_of_expected: schemas.Number
    behind_by: Annotated[float, schemas.Figure()]
    status: schemas.Status


@dataclass(frozen=True, kw_only=True)
class WeakUnitsResponse:
    """The units that are behind on a goal.

    `units` lists up to `limit` units, and `total` is the full count.
    """

    goal: Annotated[str, Text()]
    unit: Annotated[str, Code()]
    year: Annotated[int, Count()]
    total: Annotated[int, Count()]
    units: Annotated[list[WeakUnitResponse], ListOf(WeakUnitResponse)]


@dataclass(frozen=True, kw_only=True)
class SizeClassResponse:
    """One of four groups that units of the same kind are divided into by member count.

    Group number 1 contains the smallest units.
    """

    kind: Annotated[str, Text()]
    number: Annotated[int, Count()]
    units: Annotated[int, Count()]
    fewest_members: Annotated[int, fields.Integer()]
    most_members: Annotated[int, fields.Integer()]


@dataclass(frozen=True, kw_only=True)
class LastYearResponse:
    as_of: Annotated[date, Day()]
    value: schemas.Number


@dataclass(frozen=True, kw_only=True)
class ComparisonResponse:
    key: Annotated[str, Text()]
    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    year: Annotated[int, Count()]
    as_of: Annotated[date, Day()]
    value: schemas.Number
    members: Annotated[int, fields.Integer()]
    per_1000_members: schemas.Number
    size_class: Annotated[SizeClassResponse, nested(SizeClassResponse)]
    compared_by: Annotated[str, Word("per_1000_members", "value")]
    median: schemas.Number
    rank: Annotated[int | None, Count(allow_none=True)]
    last_year: Annotated[LastYearResponse | None, nested(LastYearResponse, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class WavesQuery:
    unit: Annotated[str, Code(load_default="SE")]


@dataclass(frozen=True, kw_only=True)
class WaveResponse:
    """The result of one wave of the member survey.

    `low` and `high` bound the 95 % confidence interval. `hidden` is true if the wave has too few
    answers.
    """

    wave_id: Annotated[UUID, Id()]
    closed_on: Annotated[date, Day()]
    hidden: Annotated[bool, Flag()]
    answers: Annotated[int | None, Count(allow_none=True)]
    share: schemas.Number
    low: schemas.Number
    high: schemas.Number
    change: schemas.Number
    more_than_noise: Annotated[bool | None, Flag(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class WavesResponse:
    key: Annotated[str, Text()]
    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    waves: Annotated[list[WaveResponse], ListOf(WaveResponse)]
