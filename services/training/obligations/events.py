from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.programme.vocabulary import TRAINING_OBLIGATIONS
from infra.validation.fields import ChoiceField, UnitCode, Version
from services.training.events import TrainingEvent

STATUSES = ("open", "met", "met_late", "overdue", "cancelled")
Status = Annotated[str, ChoiceField(*STATUSES)]
ObligationKind = Annotated[str, ChoiceField(*TRAINING_OBLIGATIONS)]


@dataclass(frozen=True, kw_only=True)
class ObligationEvent(TrainingEvent):
    """The state of a training obligation after a change.

    Each change raises `version`. Events may arrive out of order, so use `version` to find the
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
    completed_on: date | None = None
    on_time: bool | None = None
    status: Status | None = None


@dataclass(frozen=True, kw_only=True)
class ObligationOpened(ObligationEvent, subject="obligation/{obligation_id}"):
    """A member must be offered a kind of training, by `due_on` if there is a deadline.

    The obligation is the unit's duty to make that offer. Every `obligation_` event contains the
    obligation's whole state, so keep the event with the highest `version` for each `obligation_id`.
    """


@dataclass(frozen=True, kw_only=True)
class ObligationMet(ObligationEvent, subject="obligation/{obligation_id}"):
    """The member was offered the training. `on_time` says whether the deadline was met.

    This event is published again, with a higher `version`, whenever `on_time`, `offered_on` or
    `completed_on` changes, for example when the member has taken part.
    """


@dataclass(frozen=True, kw_only=True)
class ObligationOverdue(ObligationEvent, subject="obligation/{obligation_id}"):
    """The deadline passed before the member was offered the training.

    This event is published again, with a higher `version`, if the obligation becomes overdue once
    more, for example because a late offer is withdrawn.
    """


@dataclass(frozen=True, kw_only=True)
class ObligationCancelled(ObligationEvent, subject="obligation/{obligation_id}"):
    """A training obligation was cancelled.

    The member left the party, no longer holds an elected office, or was merged or erased.

    This event is published again, with a higher `version`, if the obligation is reopened and then
    cancelled once more.
    """


@dataclass(frozen=True, kw_only=True)
class ObligationReopened(ObligationEvent, subject="obligation/{obligation_id}"):
    """A member is again owed an offer of training.

    The earlier offer was withdrawn, the member has a new elected office, or a deadline that had
    passed was moved.

    This event is published again, with a higher `version`, each time that happens.
    """


@dataclass(frozen=True, kw_only=True)
class ObligationMoved(ObligationEvent, subject="obligation/{obligation_id}"):
    """An obligation to offer a member training got another unit, start date or deadline.

    Either the member moved to another unit, or their time in elected office changed.
    """
