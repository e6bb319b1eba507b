from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.membership.events import MembershipFact
from services.membership.member_details.events import Source


@dataclass(frozen=True, kw_only=True)
class ProspectRegistered(MembershipFact, subject="prospect/{prospect_id}"):
    """A person agreed on `registered_on` to be contacted about membership."""

    prospect_id: UUID
    unit: UnitCode
    source: Source
    registered_on: date


@dataclass(frozen=True, kw_only=True)
class ProspectAsked(MembershipFact, subject="prospect/{prospect_id}"):
    """A prospect was asked to join the party."""

    prospect_id: UUID
    unit: UnitCode
    asked_on: date


@dataclass(frozen=True, kw_only=True)
class ProspectAskVoided(MembershipFact, subject="prospect/{prospect_id}"):
    """An ask was recorded by mistake. Subscribers should undo one `prospect_asked` of that day."""

    prospect_id: UUID
    unit: UnitCode
    asked_on: date


@dataclass(frozen=True, kw_only=True)
class ProspectLinked(MembershipFact, subject="prospect/{prospect_id}"):
    """A prospect proved to be a member who just joined. Their sign-ups and choices follow.

    One person can be several prospects. The one that `member_joined` names gets no such event.
    """

    prospect_id: UUID
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ProspectErased(MembershipFact, subject="prospect/{prospect_id}"):
    """A prospect was erased, on request or by retention. Subscribers must forget the id.

    Counts stay as they are.
    """

    prospect_id: UUID
