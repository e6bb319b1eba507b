from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class Invitation(Base):
    """A member's one open invitation to register a passkey for posts in `unit` and below.

    Its key is made when it is handed to mail, and only the hash is stored. Until then the `state`
    is `waiting`, and `due_at` is the time of the next attempt. It then becomes `invited` or
    `no_address`. A mailed invitation works only while `address_id` is the member's address.
    """

    __tablename__ = "invitation"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    cause: Mapped[str] = mapped_column(String(20))
    state: Mapped[str] = mapped_column(String(20))
    digest: Mapped[bytes | None] = mapped_column(LargeBinary)
    address_id: Mapped[UUID | None]
    created_at: Mapped[datetime] = mapped_column(Instant)
    due_at: Mapped[datetime] = mapped_column(Instant)
    expires_at: Mapped[datetime] = mapped_column(Instant)
