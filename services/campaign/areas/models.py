from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import JSON, Double, ForeignKey, LargeBinary, String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime
from infra.database.idempotent_create import Replayable
from services.campaign.member_merges import lock_merges

MAX_NAME_LENGTH = 200
MAX_ROUNDS = 100
NEVER_VISITED_ROUND = 0
"""The `round` of a door that has no visits. An area's first round is 1."""

MAX_DURATION = timedelta(days=90)
MAX_BACKDATING = timedelta(days=7)

RELEASE_REASONS = ("done", "unfinished", "mistake")
STATUSES = ("free", "assigned", "done")
ERASED_ASSIGNEE = "forgotten"
"""The placeholder that replaces a volunteer's id in area assignments when they are erased."""

RETURN_LATER = "return_later"
OUTCOMES = ("no_answer", "declined", RETURN_LATER, "conversation")


class Area(Replayable):
    """A door-knocking area of a unit.

    `round` numbers the current pass through the area, starting at 1. `mode` sets whether volunteers
    report each door or only totals. The visits count towards the campaign `campaign_id`.

    `polygon` is GeoJSON, or empty if the area is not on the map. `west`, `south`, `east` and
    `north` are its bounding box. Two areas of a unit cannot overlap if both have the `exclusive`
    flag.

    `door_count` is None if nobody has counted the doors. `district` is the code of the election
    district that the area is part of.
    """

    __tablename__ = "area"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    name: Mapped[str] = mapped_column(String(MAX_NAME_LENGTH))
    polygon: Mapped[dict[str, Any]] = mapped_column(JSON)
    west: Mapped[float] = mapped_column(Double)
    south: Mapped[float] = mapped_column(Double)
    east: Mapped[float] = mapped_column(Double)
    north: Mapped[float] = mapped_column(Double)
    door_count: Mapped[int | None]
    entrances: Mapped[list[dict[str, Any]]] = mapped_column(JSON)
    exclusive: Mapped[bool]
    round: Mapped[int]
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    campaign_id: Mapped[UUID | None]
    mode: Mapped[str] = mapped_column(String(10), server_default="tally")
    district: Mapped[str | None] = mapped_column(String(32))
    digest: Mapped[bytes] = mapped_column(LargeBinary)

    @classmethod
    def before_lock(cls, session: Session) -> None:
        """Take the lock against members' merges, which must come before a lock on an area's row."""
        lock_merges(session)


class AreaAssignment(Replayable):
    """The assignment of an area to one volunteer.

    `until` is the expiry time. `ended_at` is set when the area is released early, or by a
    background job shortly after the expiry.

    `assignee` is a `PersonReference` to the volunteer. `activity_id` is the door-knocking activity
    where the area was handed out. `campaign_id` is the campaign that the volunteer's reports count
    towards. If a merge has moved the assignment, `recorded_for` is the member who got it.
    """

    __tablename__ = "area_assignment"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    area_id: Mapped[UUID] = mapped_column(ForeignKey(Area.id))
    unit: Mapped[str] = mapped_column(String(64))
    assignee: Mapped[str] = mapped_column(String(64))
    mode: Mapped[str] = mapped_column(String(10))
    round: Mapped[int]
    assigned_at: Mapped[datetime] = mapped_column(UtcDateTime)
    until: Mapped[datetime] = mapped_column(UtcDateTime)
    ended_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    # `end_reason` is `released` or `expired`. A release can also say why, in `release_reason`.
    end_reason: Mapped[str | None] = mapped_column(String(10))
    release_reason: Mapped[str | None] = mapped_column(String(20))
    activity_id: Mapped[UUID | None]
    campaign_id: Mapped[UUID | None]
    recorded_for: Mapped[UUID | None]
    # Identifies the canvass in which a phone got the area, and so that of its doors.
    canvass_started_at: Mapped[datetime | None] = mapped_column(UtcDateTime)

    def is_active(self, now: datetime) -> bool:
        return self.ended_at is None and self.until > now


class Door(Base):
    """A door in an area.

    `ordinal` is its position in the walking order, starting at 1 with no gaps. It is None for a
    removed door that is kept for its visits. `round`, `outcome` and `visited_at` describe the
    latest visit. `round` is 0 until the first visit.
    """

    __tablename__ = "door"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    area_id: Mapped[UUID] = mapped_column(ForeignKey(Area.id))
    reference: Mapped[str] = mapped_column(String(64))
    ordinal: Mapped[int | None]
    round: Mapped[int]
    outcome: Mapped[str | None] = mapped_column(String(20))
    visited_at: Mapped[datetime | None] = mapped_column(UtcDateTime)


class Visit(Replayable):
    """A volunteer's visit to a door.

    `unit` and `round` are copied from the area assignment that was active at the time. The visit
    stays with that unit if a unit merge later moves the assignment.
    """

    __tablename__ = "visit"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    door_id: Mapped[UUID] = mapped_column(ForeignKey(Door.id))
    assignment_id: Mapped[UUID] = mapped_column(ForeignKey(AreaAssignment.id))
    unit: Mapped[str] = mapped_column(String(64))
    round: Mapped[int]
    visited_at: Mapped[datetime] = mapped_column(UtcDateTime)
    outcome: Mapped[str] = mapped_column(String(20))
    logged_at: Mapped[datetime] = mapped_column(UtcDateTime)
    voided_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
