"""Requests and responses about trends."""

from dataclasses import dataclass
from datetime import date
from functools import partial
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.programme.tree import ROOT
from infra.validation.fields import ChoiceField, IsoDate, UnitCode
from services.metrics.goals import schemas

STEPS = ("day", "week", "month")

FIRST_DAY = date(schemas.FIRST_YEAR, 1, 1)
LAST_DAY = date(schemas.LAST_YEAR, 12, 31)


def _check_last_day(day: date) -> None:
    if day > LAST_DAY:
        raise ValidationError(f"After {LAST_DAY.isoformat()}.")


SeriesDay = partial(IsoDate, FIRST_DAY, validate=_check_last_day)


@dataclass(frozen=True, kw_only=True)
class SeriesQuery:
    unit: UnitCode = ROOT
    """The unit's code. Its figures include the units below it."""
    first: Annotated[date | None, SeriesDay(data_key="from")] = None
    """The first day of the series. It defaults to 1 January of the year in which it ends."""
    last: Annotated[date | None, SeriesDay(data_key="to")] = None
    """The last day. It defaults to today, or to `from` if that is later."""
    step: Annotated[str, ChoiceField(*STEPS)] = "day"
    """The period that each point covers."""


@dataclass(frozen=True, kw_only=True)
class PointResponse:
    label: str
    """The day, ISO week or month, such as `2026-W09`."""
    first: Annotated[date, IsoDate(data_key="from")]
    """The first day of the period that this point in the time series covers."""
    last: Annotated[date, IsoDate(data_key="to")]
    """The last day of the period that this point in the time series covers."""
    value: schemas.Number
    """The goal's value in this day, week or month. For a running total, the value at its end."""
    total: schemas.Number
    """For a goal that is summed over the year, the total from 1 January to this period's end."""
    due: int | None
    """If the goal is a share, its denominator, such as the number of welcome calls due."""
    met_count: int | None
    """If the goal is a share, its numerator, such as the number of welcome calls made on time."""
    expected: schemas.Number
    """How much of the year's target should be reached by the end of this day, week or month."""


@dataclass(frozen=True, kw_only=True)
class SeriesResponse:
    key: str
    unit: UnitCode
    first: Annotated[date, IsoDate(data_key="from")]
    """The first day."""
    last: Annotated[date, IsoDate(data_key="to")]
    """The last day."""
    step: Annotated[str, ChoiceField(*STEPS)]
    """The period that each point covers."""
    points: list[PointResponse]
    """One point for each step, oldest first."""


@dataclass(frozen=True, kw_only=True)
class WavesQuery:
    unit: UnitCode = ROOT
    """The code of the party or of a district."""


@dataclass(frozen=True, kw_only=True)
class WaveResponse:
    """The result of one wave of the member survey."""

    wave_id: UUID
    closed_on: date
    """The day on which the wave closed."""
    hidden: bool
    """Whether the figures are suppressed, and so null, because of too few answers."""
    answers: int | None
    """The number of answers."""
    share: schemas.Number
    """The share of positive answers, from 0 to 1."""
    low: schemas.Number
    """The lower end of the 95 % confidence interval."""
    high: schemas.Number
    """The upper end of the 95 % confidence interval."""
    change: schemas.Number
    """How much the share of positive answers has changed since the previous survey wave."""
    more_than_noise: bool | None
    """Whether the change is significant at the 95 % level."""


@dataclass(frozen=True, kw_only=True)
class WavesResponse:
    key: str
    unit: UnitCode
    name: str
    """The unit's name."""
    waves: list[WaveResponse]
    """The closed waves, oldest first."""


@dataclass(frozen=True, kw_only=True)
class PanelResultsResponse:
    """The member survey's results, with one item for each measure. `key` names the measure."""

    items: list[WavesResponse]
