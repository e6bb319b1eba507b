"""Requests and responses about targets."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from marshmallow import ValidationError, fields

from infra.validation.fields import Code, Count, Flag, Moment, QueryFlag, Text, Word
from infra.validation.schema import ListOf
from services.metrics.goals.effective_targets import ORIGINS
from services.metrics.goals.schemas import Figure, Number, UnitResponse

BREAKDOWN_KEYS = ("members", "population", "even")
CHANGED_THINGS = ("target", "local_target", "baseline")
CHANGE_REASONS = ("set", "broken_down", "withdrawn")
MAX_AMOUNT = 2**53


def _check_amount(value: object) -> None:
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise ValidationError("Not a number.")
    if not 0 <= value <= MAX_AMOUNT:
        raise ValidationError(f"Out of range. Use a number from 0 to {MAX_AMOUNT}.")


AMOUNT_SHAPE = {"type": "number", "minimum": 0, "maximum": MAX_AMOUNT}
Amount = Annotated[float, fields.Raw(required=True, validate=_check_amount, metadata=AMOUNT_SHAPE)]


@dataclass(frozen=True, kw_only=True)
class TargetRequest:
    """A target to set.

    `local` marks a target that the unit chooses for itself. `force` allows a target that exceeds
    the unassigned part of the parent's target.
    """

    target: Amount
    local: Annotated[bool, Flag(load_default=False)]
    force: Annotated[bool, Flag(load_default=False)]


@dataclass(frozen=True, kw_only=True)
class WithdrawalQuery:
    local: Annotated[bool, QueryFlag(load_default=False)]


@dataclass(frozen=True, kw_only=True)
class BreakDownRequest:
    by: Annotated[str, Word(*BREAKDOWN_KEYS, required=True)]
    preview: Annotated[bool, Flag(load_default=False)]


@dataclass(frozen=True, kw_only=True)
class BaselineRequest:
    value: Amount
    source: Annotated[str, Text(required=True)]
    unit: Annotated[str, Code(load_default="SE")]


@dataclass(frozen=True, kw_only=True)
class TargetResponse:
    key: Annotated[str, Text()]
    year: Annotated[int, Count()]
    unit: Annotated[str, Code()]
    target: Number
    local: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class PartResponse(UnitResponse):
    weight: Annotated[int, Count()]
    target: Annotated[float, Figure()]
    previous: Number
    local_target: Number


@dataclass(frozen=True, kw_only=True)
class BreakDownResponse:
    key: Annotated[str, Text()]
    year: Annotated[int, Count()]
    unit: Annotated[str, Code()]
    target: Annotated[float, Figure()]
    by: Annotated[str, Word(*BREAKDOWN_KEYS)]
    preview: Annotated[bool, Flag()]
    children: Annotated[list[PartResponse], ListOf(PartResponse)]


@dataclass(frozen=True, kw_only=True)
class ChangeResponse:
    what: Annotated[str, Word(*CHANGED_THINGS)]
    how: Annotated[str, Word(*CHANGE_REASONS)]
    previous: Number
    value: Number
    source: Annotated[str | None, Text(allow_none=True)]
    changed_by: Annotated[str, Text()]
    changed_at: Annotated[datetime, Moment()]


@dataclass(frozen=True, kw_only=True)
class HistoryResponse:
    items: Annotated[list[ChangeResponse], ListOf(ChangeResponse)]
    next: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class ListedTarget:
    """A goal's targets and baseline. `broken_down` is the part assigned to child units."""

    key: Annotated[str, Text()]
    target: Number
    target_from: Annotated[str | None, Word(*ORIGINS, allow_none=True)]
    local_target: Number
    baseline: Number
    baseline_source: Annotated[str | None, Text(allow_none=True)]
    divisible: Annotated[bool, Flag()]
    broken_down: Number
    remainder: Number


@dataclass(frozen=True, kw_only=True)
class TargetsResponse:
    unit: Annotated[str, Code()]
    year: Annotated[int, Count()]
    items: Annotated[list[ListedTarget], ListOf(ListedTarget)]
    next: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class BaselineResponse:
    key: Annotated[str, Text()]
    unit: Annotated[str, Code()]
    value: Annotated[float, Figure()]
    source: Annotated[str, Text()]
