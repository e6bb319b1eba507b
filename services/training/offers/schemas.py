from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import NewId, Text, UnitCode, Word
from services.training.courses.models import OBLIGATION_KINDS


@dataclass(frozen=True, kw_only=True)
class OfferFields:
    kind: Annotated[str, Word(*OBLIGATION_KINDS)]
    offered_on: date
    via: Annotated[str | None, Text(high=64)] = None


@dataclass(frozen=True, kw_only=True)
class OfferRequest(OfferFields):
    id: NewId = field(default_factory=new_id)
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class OfferResponse(OfferRequest):
    """An offer. `obligation_id` is null if Samtal mailed it."""

    obligation_id: UUID | None
    withdrawn_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class UnitOfferRequest(OfferFields):
    """A training offer to every member of a unit and its sub-units who still needs one."""

    unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class UnitOfferResponse:
    offered: int


@dataclass(frozen=True, kw_only=True)
class WithdrawalRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class KindWithdrawalRequest:
    kind: Annotated[str, Word(*OBLIGATION_KINDS)]


@dataclass(frozen=True, kw_only=True)
class KindWithdrawalResponse(KindWithdrawalRequest):
    """`offered_on` is null, unless a completed course still fulfils the obligation."""

    offered_on: date | None
