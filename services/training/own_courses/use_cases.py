from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.queries import get_row
from infra.errors import Conflict, Forbidden, NotFound
from infra.organisation.tree import Tree
from services.training.enrolments.models import Enrolment
from services.training.enrolments.queries import enrolment_of
from services.training.enrolments.reviews import grade_session
from services.training.enrolments.schemas import SessionReviewRequest
from services.training.enrolments.use_cases import enrol_members, find_obstacles, withdraw_enrolment
from services.training.members.locks import lock_known_members
from services.training.members.queries import former_members
from services.training.obligations.queries import units_of_members
from services.training.sessions.models import CourseSession


def unit_of_member(session: Session, member_id: UUID) -> str | None:
    """Return a member's unit, or None until their join has arrived. Refuses a former member."""
    if former_members(session, [member_id]):
        raise Forbidden("The membership has ended. Join again to take courses.")
    return units_of_members(session, [member_id]).get(member_id)


def enrol_self(session: Session, tree: Tree, member_id: UUID, session_id: UUID) -> Enrolment:
    """Give the member a seat, or a place on the waiting list."""
    member_id, course_session = _lock(session, member_id, session_id)
    unit = unit_of_member(session, member_id)
    if unit is None:
        raise Conflict("The membership is still being registered. Try again in a moment.")
    if not (course_session.open or tree.within(unit, course_session.unit)):
        raise NotFound("There is no such session.")
    _check_not_over(course_session)
    for problem in find_obstacles(session, course_session, [member_id]).values():
        raise Conflict(problem)
    return enrol_members(session, course_session, [member_id])[0]


def withdraw_self(session: Session, member_id: UUID, session_id: UUID) -> Enrolment:
    member_id, course_session = _lock_enrolled(session, member_id, session_id)
    _check_not_over(course_session)
    return withdraw_enrolment(session, course_session, member_id)


def grade_own(session: Session, member_id: UUID, session_id: UUID, grade: int) -> Enrolment:
    member_id, course_session = _lock_enrolled(session, member_id, session_id)
    # A member grades a session once, so the session's id identifies the request.
    request = SessionReviewRequest(id=session_id, member_id=member_id, grade=grade)
    return grade_session(session, course_session, request)[0]


def _lock(session: Session, member_id: UUID, session_id: UUID) -> tuple[UUID, CourseSession]:
    member_id = lock_known_members(session, [member_id])[member_id]
    return member_id, get_row(session, CourseSession, session_id, lock=True)


def _lock_enrolled(
    session: Session, member_id: UUID, session_id: UUID
) -> tuple[UUID, CourseSession]:
    member_id, course_session = _lock(session, member_id, session_id)
    unit_of_member(session, member_id)
    if enrolment_of(session, course_session, member_id) is None:
        raise NotFound("You are not enrolled in the session.")
    return member_id, course_session


def _check_not_over(course_session: CourseSession) -> None:
    if course_session.is_over:
        raise Conflict("The session is over. Ask its organiser to correct the participants.")
