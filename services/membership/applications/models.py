from datetime import datetime, timedelta
from typing import TypedDict
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra import clock
from infra.correspondence.languages import Language
from infra.database import Base, Instant

CODE_LIFETIME = timedelta(minutes=30)
MAX_ATTEMPTS = 5

RETENTION = {
    "unconfirmed": timedelta(days=1),
    "waiting": timedelta(days=90),
    "joined": timedelta(days=1),
    "declined": timedelta(days=7),
}
"""How long an application is kept in each status. The limits count the forms of the last day."""


class Details(TypedDict):
    """What the applicant sent, stored as encrypted JSON. `interest_key` is a hexadecimal digest."""

    name: str
    email: str
    phone: str | None
    language: Language
    source: str
    interest_key: str | None


class Application(Base):
    """A form from somebody who wants to join. A new member gets its id, and so its access log.

    `key_digest` is the hash of the key with which the browser confirms it. `personal` holds the
    Details until the applicant has joined. `mailbox_mark` is a blind index of the mailbox that got
    the code, and None if no mail was sent. `client_mark` is one of the sender's network address,
    and is kept for a day.
    """

    __tablename__ = "application"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    key_digest: Mapped[bytes] = mapped_column(LargeBinary, unique=True, index=True)
    unit: Mapped[str] = mapped_column(String(64), index=True)
    status: Mapped[str] = mapped_column(String(12))
    protected: Mapped[bool]
    personal: Mapped[bytes | None] = mapped_column(LargeBinary)
    mailbox_mark: Mapped[bytes | None] = mapped_column(LargeBinary, index=True)
    client_mark: Mapped[bytes | None] = mapped_column(LargeBinary, index=True)
    attempts: Mapped[int]
    sent_at: Mapped[datetime] = mapped_column(Instant)
    expires_at: Mapped[datetime] = mapped_column(Instant)

    @property
    def attempts_left(self) -> int:
        return MAX_ATTEMPTS - self.attempts if clock.now() < self.sent_at + CODE_LIFETIME else 0

    def set_status(self, status: str) -> None:
        self.status, self.expires_at = status, clock.now() + RETENTION[status]
        if status == "joined":
            self.personal = None


class JoiningSettings(Base):
    """The party's rule for joining. There is one row, or none if it was never changed."""

    __tablename__ = "joining_settings"

    id: Mapped[int] = mapped_column(primary_key=True)
    needs_approval: Mapped[bool]
