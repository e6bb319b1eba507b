from dataclasses import dataclass
from datetime import datetime
from typing import Literal
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, UtcDateTime
from infra.validation.fields import UnitCode
from services.access.events import AccessEvent

Cause = Literal["appointment", "reset", "setup"]
State = Literal["passkey", "invited", "waiting", "no_address", "uninvited"]


class Invitation(Base):
    """An invitation to register a passkey for roles in `unit` and below. A member has at most one.

    The `state` is `waiting` until the invitation is mailed, and then `invited`, or `no_address` if
    the member cannot be mailed. `due_at` is the next attempt to mail it. Only the token's hash is
    stored. A mailed invitation is valid only while `address_id` is the member's e-mail address.
    """

    __tablename__ = "invitation"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    cause: Mapped[Cause] = mapped_column(String(20))
    state: Mapped[State] = mapped_column(String(20))
    digest: Mapped[bytes | None] = mapped_column(LargeBinary)
    address_id: Mapped[UUID | None]
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    due_at: Mapped[datetime] = mapped_column(UtcDateTime)
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True, kw_only=True)
class InvitationIssued(AccessEvent, subject="member/{member_id}"):
    """A member was invited to register a passkey for their roles in `unit` and below.

    If the `cause` is `appointment`, the invitation has been mailed. If it is `reset` or `setup`,
    the member's passkeys and sessions were revoked, whether or not the member can be mailed.
    `sender_id` is the member who asked for a reset, and is omitted if no member did.
    """

    invitation_id: UUID
    member_id: UUID
    unit: UnitCode
    cause: Cause
    sender_id: UUID | None = None
