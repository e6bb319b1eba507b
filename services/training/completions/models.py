from datetime import date, datetime
from uuid import UUID

from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable


class Completion(Replayable):
    """A record that a member completed a course.

    A member has at most one completion per course and year, however many sessions they attend. A
    mistaken completion is voided and no longer counts.
    """

    __tablename__ = "completion"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    course_id: Mapped[UUID]
    session_id: Mapped[UUID]
    completed_on: Mapped[date]
    voided_at: Mapped[datetime | None] = mapped_column(Instant)
