from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable
from infra.security.url_keys import digest


class ParticipantCalendar(Replayable):
    """A member's calendar, readable by anyone who has its key.

    Only the key's hash is stored. `unit` is the unit of the token that created the calendar.
    """

    __tablename__ = "participant_calendar"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    made_at: Mapped[datetime] = mapped_column(Instant)
    revoked_at: Mapped[datetime | None] = mapped_column(Instant)
    unit: Mapped[str] = mapped_column(String(64))

    def is_opened_by(self, key: str) -> bool:
        return self.revoked_at is None and self.digest == digest(key)
