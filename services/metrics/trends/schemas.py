"""Requests and responses about trends."""

from dataclasses import dataclass
from datetime import date
from functools import partial
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.validation.fields import Day, QueryCount, UnitCode, Word
from services.metrics.goals import schemas
from services.metrics.goals.programme import GOALS

STEPS = ("day", "week", "month")
KIND_OF_LEVEL = {"district": "district", "municipality": "branch"}
"""Maps the `level` query parameter to a unit kind."""

FIRST_DAY, LAST_DAY = date(schemas.FIRST_YEAR, 1, 1), date(schemas.LAST_YEAR, 12, 31)


def _check_last_day(day: date) -> None:
    if day > LAST_DAY:
        raise ValidationError(f"After {LAST_DAY.isoformat()}.")


SeriesDay = partial(Day, FIRST_DAY, validate=_check_last_day)


@dataclass(frozen=True, kw_only=True)
class SeriesQuery:
    unit: UnitCode = "SE"
    first: Annotated[date | None, SeriesDay(data_key="from")] = None
    last: Annotated[date | None, SeriesDay(data_key="to")] = None
    step: Annotated[str, Word(*STEPS)] = "day"


@dataclass(frozen=True, kw_only=True)
class WeakUnitsQuery(schemas.GoalsQuery):
    """The query for units behind target. Without `level`, only child units are compared."""

    goal: Annotated[str, Word(*GOALS)]
    level: Annotated[str | None, Word(*KIND_OF_LEVEL)] = None
    limit: Annotated[int, QueryCount(1, 500)] = 10


@dataclass(frozen=True, kw_only=True)
class PointResponse:
    label: str
    first: Annotated[date, Day(data_key="from")]
    last: Annotated[date, Day(data_key="to")]
    value: schemas.Number
    total: schemas.Number
    due: int | None
    on_time: int | None
    expected: schemas.Number


@dataclass(frozen=True, kw_only=True)
class SeriesResponse:
    key: str
    unit: UnitCode
    first: Annotated[date, Day(data_key="from")]
    last: Annotated[date, Day(data_key="to")]
    step: Annotated[str, Word(*STEPS)]
    points: list[PointResponse]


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

    goal: str
    unit: UnitCode
    year: int
    total: int
    units: list[WeakUnitResponse]


@dataclass(frozen=True, kw_only=True)
class WavesQuery:
    unit: UnitCode = "SE"


@dataclass(frozen=True, kw_only=True)
class WaveResponse:
    """The result of one wave of the member survey.

    `low` and `high` bound the 95 % confidence interval. `hidden` is true if the wave has too few
    answers.
    """

    wave_id: UUID
    closed_on: date
    hidden: bool
    answers: int | None
    share: schemas.Number
    low: schemas.Number
    high: schemas.Number
    change: schemas.Number
    more_than_noise: bool | None


@dataclass(frozen=True, kw_only=True)
class WavesResponse:
    key: str
    unit: UnitCode
    name: str
    waves: list[WaveResponse]
