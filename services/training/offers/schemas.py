from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import NewId, Text, Word
from services.training.courses.models import OBLIGATION_KINDS


@dataclass(frozen=True, kw_only=True)
class OfferRequest:
    """A conversation in which a member was offered a course session. `via` says how it was held.

    For a course that is always open, `session_id` is the id of the course.
    """

    id: NewId = field(default_factory=new_id)
    member_id: UUID
    session_id: UUID
    offered_on: date
    via: Annotated[str | None, Text(high=64)] = None


@dataclass(frozen=True, kw_only=True)
class OfferResponse(OfferRequest):
    """An offer. `kind` is that of the course. `obligation_id` is null if Samtal mailed it."""

    kind: Annotated[str, Word(*OBLIGATION_KINDS)]
    obligation_id: UUID | None
    withdrawn_at: datetime | None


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
