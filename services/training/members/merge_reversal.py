"""Gives a member their own training records back when a mistaken merge is undone.

For example, Bo was merged into Anna, so Anna received his completions, offers, enrolments and
elected offices. Each record remembers whose it was: a completion or an enrolment in `merged_from`,
an offer in a `MovedRecord`, and an office in `holder_id`. `return_records` gives them back to Bo.

If both were enrolled in the same course session, the merge kept one enrolment and *parked* the
other. A parked enrolment is withdrawn, has no `member_id`, and keeps its earlier state in the
column `state_at_cancellation`.
"""

from collections.abc import Collection, Mapping, Sequence
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.merges import with_duplicates
from infra.validation.schema import not_none
from services.training.completions.voiding import restore_completions
from services.training.courses.models import CourseSession
from services.training.enrolments.events import publish_release
from services.training.enrolments.models import STATES, Enrolment
from services.training.enrolments.use_cases import fill_free_seats
from services.training.known_members import MergedMember, former_members
from services.training.members.restorations import ReleasedSeat, restore_seats
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.records import Completion, MovedRecord, Offer

Owners = Mapping[UUID, UUID]
"""Maps an id under which a record was made to the member who owns the record after the reversal.

If Cia is still merged into Bo, it is `{Anna: Anna, Bo: Bo, Cia: Bo}`.
"""


def return_records(session: Session, member_id: UUID, survivor_id: UUID) -> None:
    """Move the records of `member_id` (Bo) back from `survivor_id` (Anna).

    The reversal must already be stored in `MergedMember`.
    """
    # Either member can have other duplicates, which remain merged into them.
    ids_to_return = with_duplicates(session, MergedMember, [member_id])
    ids_to_keep = with_duplicates(session, MergedMember, [survivor_id])
    owners = dict.fromkeys(ids_to_keep, survivor_id) | dict.fromkeys(ids_to_return, member_id)

    course_sessions = _lock_sessions_with_merged_enrolments(session, set(owners))
    _return_completions(session, ids_to_return, member_id, survivor_id)
    _return_offers(session, ids_to_return, member_id, survivor_id)
    for course_session in course_sessions:
        _return_enrolments(session, course_session, owners)
    _return_released_seats(session, member_id)
    offices = update(ElectedOffice).where(ElectedOffice.holder_id.in_(ids_to_return))
    session.execute(offices.values(member_id=member_id))
    session.execute(delete(MovedRecord).where(MovedRecord.member_id == member_id))


def _lock_sessions_with_merged_enrolments(
    session: Session, member_ids: Collection[UUID]
) -> Sequence[CourseSession]:
    affected = select(Enrolment.session_id).where(Enrolment.merged_from.in_(member_ids))
    query = select(CourseSession).where(CourseSession.id.in_(affected)).order_by(CourseSession.id)
    return session.scalars(query.with_for_update().execution_options(populate_existing=True)).all()


def _return_completions(
    session: Session, ids_to_return: Collection[UUID], member_id: UUID, survivor_id: UUID
) -> None:
    moved = select(Completion).where(
        Completion.member_id == survivor_id, Completion.merged_from.in_(ids_to_return)
    )
    for completion in session.scalars(moved).all():
        _give_back(completion, member_id)
    session.flush()
    restore_completions(session, [member_id, survivor_id])


def _return_offers(
    session: Session, ids_to_return: Collection[UUID], member_id: UUID, survivor_id: UUID
) -> None:
    moved_ids = select(MovedRecord.record_id).where(MovedRecord.member_id.in_(ids_to_return))
    offers = update(Offer).where(Offer.id.in_(moved_ids), Offer.member_id == survivor_id)
    session.execute(offers.values(member_id=member_id))


def _return_released_seats(session: Session, member_id: UUID) -> None:
    """Restore the seats that the member lost by being merged into somebody who had left."""
    own_enrolments = select(Enrolment.id).where(Enrolment.member_id == member_id)
    released = update(ReleasedSeat).where(ReleasedSeat.enrolment_id.in_(own_enrolments))
    session.execute(released.values(member_id=member_id))
    if not former_members(session, [member_id]):
        restore_seats(session, [member_id])


