from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.membership.events import MembershipFact
from services.membership.members.events import Source


@dataclass(frozen=True, kw_only=True)
class ProspectSignedUp(MembershipFact, subject="prospect/{prospect_id}"):
    """A person signed up for an activity on the public page. The sign-up is unverified.

    If a prospect signs up for the same activity twice, the later sign-up has the greater
    `signup_id`.
    """

    prospect_id: UUID
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True, kw_only=True)
class ProspectSignupWithdrawn(MembershipFact, subject="prospect/{prospect_id}"):
    """A sign-up from the public page was withdrawn, and the person stays a prospect."""

    prospect_id: UUID
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True, kw_only=True)
class ProspectWithdrawn(MembershipFact, subject="prospect/{prospect_id}"):
    """All of a prospect's public form requests were withdrawn or discarded as spam.

    The person no longer counts as a prospect, and their activity sign-ups no longer apply.
    `asked_on` is the day the person was first invited to join the party.
    """

    prospect_id: UUID
    unit: UnitCode
    source: Source
    registered_on: date
    asked_on: date | None = None
