from dataclasses import dataclass
from typing import Literal
from uuid import UUID

from infra.validation.fields import UnitCode
from services.access.events import AccessFact


@dataclass(frozen=True, kw_only=True)
class InvitationIssued(AccessFact, subject="member/{member_id}"):
    """A member was invited to register a passkey for their posts in `unit` and below.

    A `reset` and a `setup` also end the member's passkeys and sessions. `sender_id` is the member
    who asked for a reset, unless another system did.
    """

    invitation_id: UUID
    member_id: UUID
    unit: UnitCode
    cause: Literal["appointment", "reset", "setup"]
    sender_id: UUID | None = None
