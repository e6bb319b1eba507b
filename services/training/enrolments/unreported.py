"""Finds the course sessions that have ended without anybody recording who completed them."""

from dataclasses import dataclass

from sqlalchemy import ColumnElement, and_, case, exists, func, select
from sqlalchemy.orm import Session

from infra.contracts.weeks import UnreportedSessions
from infra.core.errors import Conflict
from infra.domain.revisions import Revised
from infra.localisation import clock
from services.training.courses.models import Course, CourseSession
from services.training.enrolments.queries import count_participants
from services.training.obligations.records import Completion


@dataclass(frozen=True, kw_only=True)
class NobodyCompletedRequest(Revised):
    nobody_completed: bool
    """True if nobody completed the course, except those already recorded. False undoes that."""


def unreported_condition() -> ColumnElement[bool]:
    """SQL condition: the session has ended, and nobody has reported who completed it.

    A completion before the last day is no report, because it says nothing about the others.
    """
    return and_(
        CourseSession.status == "planned",
        CourseSession.id != CourseSession.course_id,
        case(
            (CourseSession.ends_at.is_(None), CourseSession.starts_on < clock.today()),
            else_=CourseSession.ends_at <= clock.now(),
        ),
        ~CourseSession.nobody_completed,
        ~exists().where(
            Completion.session_id == CourseSession.id,
            Completion.voided_at.is_(None) | Completion.is_duplicate,
            Completion.completed_on
            >= func.coalesce(CourseSession.ends_on, CourseSession.starts_on),
        ),
    )


def summarise_unreported(session: Session, unit: str) -> UnreportedSessions | None:
    query = select(CourseSession).where(CourseSession.unit == unit, unreported_condition())
    if not (waiting := session.scalars(query.order_by(CourseSession.id)).all()):
        return None
    first = min(waiting, key=lambda course_session: course_session.last_day)
    return UnreportedSessions(
        count=len(waiting),
        first_on=first.last_day,
        session_id=first.id,
        title=session.get_one(Course, first.course_id).title,
        enrolled=count_participants(session, [first.id])[first.id, "enrolled"],
    )


def set_nobody_completed(course_session: CourseSession, value: bool) -> None:
    """Record that nobody else completed the course, or undo that. The session must be locked."""
    course_session.check_not_self_paced()
    course_session.check_planned()
    if value and not course_session.has_begun:
        raise Conflict("course_session_not_begun", "The session has not begun. Cancel it instead.")
    course_session.nobody_completed = value
