"""Stores, lists and removes officers' passkeys. `passkey_verification` checks the credentials.

The API's requests and responses for passkeys are also here.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated
from uuid import UUID, uuid4

from sqlalchemy import BigInteger, ColumnElement, LargeBinary, String, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column
from webauthn.registration.verify_registration_response import VerifiedRegistration

from infra.core.errors import Conflict
from infra.database import Base, UtcDateTime, insert_ignore
from infra.database.attempts import count_own_action
from infra.events import outbox
from infra.localisation import clock
from infra.validation.fields import Text, UnitCode
from services.access.events import AccessEvent
from services.access.roles.holders import KnownRole
from services.access.sessions.limits import Limit
from services.access.sessions.models import PersonSession
from services.access.sessions.use_cases import revoke_sessions


class Passkey(Base):
    """A WebAuthn credential. It gives access to its owner's roles in the unit `reach` and below."""

    __tablename__ = "passkey"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    reach: Mapped[str] = mapped_column(String(64))
    credential_id: Mapped[bytes] = mapped_column(LargeBinary)
    public_key: Mapped[bytes] = mapped_column(LargeBinary)
    sign_count: Mapped[int] = mapped_column(BigInteger)
    device: Mapped[str | None] = mapped_column(String(40))
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    used_at: Mapped[datetime] = mapped_column(UtcDateTime)


WebAuthnJson = Annotated[str, Text(max_length=30_000)]


@dataclass(frozen=True, kw_only=True)
class PasskeyOptions:
    """WebAuthn's options for the browser, as JSON. They work once, within 15 minutes."""

    options: WebAuthnJson


@dataclass(frozen=True, kw_only=True)
class CredentialRequest:
    """`credential` is the browser's PublicKeyCredential, as JSON."""

    credential: WebAuthnJson


@dataclass(frozen=True, kw_only=True)
class PasskeySignInRequest(CredentialRequest):
    """A passkey sign-in. On a shared device, the session expires after 30 idle minutes."""

    is_own_device: bool = False


@dataclass(frozen=True, kw_only=True)
class OwnPasskey:
    """A passkey for its owner's roles in the unit `reach` and below. It was created on `device`."""

    id: UUID
    reach: UnitCode
    device: str | None
    created_at: datetime
    used_at: datetime


@dataclass(frozen=True, kw_only=True)
class PasskeyRegistered(AccessEvent, subject="member/{member_id}"):
    """A member registered a passkey that gives access to their roles in `unit` and below."""

    passkey_id: UUID
    member_id: UUID
    unit: UnitCode


CLIENT_LIMIT = Limit("challenges of a client", 300, timedelta(minutes=10))

MAX_PASSKEYS = 10
GRACE_PERIOD = timedelta(hours=1)
"""How long a passkey is kept after its owner's last role ends, in case that was a mistake."""


def list_passkeys(session: Session, member_id: UUID) -> Sequence[Passkey]:
    query = select(Passkey).filter_by(member_id=member_id).order_by(Passkey.created_at, Passkey.id)
    return session.scalars(query).all()


def add_passkey(
    session: Session,
    member_id: UUID,
    reach: str,
    verified: VerifiedRegistration,
    device: str | None,
) -> Passkey:
    """Store a verified credential. The caller must hold `lock_member`."""
    if len(list_passkeys(session, member_id)) >= MAX_PASSKEYS:
        raise Conflict("too_many_passkeys", f"You have {MAX_PASSKEYS} passkeys. Remove one first.")
    count_own_action(session, "add_passkey", member_id)  # A daily rate limit.
    passkey = Passkey(
        id=uuid4(),
        member_id=member_id,
        reach=reach,
        credential_id=verified.credential_id,
        public_key=verified.credential_public_key,
        sign_count=verified.sign_count,
        device=device,
        created_at=clock.now(),
        used_at=clock.now(),
    )
    if not insert_ignore(session, Passkey, [passkey]):
        raise Conflict("passkey_in_use", "The passkey is registered already. Create a new one.")
    event = PasskeyRegistered(passkey_id=passkey.id, member_id=member_id, unit=reach)
    outbox.append(session, event)
    return passkey


def remove_passkeys(session: Session, *where: ColumnElement[bool]) -> None:
    """Remove passkeys, and revoke the sessions that were started with them."""
    if ids := session.scalars(delete(Passkey).where(*where).returning(Passkey.id)).all():
        revoke_sessions(session, PersonSession.passkey_id.in_(ids))


def remove_former_officers_passkeys(session: Session) -> None:
    """Remove the passkeys of members who no longer hold a role, so a later role needs a new one."""
    earlier = clock.now() - GRACE_PERIOD
    recent_condition = KnownRole.held_condition() | (KnownRole.changed_at > earlier)
    role_condition = exists().where(KnownRole.member_id == Passkey.member_id, recent_condition)
    remove_passkeys(session, ~role_condition, Passkey.created_at <= earlier)
