from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Count, Day, Id, Moment, NewId, Text, Word
from services.training.courses.models import OBLIGATION_KINDS


@dataclass(frozen=True, kw_only=True)
class OfferFields:
    kind: Annotated[str, Word(*OBLIGATION_KINDS, required=True)]
    offered_on: Annotated[date, Day(required=True)]
    via: Annotated[str | None, Text(high=64, load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class OfferRequest(OfferFields):
    id: Annotated[UUID, NewId()]
    member_id: Annotated[UUID, Id(required=True)]


@dataclass(frozen=True, kw_only=True)
class OfferResponse(OfferRequest):
    obligation_id: Annotated[UUID, Id()]
    withdrawn_at: Annotated[datetime | None, Moment(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class UnitOfferRequest(OfferFields):
    """A training offer to every member of a unit and its sub-units who still needs one."""

    unit: Annotated[str, Code(required=True)]


@dataclass(frozen=True, kw_only=True)
class UnitOfferResponse:
    offered: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class WithdrawalRequest:
    pass
