from dataclasses import dataclass
from uuid import UUID

from infra.validation.fields import UnitCode
from services.access.events import AccessFact


@dataclass(frozen=True, kw_only=True)
class PasskeyRegistered(AccessFact, subject="member/{member_id}"):
    """A member registered a passkey that opens their posts in `unit` and below."""

    passkey_id: UUID
    member_id: UUID
    unit: UnitCode
