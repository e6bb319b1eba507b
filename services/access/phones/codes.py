"""Short codes that a user types to continue a session on another device.

There are 10^12 codes. Each works for ten minutes, and a client's attempts are limited.
"""

import secrets
from datetime import timedelta
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import NotFound
from infra.security.url_keys import digest
from services.access.browsers.limits import Limit
from services.access.phones.models import Code, DeviceSession

ALPHABET = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789"
"""The alphabet omits I, O, 0 and 1, which are easy to confuse."""

LENGTH = 8
LIFETIME = timedelta(minutes=10)
CLIENT_LIMIT = Limit("device codes of a client", 30, LIFETIME)


def create_code(session: Session, device: DeviceSession) -> str:
    """Create a code that lets another device continue this session."""
    now = clock.now()
    session.execute(delete(Code).where(Code.expires_at <= now))
    text = "".join(secrets.choice(ALPHABET) for _ in range(LENGTH))
    code = Code(link_id=device.link_id, subject=device.subject, expires_at=now + LIFETIME)
    code.digest = digest(text)
    session.add(code)
    return text


def use_code(session: Session, text: str, device_id: UUID) -> Code:
    """Mark the code as used by this device, and return it.

    Raises NotFound if the code is wrong, expired or used by another device.
    """
    query = select(Code).where(Code.digest == digest(text), Code.expires_at > clock.now())
    code = session.scalars(query.with_for_update()).one_or_none()
    if code is None or code.used_by not in (None, device_id):
        raise NotFound("The code is wrong, used, or older than ten minutes. Get a new one.")
    code.used_by = device_id
    return code
