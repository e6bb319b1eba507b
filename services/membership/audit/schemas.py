from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class InvitationData:
    invitation_id: UUID
    member_id: UUID
    unit: UnitCode
    cause: Annotated[str, Text()]
    sender_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class PasskeyData:
    passkey_id: UUID
    member_id: UUID
    unit: UnitCode
