from dataclasses import dataclass
from uuid import UUID

from infra.validation.fields import UnitCode
from services.membership.events import MembershipFact


@dataclass(frozen=True, kw_only=True)
class RecipientChanged(MembershipFact, subject="member/{member_id}"):
    """A member was named to receive harassment reports, or can no longer read any."""

    member_id: UUID
    is_recipient: bool


@dataclass(frozen=True, kw_only=True)
class RecipientsAlerted(MembershipFact, subject="unit/{unit}", anonymous=True):
    """These members have a harassment report to read. The event's time is only the day."""

    unit: UnitCode
    member_ids: list[UUID]
