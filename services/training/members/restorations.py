"""Frees the seats of members who leave, and restores them if the departure was a mistake."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.privacy import HistoryEntry
from infra.database import Base, insert_ignore
from infra.localisation import clock
from infra.validation.schema import not_none
from services.training.courses.models import Course, CourseSession
from services.training.enrolments.models import Enrolment
from services.training.enrolments.use_cases import fill_free_seats
from services.training.members.seats import release_seats
from services.training.obligations.offers import offer_seats
from services.training.obligations.records import MovedRecord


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
    insert_ignore(session, ReleasedSeat, rows, returning="enrolment_id")


def restore_seats(session: Session, members: Collection[UUID]) -> None:
    """Restore the enrolments that were withdrawn when these members left.

    The members must already be locked. An enrolment returns to the waiting list with its old
    `number`, so it gets a free seat at once, or else waits ahead of those who enrolled later.
    """
    released = select(ReleasedSeat.enrolment_id).where(ReleasedSeat.member_id.in_(members))
    # An enrolment has no member if a merge has dropped it in favour of the person's other one.
    owned = select(Enrolment).where(Enrolment.member_id.is_not(None))
    enrolments = session.scalars(owned.where(Enrolment.id.in_(released))).all()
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


def restore_seat_offers(session: Session, members: Collection[UUID]) -> None:
    """Record the offers that these members' seats would have been, but for an undone mistake.

    For example, Bo was enrolled while he was merged into Anna, who had taken the course. The seat
    was then no offer, since nothing was owed to her. Now it is Bo's offer, from the day he got it.
    The members must be locked, and their obligations recomputed.
    """
    if not members:
        return
    query = (
        select(Enrolment, CourseSession)
        .join(CourseSession, CourseSession.id == Enrolment.session_id)
        .where(Enrolment.member_id.in_(members), Enrolment.offer_id.is_(None))
        .where(Enrolment.state == "enrolled")
        .order_by(CourseSession.id)
    )
    for seat, course_session in session.execute(query.with_for_update()).all():
        day = clock.day_of(seat.enrolled_at)
        if day <= course_session.last_offer_day:
            for offer in offer_seats(session, [not_none(seat.member_id)], course_session, day):
                seat.offer_id = offer.id


def list_not_restored(session: Session, members: Collection[UUID]) -> list[HistoryEntry]:
    """List the upcoming course sessions in which the members wait for a seat that they had."""
    waiting = select(Enrolment.session_id).where(
        Enrolment.member_id.in_(members), Enrolment.state == "waiting", Enrolment.has_lost_seat
    )
    query = select(CourseSession, Course.title).join(Course, Course.id == CourseSession.course_id)
    query = query.where(CourseSession.id.in_(waiting)).order_by(
        CourseSession.starts_on, Course.title
    )
    return [
        HistoryEntry(on=awaited.starts_on, kind="seat", title=title, about_id=awaited.id)
        for awaited, title in session.execute(query)
        if awaited.is_upcoming
    ]


def make_release_final(session: Session, enrolment: Enrolment) -> None:
    """Keep an enrolment withdrawn even if the departure that first withdrew it is voided."""
    session.execute(delete(ReleasedSeat).filter_by(enrolment_id=enrolment.id))


def delete_released_seats(session: Session, members: Collection[UUID]) -> None:
    session.execute(delete(ReleasedSeat).where(ReleasedSeat.member_id.in_(members)))


def erase_restorations(session: Session, members: Collection[UUID]) -> None:
    """Delete what was kept for undoing these members' departures and merges, on their erasure."""
    delete_released_seats(session, members)
    session.execute(delete(MovedRecord).where(MovedRecord.member_id.in_(members)))
