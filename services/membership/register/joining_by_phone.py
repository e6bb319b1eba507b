"""The request that registers a prospect who agrees to join during a phone call."""

from dataclasses import dataclass, field
from uuid import UUID

from infra.core.ids import new_id
from infra.validation.fields import NewId
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.schemas import ReplacingAskRequest
from services.membership.member_details.formats import Email, Phone
from services.membership.member_details.schemas import MemberRequest


@dataclass(frozen=True, kw_only=True)
class JoinAfterCallRequest:
    """A call to a prospect, and their details as a member. They join on the day of the call."""

    id: NewId = field(default_factory=new_id)
    prospect_id: UUID
    ask: ReplacingAskRequest
    name: str
    email: Email | None = None
    phone: Phone | None = None

    def as_member_request(self, prospect: Prospect) -> MemberRequest:
        return MemberRequest(
            id=self.id,
            prospect_id=prospect.id,
            unit=prospect.unit,
            source=prospect.source,
            joined_on=self.ask.asked_on,
            name=self.name,
            email=self.email,
            phone=self.phone,
        )
