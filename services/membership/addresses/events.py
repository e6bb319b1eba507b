from dataclasses import dataclass
from uuid import UUID

from services.membership.events import MembershipFact


@dataclass(frozen=True, kw_only=True)
class AddressChanged(MembershipFact, subject="member/{member_id}"):
    """A member's e-mail address was added, replaced or removed after the registration."""

    change_id: UUID
    member_id: UUID
    had_address: bool


@dataclass(frozen=True, kw_only=True)
class AddressRequested(MembershipFact, subject="member/{member_id}"):
    """A member asked for a new e-mail address, and waits for a code there. Nothing has changed."""

    request_id: UUID
    member_id: UUID
