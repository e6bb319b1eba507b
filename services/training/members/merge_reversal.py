"""Gives a member their own training records back when a mistaken merge is undone.

For example, Bo was merged into Anna, so Anna received his completions, offers, enrolments and
elected offices. Each record remembers whose it was: a completion or an enrolment in `merged_from`,
an offer in a `MovedRecord`, and an office in `holder_id`. `return_records` gives them back to Bo.

If both were enrolled in the same course session, the merge kept only one of the two enrolments. It
goes to the member who made it, and the other member must enrol again.
"""

from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.merges import with_duplicates
from infra.validation.schema import not_none
from services.training.completions.voiding import restore_completions
from services.training.courses.models import CourseSession
from services.training.enrolments.events import publish_release
from services.training.enrolments.models import Enrolment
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
        _return_enrolment(session, course_session, ids_to_return, duplicate_id)
    _return_released_seats(session, duplicate_id)
    offices = update(ElectedOffice).where(ElectedOffice.holder_id.in_(ids_to_return))
    session.execute(offices.values(member_id=duplicate_id))
    session.execute(delete(MovedRecord).where(MovedRecord.member_id == duplicate_id))


def _lock_sessions_with_merged_enrolments(
    session: Session, member_ids: Collection[UUID]
) -> Sequence[CourseSession]:
    affected = select(Enrolment.session_id).where(Enrolment.merged_from.in_(member_ids))
    query = select(CourseSession).where(CourseSession.id.in_(affected)).order_by(CourseSession.id)
    return session.scalars(query.with_for_update().execution_options(populate_existing=True)).all()


def _return_completions(
    session: Session, ids_to_return: Collection[UUID], duplicate_id: UUID, survivor_id: UUID
) -> None:
    moved = select(Completion).where(
        Completion.member_id == survivor_id, Completion.merged_from.in_(ids_to_return)
    )
    for completion in session.scalars(moved).all():
        _give_back(completion, duplicate_id)
    session.flush()
    restore_completions(session, [duplicate_id, survivor_id])


def _return_offers(
    session: Session, ids_to_return: Collection[UUID], duplicate_id: UUID, survivor_id: UUID
) -> None:
    moved_ids = select(MovedRecord.record_id).where(MovedRecord.member_id.in_(ids_to_return))
    offers = update(Offer).where(Offer.id.in_(moved_ids), Offer.member_id == survivor_id)
    session.execute(offers.values(member_id=duplicate_id))


def _return_enrolment(
    session: Session,
    course_session: CourseSession,
    ids_to_return: Collection[UUID],
    duplicate_id: UUID,
) -> None:
    """Give Bo his enrolment in a locked course session, and announce that Anna has no seat."""
    moved = select(Enrolment).where(
        Enrolment.session_id == course_session.id,
        Enrolment.merged_from.in_(ids_to_return),
        Enrolment.member_id != duplicate_id,
    )
    enrolment = session.scalar(moved)
    if enrolment is None:
        return
    if enrolment.state == "enrolled":
        publish_release(session, course_session, enrolment, not_none(enrolment.member_id))
    _give_back(enrolment, duplicate_id)


def _give_back(record: Completion | Enrolment, owner_id: UUID) -> None:
    record.member_id = owner_id
    if record.merged_from == owner_id:
        record.merged_from = None


def _return_released_seats(session: Session, duplicate_id: UUID) -> None:
    """Restore the seats that the member lost by being merged into somebody who had left."""
    own_enrolments = select(Enrolment.id).where(Enrolment.member_id == duplicate_id)
    released = update(ReleasedSeat).where(ReleasedSeat.enrolment_id.in_(own_enrolments))
    session.execute(released.values(member_id=duplicate_id))
    if not former_members(session, [duplicate_id]):
        restore_seats(session, [duplicate_id])
