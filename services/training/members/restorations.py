"""Tracks what changed when a member left or was merged, so that it can be undone."""

from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.domain.organisation.merges import with_duplicates
from infra.validation.schema import not_none
from services.training.completions.use_cases import restore_completions
from services.training.courses.models import CourseSession
from services.training.enrolments.models import STATES, Enrolment
from services.training.enrolments.use_cases import fill_free_seats, publish_release
from services.training.known_members import MergedMember, former_members
from services.training.members.seats import release_seats
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.records import Completion, MovedRecord, Offer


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
    all_ids = own_ids | with_duplicates(session, MergedMember, [into_id])
    affected = select(Enrolment.session_id).where(Enrolment.merged_from.in_(all_ids))
    query = select(CourseSession).where(CourseSession.id.in_(affected)).order_by(CourseSession.id)
    course_sessions = session.scalars(
        query.with_for_update().execution_options(populate_existing=True)
    ).all()
    _return_completions(session, own_ids, member_id, into_id)
    records = select(MovedRecord.record_id).where(MovedRecord.member_id.in_(own_ids))
    offers = update(Offer).where(Offer.id.in_(records), Offer.member_id == into_id)
    session.execute(offers.values(member_id=member_id))
    owner_ids = dict.fromkeys(all_ids, into_id) | dict.fromkeys(own_ids, member_id)
    for course_session in course_sessions:
        _return_enrolments(session, course_session, owner_ids)
    # If the surviving member had left, the merge released the seats that have now returned.
    returned = select(Enrolment.id).where(Enrolment.member_id == member_id)
    released = update(ReleasedSeat).where(ReleasedSeat.enrolment_id.in_(returned))
    session.execute(released.values(member_id=member_id))
    if not former_members(session, [member_id]):
        restore_seats(session, [member_id])
    offices = update(ElectedOffice).where(ElectedOffice.holder_id.in_(own_ids))
    session.execute(offices.values(member_id=member_id))
    session.execute(delete(MovedRecord).where(MovedRecord.member_id == member_id))


def _return_completions(
    session: Session, own_ids: Collection[UUID], member_id: UUID, into_id: UUID
) -> None:
    moved = select(Completion).where(
        Completion.member_id == into_id, Completion.merged_from.in_(own_ids)
    )
    for completion in session.scalars(moved).all():
        _give_back(completion, member_id)
    session.flush()
    restore_completions(session, [member_id, into_id])


def _give_back(record: Completion | Enrolment, owner_id: UUID) -> None:
    record.member_id = owner_id
    if record.merged_from == owner_id:
        record.merged_from = None


def _return_enrolments(
    session: Session, course_session: CourseSession, owner_ids: Mapping[UUID, UUID]
) -> None:
    """Give two members their own enrolments in a locked session, after their merge is undone.

    `owner_ids` maps their ids, and those of their remaining duplicates, to one of the two.

    For example, Anna and Bo both had seats, and the merge gave Bo's to somebody who was waiting.
    Anna keeps her seat. Bo returns to the front of the waiting list, and gets a SeatReleased.
    """
    owner_condition = Enrolment.member_id.in_(owner_ids) | Enrolment.merged_from.in_(owner_ids)
    query = select(Enrolment).where(Enrolment.session_id == course_session.id, owner_condition)
    enrolments = session.scalars(query.order_by(Enrolment.number)).all()
    former_seats: dict[UUID, Enrolment] = {}
    returned: dict[UUID, Enrolment] = {}
    restored = []
    for enrolment in sorted(enrolments, key=_order_of_return):
        owner_id = owner_ids.get(not_none(enrolment.merged_from or enrolment.member_id))
        if owner_id is None or owner_id in returned:
            continue
        holder_id = enrolment.member_id
        if _state_before_merge(enrolment) == "enrolled":
            former_seats[holder_id or owner_id] = enrolment
        if holder_id is None:
            _reopen(course_session, enrolment)
            if enrolment.state == "waiting":
                restored.append(enrolment)
        _give_back(enrolment, owner_id)
        returned[owner_id] = enrolment
        # Flush one at a time, because a member can have only one enrolment per session.
        session.flush()
    if restored:
        fill_free_seats(session, course_session, restored)
    for holder_id, seat in former_seats.items():
        if holder_id not in returned or returned[holder_id].state != "enrolled":
            publish_release(session, course_session, seat, holder_id)


def _state_before_merge(enrolment: Enrolment) -> str:
    return (
        enrolment.state if enrolment.member_id else enrolment.state_at_cancellation or "withdrawn"
    )


def _order_of_return(enrolment: Enrolment) -> tuple[bool, int]:
    """Sort the enrolment that the merge kept first, and then the duplicates, best state first."""
    return enrolment.member_id is None, STATES.index(_state_before_merge(enrolment))


def _reopen(course_session: CourseSession, duplicate: Enrolment) -> None:
    """Give a duplicate its earlier state. A coming seat may be taken, so it must be queued for."""
    duplicate.state = _state_before_merge(duplicate)
    duplicate.state_at_cancellation = None
    if duplicate.state == "enrolled" and not course_session.is_queue_closed:
        duplicate.state = "waiting"
