"""Gives a member their own training records back when a mistaken merge is undone.

For example, Bo was merged into Anna, so Anna received his completions, offers, enrolments and
elected offices. Each record remembers whose it was: an enrolment in `recorded_for`, a completion in
`merged_from`, an offer in a `MovedRecord`, and an office in `holder_id`. `return_records` gives
them back to Bo.

If both were enrolled in the same course session, the merge set one enrolment aside. It gets a seat
again if one is free, and otherwise waits ahead of those who enrolled later.
"""

from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.merges import with_duplicates
from services.training.completions.voiding import restore_completions
from services.training.courses.models import CourseSession
from services.training.enrolments.events import publish_release
from services.training.enrolments.models import STATES, Enrolment
from services.training.enrolments.use_cases import fill_free_seats
from services.training.known_members import MergedMember, former_members
from services.training.members.restorations import ReleasedSeat, restore_seats
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.records import Completion, MovedRecord, Offer


def return_records(session: Session, duplicate_id: UUID, survivor_id: UUID) -> None:
    """Move the records of `duplicate_id` (Bo) back from `survivor_id` (Anna).

    The reversal must already be stored in `MergedMember`.
    """
    # Bo can have duplicates of his own, which remain merged into him.
    ids_to_return = with_duplicates(session, MergedMember, [duplicate_id])

    course_sessions = _lock_sessions_with_merged_enrolments(session, ids_to_return)
    _return_completions(session, ids_to_return, duplicate_id, survivor_id)
    _return_offers(session, ids_to_return, duplicate_id, survivor_id)
    for course_session in course_sessions:
        _return_enrolments(session, course_session, ids_to_return, duplicate_id, survivor_id)
    _return_released_seats(session, duplicate_id)
    offices = update(ElectedOffice).where(ElectedOffice.holder_id.in_(ids_to_return))
    session.execute(offices.values(member_id=duplicate_id))
    session.execute(delete(MovedRecord).where(MovedRecord.member_id == duplicate_id))


def _lock_sessions_with_merged_enrolments(
    session: Session, member_ids: Collection[UUID]
) -> Sequence[CourseSession]:
    affected = select(Enrolment.session_id).where(Enrolment.recorded_for.in_(member_ids))
    query = select(CourseSession).where(CourseSession.id.in_(affected)).order_by(CourseSession.id)
    return session.scalars(query.with_for_update().execution_options(populate_existing=True)).all()


def _return_completions(
    session: Session, ids_to_return: Collection[UUID], duplicate_id: UUID, survivor_id: UUID
) -> None:
    moved = select(Completion).where(
        Completion.member_id == survivor_id, Completion.merged_from.in_(ids_to_return)
    )
    for completion in session.scalars(moved).all():
        completion.member_id = duplicate_id
        if completion.merged_from == duplicate_id:
            completion.merged_from = None
    session.flush()
    restore_completions(session, [duplicate_id, survivor_id])


def _return_offers(
    session: Session, ids_to_return: Collection[UUID], duplicate_id: UUID, survivor_id: UUID
) -> None:
    moved_ids = select(MovedRecord.record_id).where(MovedRecord.member_id.in_(ids_to_return))
    of_seats = select(Enrolment.offer_id).where(Enrolment.recorded_for.in_(ids_to_return))
    own_condition = Offer.id.in_(moved_ids) | Offer.id.in_(of_seats)
    offers = update(Offer).where(own_condition, Offer.member_id == survivor_id)
    session.execute(offers.values(member_id=duplicate_id))


def _return_enrolments(
    session: Session,
    course_session: CourseSession,
    ids_to_return: Collection[UUID],
    duplicate_id: UUID,
    survivor_id: UUID,
) -> None:
    """Give Bo and Anna their own enrolments in a locked course session."""
    ids = {*ids_to_return, *with_duplicates(session, MergedMember, [survivor_id])}
    query = select(Enrolment).where(
        Enrolment.session_id == course_session.id,
        Enrolment.member_id.in_(ids) | Enrolment.recorded_for.in_(ids),
    )
    enrolments = session.scalars(query.order_by(Enrolment.number)).all()
    of_duplicate = [enrolment for enrolment in enrolments if enrolment.owner_id in ids_to_return]
    of_survivor = [enrolment for enrolment in enrolments if enrolment not in of_duplicate]
    borrowed = next(
        (enrolment for enrolment in of_duplicate if enrolment.member_id == survivor_id), None
    )

    restored = _give_best(session, course_session, of_duplicate, duplicate_id)
    if borrowed:
        restored += _give_best(session, course_session, of_survivor, survivor_id)
    elif own := [enrolment for enrolment in of_survivor if enrolment.owner_id == survivor_id]:
        held = [
            enrolment for enrolment in of_survivor if enrolment.member_id and enrolment not in own
        ]
        restored += _give_best(session, course_session, own + held, survivor_id)
    if restored:
        fill_free_seats(session, course_session, restored)
    has_own_seat = any(enrolment.state == "enrolled" for enrolment in of_survivor)
    if borrowed and borrowed.state == "enrolled" and borrowed not in restored and not has_own_seat:
        publish_release(session, course_session, borrowed, survivor_id)


def _give_best(
    session: Session, course_session: CourseSession, own: Sequence[Enrolment], member_id: UUID
) -> list[Enrolment]:
    """Give the member the best of their own enrolments. Return it if it now waits for a seat."""
    if not own:
        return []
    best = min(own, key=_rank)
    for other in own:
        if other is not best:
            other.set_aside()
    session.flush()  # A member can have only one enrolment in a session.
    best.give_to(member_id)
    state = best.state_before_merge
    best.state_before_merge = None
    session.flush()
    if state is None:
        return []
    if course_session.status != "planned":
        best.state_at_cancellation = state
    elif course_session.is_over:
        best.state = state
    else:
        best.has_lost_seat = state == "enrolled"
        if not former_members(session, [member_id]):
            best.state = "waiting"
            return [best]
        session.merge(ReleasedSeat(enrolment_id=best.id, member_id=member_id))
    return []


def _rank(enrolment: Enrolment) -> tuple[int, int, int]:
    """Put first the enrolment that is in force, and then those that the merge has withdrawn."""
    before = enrolment.state_before_merge or "withdrawn"
    return STATES.index(enrolment.state), STATES.index(before), enrolment.number


def _return_released_seats(session: Session, duplicate_id: UUID) -> None:
    """Restore the seats that the member lost by being merged into somebody who had left."""
    own_enrolments = select(Enrolment.id).where(Enrolment.member_id == duplicate_id)
    released = update(ReleasedSeat).where(ReleasedSeat.enrolment_id.in_(own_enrolments))
    session.execute(released.values(member_id=duplicate_id))
    if not former_members(session, [duplicate_id]):
        restore_seats(session, [duplicate_id])
