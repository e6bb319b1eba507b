from dataclasses import dataclass
from uuid import UUID

from services.membership.events import MembershipFact


@dataclass(frozen=True)
class ProspectSignedUp(MembershipFact, subject="prospect/{prospect_id}"):
    """A person said on the public page that they come to an activity. Nobody has checked it."""

    prospect_id: UUID
    activity_id: UUID


@dataclass(frozen=True)
class ProspectWithdrawn(MembershipFact, subject="prospect/{prospect_id}"):
    """A person deleted the details that they left on the public page."""

    prospect_id: UUID
