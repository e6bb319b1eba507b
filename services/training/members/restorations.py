"""Tracks what changed when a member left or was merged, so that it can be undone."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.domain.organisation.merges import with_duplicates
from services.training.courses.models import CourseSession
from services.training.enrolments.models import Enrolment
from services.training.enrolments.use_cases import fill_free_seats, publish_release
from services.training.known_members import MergedMember
from services.training.members.seats import release_seats
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.records import Completion, MovedRecord, Offer

RECORDS = (Offer, Completion, Enrolment)


class ReleasedSeat(Base):
    """An enrolment that was withdrawn because the member left."""

    __tablename__ = "released_seat"

    enrolment_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(index=True)


def release_and_store_seats(session: Session, members: Collection[UUID]) -> None:
    """Withdraw these members from course sessions that have not ended.

    The withdrawn enrolments are recorded, so that `restore_seats` can restore them.
    """
    held = select(Enrolment.id, Enrolment.member_id).where(
        Enrolment.member_id.in_(members), Enrolment.state != "withdrawn"
    )
    before = session.execute(held).all()
    release_seats(session, members)
    after = set(session.execute(held)) if before else set()
    rows = [
        {"enrolment_id": enrolment.id, "member_id": enrolment.member_id}
        for enrolment in {*before} - after
    ]
    insert_ignore(session, ReleasedSeat, rows, "enrolment_id")


def restore_seats(session: Session, members: Collection[UUID]) -> None:
    """Restore the enrolments that were withdrawn when these members left.

    The members must already be locked. If a course session is now full, the member goes to the
    front of its waiting list.
    """
    released = select(ReleasedSeat.enrolment_id).where(ReleasedSeat.member_id.in_(members))
    enrolments = session.scalars(select(Enrolment).where(Enrolment.id.in_(released))).all()
    if not enrolments:
        return
    session_condition = CourseSession.id.in_({enrolment.session_id for enrolment in enrolments})
    query = select(CourseSession).where(session_condition).order_by(CourseSession.id)
    for course_session in session.scalars(query.with_for_update()).all():
        if course_session.status == "planned" and not course_session.is_over:
            restored = [
                enrolment
                for enrolment in enrolments
                if (enrolment.session_id, enrolment.state) == (course_session.id, "withdrawn")
            ]
            for enrolment in restored:
                enrolment.state = "waiting"
            fill_free_seats(session, course_session, restored)
    delete_released_seats(session, members)


def delete_released_seats(session: Session, members: Collection[UUID]) -> None:
    session.execute(delete(ReleasedSeat).where(ReleasedSeat.member_id.in_(members)))


def erase_restorations(session: Session, members: Collection[UUID]) -> None:
    """Delete what was kept for undoing these members' departures and merges, on their erasure."""
    delete_released_seats(session, members)
    session.execute(delete(MovedRecord).where(MovedRecord.member_id.in_(members)))


def return_records(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Undo a merge by giving `member_id` their training records back.

    `into_id` is the surviving member, who received the records in the merge.
    """
    own_ids = with_duplicates(session, MergedMember, [member_id])
    records = select(MovedRecord.record_id).where(MovedRecord.member_id.in_(own_ids))
    _publish_lost_seats(session, member_id, into_id)
    for model in RECORDS:
        moved = update(model).where(model.id.in_(records), model.member_id == into_id)
        session.execute(moved.values(member_id=member_id))
    offices = update(ElectedOffice).where(ElectedOffice.holder_id.in_(own_ids))
    session.execute(offices.values(member_id=member_id))
    session.execute(delete(MovedRecord).where(MovedRecord.member_id == member_id))


def _publish_lost_seats(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Publish SeatReleased for the course seats that are lost when a member merge is undone.

    `into_id` loses the seats that go back to `member_id`. `member_id` loses the seats that the
    merge withdrew because both members were enrolled.
    """
    records = select(MovedRecord.record_id).where(MovedRecord.member_id == member_id)
    query = select(CourseSession, Enrolment).join(Enrolment).where(Enrolment.id.in_(records))
    query = query.order_by(CourseSession.id).execution_options(populate_existing=True)
    for course_session, enrolment in session.execute(query.with_for_update()).all():
        if (enrolment.member_id, enrolment.state) == (into_id, "enrolled"):
            publish_release(session, course_session, enrolment, into_id)
        elif (enrolment.member_id, enrolment.state_at_cancellation) == (None, "enrolled"):
            publish_release(session, course_session, enrolment, member_id)
