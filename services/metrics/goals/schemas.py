"""Requests and responses about goals."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any

from marshmallow import fields

from infra.validation.fields import Code, Count, Day, Flag, QueryCount, Text, Word
from infra.validation.schema import ListOf, nested
from services.metrics.programme.goals import Kind
from services.metrics.programme.pace import STATUSES

FIRST_YEAR, LAST_YEAR = 2000, 2100


class Figure(fields.Float):
    """A number field that serialises whole numbers without a decimal point."""

    def _serialize(self, value: float | None, attr: str | None, obj: Any, **kwargs: Any) -> Any:
        return value


Number = Annotated[float | None, Figure(allow_none=True)]
Status = Annotated[str, Word(*STATUSES)]
CountsByName = Annotated[dict[str, int], fields.Dict(fields.String(), fields.Integer())]


@dataclass(frozen=True, kw_only=True)
class GoalsQuery:
    unit: Annotated[str, Code(load_default="SE")]
    year: Annotated[int | None, QueryCount(FIRST_YEAR, LAST_YEAR, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class BoardQuery(GoalsQuery):
    as_of: Annotated[date | None, Day(date(FIRST_YEAR, 1, 1), load_default=None)]


@dataclass(frozen=True, kw_only=True)
class BreakdownQuery(BoardQuery):
    """The query for a goal breakdown. Without `level`, it lists the direct child units."""

    level: Annotated[
        str | None, Word("district", "branch", "association", "club", load_default=None)
    ]


@dataclass(frozen=True, kw_only=True)
class GoalResponse:
    key: Annotated[str, Text()]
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
    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class Board(UnitResponse):
    """All goals of one unit in one year.

    The `above` field lists the unit's ancestors, from the party downwards.
    """

    above: Annotated[list[UnitResponse], ListOf(UnitResponse)]
    year: Annotated[int, Count()]
    as_of: Annotated[date, Day()]
    goals: Annotated[list[GoalResponse], ListOf(GoalResponse)]
    counters: Annotated[
        dict[str, float | None], fields.Dict(fields.String(), Figure(allow_none=True))
    ]
    counter_splits: Annotated[
        dict[str, dict[str, int]],
        fields.Dict(fields.String(), fields.Dict(fields.String(), fields.Integer())),
    ]


@dataclass(frozen=True, kw_only=True)
class BoardResponse(Board):
    """The goal board, with an indication of how up to date it is.

    `behind_seconds` is the age of the oldest unhandled event. It is null just after startup.
    """

    current: Annotated[bool, Flag()]
    behind_seconds: Annotated[int | None, Count(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class OneGoalResponse(GoalResponse):
    """One goal with its year-end forecasts.

    `forecast` uses the seasonal pattern of earlier years. `forecast_line` is the linear forecast
    shown on the goal board.
    """

    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    year: Annotated[int, Count()]
    as_of: Annotated[date, Day()]
    current: Annotated[bool, Flag()]
    behind_seconds: Annotated[int | None, Count(allow_none=True)]
    forecast_line: Number
    forecast_by: Annotated[str | None, Word("line", "shape", allow_none=True)]
    forecast_low: Number
    forecast_high: Number


@dataclass(frozen=True, kw_only=True)
class ChildResponse(UnitResponse):
    parent: Annotated[str, Code()]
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
    key: Annotated[str, Text()]
    unit: Annotated[str, Code()]
    year: Annotated[int, Count()]
    children: Annotated[list[ChildResponse], ListOf(ChildResponse)]
    remainder: Annotated[RemainderResponse, nested(RemainderResponse)]
