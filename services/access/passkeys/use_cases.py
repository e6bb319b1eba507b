from collections.abc import Sequence
from datetime import timedelta
from uuid import UUID, uuid4

from sqlalchemy import ColumnElement, delete, exists, select
from sqlalchemy.orm import Session
from webauthn.registration.verify_registration_response import VerifiedRegistration

from infra import clock
from infra.database import insert_ignore
from infra.errors import Conflict, NotFound
from infra.events import outbox
from services.access.passkeys import ceremonies
from services.access.passkeys.events import PasskeyRegistered
from services.access.passkeys.models import Passkey
from services.access.posts.models import Post
from services.access.sessions.models import PersonSession
from services.access.sessions.use_cases import end_sessions, lock_member

MAX_PASSKEYS = 10
GRACE = timedelta(hours=1)
"""How long a passkey outlives its owner's last post, which may have been ended by mistake."""


def passkeys_of(session: Session, member_id: UUID) -> Sequence[Passkey]:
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
    if len(passkeys_of(session, member_id)) >= MAX_PASSKEYS:
        raise Conflict(f"You have {MAX_PASSKEYS} passkeys. Remove one first.")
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
        raise Conflict("The passkey is registered already. Create a new one.")
    event = PasskeyRegistered(passkey_id=passkey.id, member_id=member_id, unit=reach)
    outbox.append(session, event)
    return passkey


def authenticate(session: Session, site: str, credential: str) -> Passkey:
    """Return the passkey that made the credential. Raises NotFound if it is not registered."""
    is_same = Passkey.credential_id == ceremonies.credential_id_of(credential)
    if member_id := session.scalar(select(Passkey.member_id).where(is_same)):
        lock_member(session, member_id)
    passkey = session.scalar(select(Passkey).where(is_same).with_for_update())
    if passkey is None:
        raise NotFound("This passkey opens nothing here. Ask your chair for a new invitation.")
    passkey.sign_count = ceremonies.verify_authentication(session, site, credential, passkey)
    passkey.used_at = clock.now()
    return passkey


def remove_passkeys(session: Session, *where: ColumnElement[bool]) -> None:
    """Remove passkeys, and end the sessions that they opened."""
    if ids := session.scalars(delete(Passkey).where(*where).returning(Passkey.id)).all():
        end_sessions(session, PersonSession.passkey_id.in_(ids))


def remove_unused_passkeys(session: Session) -> None:
    """Remove the passkeys of those who hold no post, so that none opens a later appointment."""
    earlier = clock.now() - GRACE
    is_recent = Post.is_held() | (Post.changed_at > earlier)
    has_post = exists().where(Post.member_id == Passkey.member_id, is_recent)
    remove_passkeys(session, ~has_post, Passkey.created_at <= earlier)
