from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.events.schema_hints import UnitCode
from services.membership.events import MembershipFact
from services.membership.members.events import Source


@dataclass(frozen=True)
class ProspectSignedUp(MembershipFact, subject="prospect/{prospect_id}"):
    """A person said on the public page that they come to an activity. Nobody has checked it.

    Of two sign-ups of one prospect to one activity, the later has the greater `signup_id`.
    """

    prospect_id: UUID
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True)
class ProspectSignupWithdrawn(MembershipFact, subject="prospect/{prospect_id}"):
    """A sign-up from the public page was withdrawn, and the person stays a prospect."""

    prospect_id: UUID
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True)
class ProspectWithdrawn(MembershipFact, subject="prospect/{prospect_id}"):
    """All requests of a prospect from the public page were withdrawn, or discarded as spam.

    The prospect counts no more, and has no sign-ups. `asked_on` is the day of the first ask.
    """

    prospect_id: UUID
    unit: UnitCode
    source: Source
    registered_on: date
    asked_on: date | None
