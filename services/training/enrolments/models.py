from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey, String, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, UtcDateTime

STATES = ("enrolled", "waiting", "withdrawn")


class Enrolment(Base):
    """A member's seat in a course session, or their entry on its waiting list.

    `number` is the position in enrolment order, starting at 1.

    `offer_id` identifies the training offer that this enrolment created, if any. `member_id` is
    None after the member is erased, or if a merge kept the person's other enrolment instead.

    If the session was cancelled, `state_at_cancellation` is the enrolment's earlier state. It
    decides who is notified.

    If a merge moved the enrolment, `merged_from` is the member who enrolled.
    """

    __tablename__ = "enrolment"
    __table_args__ = (UniqueConstraint("session_id", "member_id"),)

    id: Mapped[UUID] = mapped_column(primary_key=True)
    session_id: Mapped[UUID] = mapped_column(ForeignKey("course_session.id"))
    member_id: Mapped[UUID | None]
    number: Mapped[int]
    enrolled_at: Mapped[datetime] = mapped_column(UtcDateTime)
    state: Mapped[str] = mapped_column(String(20))
    state_at_cancellation: Mapped[str | None] = mapped_column(String(20))
    merged_from: Mapped[UUID | None]
    offer_id: Mapped[UUID | None]
