from datetime import datetime, timedelta
from uuid import UUID

from sqlalchemy import ForeignKey, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable
from services.campaign.areas.models import Area

MAX_DURATION = timedelta(days=90)
MAX_BACKDATING = timedelta(days=7)
REMINDER_BEFORE = timedelta(hours=24)
"""How long before expiry the reminder is sent.

Shorter assignments get their reminder immediately.
"""

MIN_REMINDED_DURATION = timedelta(hours=1)

RELEASE_REASONS = ("done", "unfinished", "mistake")
ERASED_ASSIGNEE = "forgotten"
"""The placeholder that replaces the id of an erased assignee."""


class AreaAssignment(Replayable):
    """The assignment of an area to one volunteer.

    It lasts from `assigned_at` to `until`, unless it is released earlier. A job sets `ended_at`
    shortly after it expires.

    `assignee` is an opaque reference. `activity_id` is the door-knocking activity where the area
    was handed out. Visits and tallies count towards the campaign `campaign_id`.
    """

    __tablename__ = "area_assignment"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    area_id: Mapped[UUID] = mapped_column(ForeignKey(Area.id))
    unit: Mapped[str] = mapped_column(String(64))
    assignee: Mapped[str] = mapped_column(String(64))
    mode: Mapped[str] = mapped_column(String(10))
    round: Mapped[int]
    assigned_at: Mapped[datetime] = mapped_column(Instant)
    until: Mapped[datetime] = mapped_column(Instant)
    remind_at: Mapped[datetime | None] = mapped_column(Instant)
    ended_at: Mapped[datetime | None] = mapped_column(Instant)
    end_reason: Mapped[str | None] = mapped_column(String(10))
    release_reason: Mapped[str | None] = mapped_column(String(20))
    activity_id: Mapped[UUID | None]
    campaign_id: Mapped[UUID | None]

    def is_active(self, now: datetime) -> bool:
        return self.ended_at is None and self.until > now
