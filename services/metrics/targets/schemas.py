"""Requests and responses about targets."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from marshmallow import ValidationError, fields

from infra.validation.fields import QueryFlag, UnitCode, Word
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
Amount = Annotated[float, fields.Raw(validate=_check_amount, metadata=AMOUNT_SHAPE)]


@dataclass(frozen=True, kw_only=True)
class TargetRequest:
    """A target to set.

    `local` marks a target that the unit chooses for itself. `force` allows a target that exceeds
    the unassigned part of the parent's target.
    """

    target: Amount
    local: bool = False
    force: bool = False


@dataclass(frozen=True, kw_only=True)
class WithdrawalQuery:
    local: QueryFlag = False


@dataclass(frozen=True, kw_only=True)
class BreakDownRequest:
    by: Annotated[str, Word(*BREAKDOWN_KEYS)]
    preview: bool = False


@dataclass(frozen=True, kw_only=True)
class BaselineRequest:
    value: Amount
    source: str
    unit: UnitCode = "SE"


@dataclass(frozen=True, kw_only=True)
class TargetResponse:
    key: str
    year: int
    unit: UnitCode
    target: Number
    local: bool


@dataclass(frozen=True, kw_only=True)
class PartResponse(UnitResponse):
    weight: int
    target: Annotated[float, Figure()]
    previous: Number
    local_target: Number


@dataclass(frozen=True, kw_only=True)
class BreakDownResponse:
    key: str
    year: int
    unit: UnitCode
    target: Annotated[float, Figure()]
    by: Annotated[str, Word(*BREAKDOWN_KEYS)]
    preview: bool
    children: list[PartResponse]


@dataclass(frozen=True, kw_only=True)
class ChangeResponse:
    what: Annotated[str, Word(*CHANGED_THINGS)]
    how: Annotated[str, Word(*CHANGE_REASONS)]
    previous: Number
    value: Number
    source: str | None
    changed_by: str
    changed_at: datetime


@dataclass(frozen=True, kw_only=True)
class HistoryResponse:
    items: list[ChangeResponse]
    next: str | None


@dataclass(frozen=True, kw_only=True)
class ListedTarget:
    """A goal's targets and baseline. `broken_down` is the part assigned to child units."""

    key: str
    target: Number
    target_from: Annotated[str | None, Word(*ORIGINS)]
    local_target: Number
    baseline: Number
    baseline_source: str | None
    divisible: bool
    broken_down: Number
    remainder: Number


@dataclass(frozen=True, kw_only=True)
class TargetsResponse:
    unit: UnitCode
    year: int
    items: list[ListedTarget]
    next: str | None


@dataclass(frozen=True, kw_only=True)
class BaselineResponse:
    key: str
    unit: UnitCode
    value: Annotated[float, Figure()]
    source: str
