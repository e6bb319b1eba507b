from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class DeviceSession(Base):
    """The session of a phone that opened an evening's link.

    The unit and expiry come from the link. Only the hash of the session cookie is stored.

    `device_id` is chosen by the device and never shown to others. `subject` is the token's subject,
    a random id.
    """

    __tablename__ = "device_session"

    id: Mapped[UUID]
    device_id: Mapped[UUID] = mapped_column(primary_key=True)
    link_id: Mapped[UUID] = mapped_column(primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    subject: Mapped[str] = mapped_column(String(64))
    opened_at: Mapped[datetime] = mapped_column(Instant)
    used_at: Mapped[datetime] = mapped_column(Instant)
    revoked_at: Mapped[datetime | None] = mapped_column(Instant)


class Code(Base):
    """A single-use code for continuing a session on another device.

    `used_by` is the device that used the code. Only the code's hash is stored.
    """

    __tablename__ = "code"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    link_id: Mapped[UUID]
    subject: Mapped[str] = mapped_column(String(64))
    expires_at: Mapped[datetime] = mapped_column(Instant)
    used_by: Mapped[UUID | None]
