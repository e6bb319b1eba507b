"""Codes that a person types to continue on another device: short, so they work for ten minutes.

There are 10^12 of them. Ten minutes of 1,000 guesses a second succeed once in two million times.
"""

import secrets
from datetime import timedelta
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import for_update
from infra.errors import NotFound
from infra.security.url_keys import digest
from services.access.sessions.models import Code, DeviceSession

ALPHABET = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789"
"""Without I, O, 0 and 1, which look alike."""

LENGTH = 8
LIFETIME = timedelta(minutes=10)


def create_code(session: Session, device: DeviceSession) -> str:
    """A new code with which another device continues this session."""
    now = clock.now()
    session.execute(delete(Code).where(Code.expires_at <= now))
    text = "".join(secrets.choice(ALPHABET) for _ in range(LENGTH))
    code = Code(link_id=device.link_id, subject=device.subject, expires_at=now + LIFETIME)
    code.digest = digest(text)
    session.add(code)
    return text


def use_code(session: Session, text: str, device_id: UUID) -> Code:
    """The code, which continues a session on this device; NotFound if it does not work."""
    query = select(Code).where(Code.digest == digest(text), Code.expires_at > clock.now())
    code = session.scalars(for_update(session, query)).one_or_none()
    if code is None or code.used_by not in (None, device_id):
        raise NotFound("The code is wrong, used, or older than ten minutes. Get a new one.")
    code.used_by = device_id
    return code
