"""What happens to enrolments and offers when a course session is changed or cancelled.

A refusal is raised after the session's row has been changed, and rolls back the whole transaction.
"""

from collections.abc import Sequence

from sqlalchemy import exists, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.events import outbox
from infra.events.versions import next_version
from services.training.courses.events import SessionCancelled
from services.training.courses.models import CourseSession
from services.training.enrolments.models import Enrolment
from services.training.enrolments.use_cases import count_enrolled, refresh_seats
from services.training.known_members import former_members
from services.training.obligations.offer_withdrawals import (
    unusable_offer_condition,
    withdraw_offers_of_session,
)
from services.training.obligations.records import Completion, has_completions


def update_participants(session: Session, course_session: CourseSession) -> None:
    """Check a changed course session against its participants, and update their seats.

    The session must be locked.

    Raises Conflict if the course session now:
    - starts after the day on which a member completed it;
    - ends before the day on which it was offered to a member;
    - has fewer seats than it has enrolled members.
    """
    query = select(Completion).filter_by(session_id=course_session.id, voided_at=None)
    completions = session.scalars(query).all()
    for completion in completions:
        if not course_session.has_begun or completion.completed_on < course_session.starts_on:
            text = "A member completed the course before the new start. Void the completion first."
            raise Conflict("course_session_completed", text)
    if session.scalar(select(exists().where(unusable_offer_condition(course_session)))):
        text = "The session was offered after that day. Check it, or cancel and plan another."
        raise Conflict("course_session_offered", text)
    _withdraw_former_members(session, course_session, completions)
    capacity = course_session.capacity
    if capacity is not None and capacity < count_enrolled(session, course_session):
        raise Conflict(
            "too_many_enrolled", "More members are enrolled. Withdraw some of them first."
        )
    refresh_seats(session, course_session)


def _withdraw_former_members(
    session: Session, course_session: CourseSession, completions: Sequence[Completion]
) -> None:
    """Withdraw those who have left or been erased from an upcoming session, unless they completed.

    A member who leaves keeps their seats in sessions that are over. Such a session becomes upcoming
    again if it is moved to a later day.
    """
    query = select(Enrolment).filter_by(session_id=course_session.id)
    enrolments = session.scalars(query.where(Enrolment.state != "withdrawn")).all()
    member_ids = [enrolment.member_id for enrolment in enrolments if enrolment.member_id]
    completed_ids = {completion.member_id for completion in completions}
    former_ids = former_members(session, member_ids) - completed_ids
    if not course_session.is_upcoming:
        return
    for enrolment in enrolments:
        is_erased = enrolment.member_id is None
        if is_erased or enrolment.member_id in former_ids:
            enrolment.state = "withdrawn"


def cancel_session(session: Session, course_session: CourseSession, reason: str) -> None:
    """Cancel a course session and withdraw its enrolments and the offers of it.

    Raises Conflict if a member has completed the session, or if the session was already cancelled
    for a different reason. The caller must hold the row lock on the course session.
    """
    is_newly_cancelled = course_session.cancel(reason)
    if not is_newly_cancelled:
        return
    if has_completions(session, course_session.id):
        text = "A member has completed the course in this session. Void the completion first."
        raise Conflict("course_session_completed", text)
    # SQL reads `Enrolment.state` before the update, so the old state is the one that is saved.
    enrolments = update(Enrolment).where(Enrolment.session_id == course_session.id)
    session.execute(enrolments.values(state="withdrawn", state_at_cancellation=Enrolment.state))
    withdraw_offers_of_session(session, course_session)
    course_session.version = next_version(session, course_session.version)
    outbox.append(
        session, SessionCancelled(session_id=course_session.id, version=course_session.version)
    )
