from datetime import datetime, timedelta
from typing import Literal
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, UtcDateTime
from infra.programme.retention import RETENTION

Method = Literal["code", "passkey", "single_sign_on", "demo"]

MEMBER_DURATION = RETENTION.sessions
OFFICER_DURATION = timedelta(hours=12)
MAX_IDLE = timedelta(minutes=30)
"""The idle timeout of a session with officer permissions, except on the person's own device."""


class PersonSession(Base):
    """A browser in which a member has signed in. Only the hash of its cookie is stored.

    The session grants the member's roles in the unit `reach` and below, or no role if `reach` is
    None. `ends_at` is the idle timeout, and `expires_at` is the absolute timeout.
    """

    __tablename__ = "person_session"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    member_id: Mapped[UUID]
    method: Mapped[Method] = mapped_column(String(20))
    reach: Mapped[str | None] = mapped_column(String(64))
    passkey_id: Mapped[UUID | None]
    device: Mapped[str | None] = mapped_column(String(40))
    is_own_device: Mapped[bool]
    opened_at: Mapped[datetime] = mapped_column(UtcDateTime)
    used_at: Mapped[datetime] = mapped_column(UtcDateTime)
    ends_at: Mapped[datetime] = mapped_column(UtcDateTime)

    @property
    def expires_at(self) -> datetime:
        return self.opened_at + (MEMBER_DURATION if self.reach is None else OFFICER_DURATION)

    def use(self, now: datetime) -> None:
        self.used_at = now
        may_idle = self.reach is None or self.is_own_device
        self.ends_at = self.expires_at if may_idle else min(self.expires_at, now + MAX_IDLE)
