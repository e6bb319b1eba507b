from datetime import date, datetime
from uuid import UUID

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable

REQUEST_FIELDS = ("member_id", "session_id", "offered_on", "via")


class Offer(Replayable):
    """A record that a member was offered a course session.

    `via` says how the offer was made. A mailed offer has no `obligation_id`, because its event can
    arrive before the member's join.
    """

    __tablename__ = "offer"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    obligation_id: Mapped[UUID | None]
    member_id: Mapped[UUID]
    session_id: Mapped[UUID]
    kind: Mapped[str] = mapped_column(String(40))
    offered_on: Mapped[date]
    via: Mapped[str | None] = mapped_column(String(64))
    recorded_at: Mapped[datetime] = mapped_column(Instant)
    withdrawn_at: Mapped[datetime | None] = mapped_column(Instant)

    def created_by(self, request: object) -> bool:
        """Whether `request` has the values that the offer was created with."""
        return all(getattr(self, name) == getattr(request, name) for name in REQUEST_FIELDS)


class Completion(Replayable):
    """A record that a member completed a course.

    A member has at most one completion per course and year. A mistaken completion is voided and no
    longer counts. `unit` is the unit that it counts for.
    """

    __tablename__ = "completion"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    course_id: Mapped[UUID]
    session_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    completed_on: Mapped[date]
    voided_at: Mapped[datetime | None] = mapped_column(Instant)
