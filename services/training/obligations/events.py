from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.events.schema_hints import UnitCode, Version, between, one_of
from services.training.courses.models import OBLIGATION_KINDS
from services.training.events import TrainingFact

STATUSES = ("open", "met", "met_late", "overdue", "cancelled")
Status = Annotated[str, one_of(STATUSES)]
ObligationKind = Annotated[str, one_of(OBLIGATION_KINDS)]
Days = Annotated[int, between(7, 30)]


@dataclass(frozen=True)
class ObligationFact(TrainingFact):
    """An obligation's state after a change.

    Each change increments `version`. Events may arrive out of order, so use `version` to find the
    newest.
    """

    obligation_id: UUID
    member_id: UUID
    unit: UnitCode
    kind: ObligationKind
    opened_on: date
    version: Version
    due_on: date | None = None
    offered_on: date | None = None
    on_time: bool | None = None
    status: Status | None = None


@dataclass(frozen=True)
class ObligationOpened(ObligationFact, subject="obligation/{obligation_id}"):
    """A member must be offered a kind of training, by `due_on` if there is a deadline."""


@dataclass(frozen=True)
class ObligationMet(ObligationFact, subject="obligation/{obligation_id}"):
    """The member was offered the training. `on_time` says whether the deadline was met."""


@dataclass(frozen=True)
class ObligationOverdue(ObligationFact, subject="obligation/{obligation_id}"):
    """The deadline passed without an offer."""


@dataclass(frozen=True)
class ObligationCancelled(ObligationFact, subject="obligation/{obligation_id}"):
    """The member left, gave up their last elected post, or was merged into another member."""


@dataclass(frozen=True)
class ObligationDueSoon(ObligationFact, subject="obligation/{obligation_id}"):
    """An obligation's deadline is at most `days` days away (30 or 7).

    Each reminder is published once and does not change the obligation's state.
    """

    days: Days = 30


@dataclass(frozen=True)
class ObligationReopened(ObligationFact, subject="obligation/{obligation_id}"):
    """An obligation was reopened.

    Either its offer was withdrawn, or the member has a new elected post.
    """


@dataclass(frozen=True)
class ObligationMoved(ObligationFact, subject="obligation/{obligation_id}"):
    """An obligation's unit or opening date changed.

    Either the member moved to another unit, or an earlier elected post was recorded.
    """
