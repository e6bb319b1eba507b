"""Requests and responses about goals."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any

from marshmallow import fields

from infra.validation.fields import Day, QueryCount, UnitCode, Word
from services.metrics.goals.pace import STATUSES
from services.metrics.goals.programme import GOALS, Kind

FIRST_YEAR, LAST_YEAR = 2000, 2100


class Figure(fields.Float):
    """A number field that serialises whole numbers without a decimal point."""

    def _serialize(self, value: float | None, attr: str | None, obj: Any, **kwargs: Any) -> Any:
        return value


Number = Annotated[float | None, Figure()]
Status = Annotated[str, Word(*STATUSES)]
CountsByName = Annotated[dict[str, int], fields.Dict(fields.String(), fields.Integer())]


@dataclass(frozen=True, kw_only=True)
class GoalsQuery:
    unit: UnitCode = "SE"
    year: Annotated[int | None, QueryCount(FIRST_YEAR, LAST_YEAR)] = None


@dataclass(frozen=True, kw_only=True)
class BoardQuery(GoalsQuery):
    as_of: Annotated[date | None, Day(date(FIRST_YEAR, 1, 1))] = None


@dataclass(frozen=True, kw_only=True)
class BreakdownQuery(BoardQuery):
    """The query for a goal breakdown. Without `level`, it lists the direct child units."""

    level: Annotated[str | None, Word("district", "branch", "association", "club")] = None


@dataclass(frozen=True, kw_only=True)
class GoalResponse:
    key: Annotated[str, Word(*GOALS)]
    kind: Annotated[str, Word(*(kind.value for kind in Kind))]
    value: Number
    target: Number
    local_target: Number
    status: Status
    expected: Number
    gap: Number
    rate_needed: Number
    forecast: Number
    baseline: Number
    split: CountsByName


@dataclass(frozen=True, kw_only=True)
class UnitResponse:
    unit: UnitCode
    name: str


@dataclass(frozen=True, kw_only=True)
class Board(UnitResponse):
    """All goals of one unit in one year.

    The `above` field lists the unit's ancestors, from the party downwards.
    """

    above: list[UnitResponse]
    year: int
    as_of: date
    goals: list[GoalResponse]
    counters: dict[str, Number]
    counter_splits: dict[str, CountsByName]


@dataclass(frozen=True, kw_only=True)
class BoardResponse(Board):
    """The goal board, with an indication of how up to date it is.

    `behind_seconds` is the age of the oldest unhandled event. It is null just after startup.
    """

    current: bool
    behind_seconds: int | None


@dataclass(frozen=True, kw_only=True)
class OneGoalResponse(GoalResponse):
    """One goal with its year-end forecasts.

    `forecast` uses the seasonal pattern of earlier years. `forecast_line` is the linear forecast
    shown on the goal board.
    """

    unit: UnitCode
    name: str
    year: int
    as_of: date
    current: bool
    behind_seconds: int | None
    forecast_line: Number
    forecast_by: Annotated[str | None, Word("line", "shape")]
    forecast_low: Number
    forecast_high: Number


@dataclass(frozen=True, kw_only=True)
class ChildResponse(UnitResponse):
    """A unit's result. `members` is its number of members at the end of the period."""

    parent: UnitCode
    members: int
    value: Number
    target: Number
    local_target: Number
    status: Status


@dataclass(frozen=True, kw_only=True)
class RemainderResponse:
    """The part of a unit's value and target that the listed sub-units do not account for."""

    value: Number
    target: Number


@dataclass(frozen=True, kw_only=True)
class BreakdownResponse:
    key: str
    unit: UnitCode
    year: int
    children: list[ChildResponse]
    remainder: RemainderResponse


@dataclass(frozen=True, kw_only=True)
class OpenCommitment:
    """An unfulfilled commitment, described in English and Swedish.

    `fulfilled_by` describes the action that fulfils the commitment automatically. It is null if
    fulfilment must be recorded manually.
    """

    key: str
    yearly: bool
    undertaking: str
    undertaking_sv: str
    fulfilled_by: str | None
    fulfilled_by_sv: str | None


@dataclass(frozen=True, kw_only=True)
class OpenCommitmentsResponse:
    unit: UnitCode
    year: int
    commitments: list[OpenCommitment]
