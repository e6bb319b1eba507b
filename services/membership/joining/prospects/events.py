from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.membership.events import MembershipEvent
from services.membership.member_details.events import Source


@dataclass(frozen=True, kw_only=True)
class ProspectRegistered(MembershipEvent, subject="prospect/{prospect_id}"):
    """A person agreed on `registered_on` to be contacted about membership."""

    prospect_id: UUID
    unit: UnitCode
    source: Source
    registered_on: date


@dataclass(frozen=True, kw_only=True)
class ProspectAsked(MembershipEvent, subject="prospect/{prospect_id}"):
    """A prospect was asked to join the party."""

    prospect_id: UUID
    unit: UnitCode
    asked_on: date


@dataclass(frozen=True, kw_only=True)
class ProspectAskVoided(MembershipEvent, subject="prospect/{prospect_id}"):
    """A `prospect_asked` event was a mistake, and subscribers should undo its effects."""

    prospect_id: UUID
    unit: UnitCode
    asked_on: date


@dataclass(frozen=True, kw_only=True)
class ProspectLinked(MembershipEvent, subject="prospect/{prospect_id}"):
    """A prospect is the same person as a new member, who inherits their sign-ups and mail choices.

    One person can have several prospect records. This event is published for each of them, except
    the record that `member_joined` names.
    """

    prospect_id: UUID
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ProspectErased(MembershipEvent, subject="prospect/{prospect_id}"):
    """A prospect was erased, on request or because the retention period expired.

    Subscribers must forget the id, but keep their counts.
    """

    prospect_id: UUID