def _return_enrolments(session: Session, course_session: CourseSession, owners: Owners) -> None:
    """Give each of the two members their own enrolment in a locked course session.

    For example, Anna and Bo both had seats. The merge parked Bo's enrolment, and somebody who was
    waiting got his seat. Anna now keeps her seat, and Bo returns to the waiting list.

    Subscribers still believe that Bo has a seat, because a merge publishes no SeatReleased. That
    event is therefore published now, for anybody who turns out not to have the seat.
    """
    own_enrolments = _choose_enrolments(session, course_session, owners)
    believed_seats = _seats_known_to_subscribers(own_enrolments)

    requeued = []
    for owner_id, enrolment in own_enrolments.items():
        if _is_parked(enrolment):
            _unpark(course_session, enrolment)
            if enrolment.state == "waiting":
                requeued.append(enrolment)
        _give_back(enrolment, owner_id)
        # Flush one at a time, because a member can have only one enrolment per session.
        session.flush()
    if requeued:
        fill_free_seats(session, course_session, requeued)

    for member_id, seat in believed_seats.items():
        has_seat = member_id in own_enrolments and own_enrolments[member_id].state == "enrolled"
        if not has_seat:
            publish_release(session, course_session, seat, member_id)


def _choose_enrolments(
    session: Session, course_session: CourseSession, owners: Owners
) -> dict[UUID, Enrolment]:
    """Return one enrolment for each owner who has any. An owner's other enrolments stay parked."""
    member_condition = Enrolment.member_id.in_(owners) | Enrolment.merged_from.in_(owners)
    query = select(Enrolment).where(Enrolment.session_id == course_session.id, member_condition)
    enrolments = session.scalars(query.order_by(Enrolment.number)).all()
    chosen: dict[UUID, Enrolment] = {}
    for enrolment in sorted(enrolments, key=_preference):
        original_member_id = not_none(enrolment.merged_from or enrolment.member_id)
        if original_member_id in owners:
            chosen.setdefault(owners[original_member_id], enrolment)
    return chosen


def _preference(enrolment: Enrolment) -> tuple[bool, int]:
    """Sort the enrolment that the merge kept first, and then by enrolled, waiting and withdrawn."""
    return _is_parked(enrolment), STATES.index(_unparked_state(enrolment))


def _seats_known_to_subscribers(own_enrolments: Mapping[UUID, Enrolment]) -> dict[UUID, Enrolment]:
    """Map each member whom subscribers believe to have a seat to that seat, before the reversal."""
    seats = {}
    for owner_id, enrolment in own_enrolments.items():
        if _unparked_state(enrolment) != "enrolled":
            continue
        if _is_parked(enrolment):
            seats[owner_id] = enrolment
        else:
            # The merge gave this seat to the survivor, even if it was the duplicate's.
            seats[not_none(enrolment.member_id)] = enrolment
    return seats


def _is_parked(enrolment: Enrolment) -> bool:
    return enrolment.member_id is None


def _unparked_state(enrolment: Enrolment) -> str:
    """Return the enrolment's state, or its earlier state if it is parked."""
    if _is_parked(enrolment):
        return enrolment.state_at_cancellation or "withdrawn"
    return enrolment.state


def _unpark(course_session: CourseSession, enrolment: Enrolment) -> None:
    enrolment.state = _unparked_state(enrolment)
    enrolment.state_at_cancellation = None
    if enrolment.state == "enrolled" and not course_session.is_queue_closed:
        # Somebody else may have got the seat. If not, `fill_free_seats` gives it back.
        enrolment.state = "waiting"


def _give_back(record: Completion | Enrolment, owner_id: UUID) -> None:
    record.member_id = owner_id
    if record.merged_from == owner_id:
        record.merged_from = None
