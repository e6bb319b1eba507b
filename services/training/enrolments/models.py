from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey, String, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import UtcDateTime
from infra.domain.revisions import Revisable

STATES = ("enrolled", "waiting", "withdrawn")


class Enrolment(Revisable):
    """A member's seat in a course session, or their entry on its waiting list.

    `number` is the position in enrolment order, starting at 1.

    `offer_id` identifies the training offer that this enrolment created, if any. `member_id` is
    None after the member is erased, or if a merge has set the enrolment aside.

    If the session was cancelled, `state_at_cancellation` is the enrolment's earlier state. It
    decides who is notified.

    `recorded_for` is the record that was enrolled, if that is not `member_id`.
    `merged_enrolments.py` explains it, and `state_before_merge`.

    `has_lost_seat` means that the member's latest departure or merge took the enrolment's seat, and
    that it has got none since.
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
    recorded_for: Mapped[UUID | None] = mapped_column("merged_from")
    state_before_merge: Mapped[str | None] = mapped_column(String(20))
    offer_id: Mapped[UUID | None]
    has_lost_seat: Mapped[bool] = mapped_column(default=False, server_default=false())

    @property
    def owner_id(self) -> UUID | None:
        """The record that was enrolled, or None if it is erased."""
        return self.recorded_for or self.member_id

    def give_to(self, member_id: UUID) -> None:
        owner_id = self.owner_id
        self.member_id = member_id
        self.recorded_for = None if owner_id == member_id else owner_id

    def set_aside(self) -> None:
        """Take the enrolment from its member until a merge is undone."""
        self.recorded_for = self.owner_id
        self.member_id = None
        if self.state != "withdrawn":
            self.state_before_merge = self.state
        self.state = "withdrawn"
