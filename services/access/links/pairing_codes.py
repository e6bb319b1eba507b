"""The codes with which a volunteer continues a canvass in another browser.

The first browser shows a code of eight characters, and the volunteer types it into the second. The
code carries the canvass link and the `subject`, which is the volunteer's id in access tokens.
"""

import secrets
from dataclasses import dataclass
from datetime import datetime, timedelta
from uuid import UUID

from sqlalchemy import LargeBinary, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import NotFound
from infra.database import Base, UtcDateTime
from infra.localisation import clock
from infra.security.link_tokens import digest
from services.access.sessions.limits import Limit


class Code(Base):
    """A single-use code for continuing a session on another device.

    `used_by` is the device that used the code. Only the code's hash is stored.
    """

    __tablename__ = "code"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    link_id: Mapped[UUID]
    subject: Mapped[str] = mapped_column(String(64))
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)
    used_by: Mapped[UUID | None]


@dataclass(frozen=True, kw_only=True)
class CodeResponse:
    code: str


CODE_ALPHABET = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789"
"""The characters of a pairing code. I, O, 0 and 1 are omitted, as they are easy to confuse."""

CODE_LENGTH = 8
"""The length of a pairing code, which gives 10^12 possible codes."""

CODE_LIFETIME = timedelta(minutes=10)
CODE_LIMIT = Limit("device codes of a client", 30, CODE_LIFETIME)


def is_pairing_code(token: str) -> bool:
    """Return whether `token` is a pairing code, and not the much longer token of a link."""
    return len(token) == CODE_LENGTH


def create_code(session: Session, link_id: UUID, subject: str) -> str:
    """Create a code that lets another device act as the volunteer `subject`, on this link."""
    now = clock.now()
    session.execute(delete(Code).where(Code.expires_at <= now))
    text = "".join(secrets.choice(CODE_ALPHABET) for _ in range(CODE_LENGTH))
    code = Code(link_id=link_id, subject=subject, expires_at=now + CODE_LIFETIME)
    code.digest = digest(text)
    session.add(code)
    return text


def use_code(session: Session, text: str, device_id: UUID) -> Code:
    """Mark the pairing code `text` as used by this device, and return the code's row.

    Raises NotFound if the code is wrong, expired or used by another device.
    """
    query = select(Code).where(Code.digest == digest(text), Code.expires_at > clock.now())
    code = session.scalars(query.with_for_update()).one_or_none()
    if code is None or code.used_by not in (None, device_id):
        raise NotFound("The code is wrong, used, or older than ten minutes. Get a new one.")
    code.used_by = device_id
    return code
