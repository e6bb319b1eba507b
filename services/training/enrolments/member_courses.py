"""The courses that one member has completed, or has a seat in or waits for."""

from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from services.training.courses.models import Course
from services.training.enrolments.models import Enrolment
from services.training.enrolments.schemas import MemberCourse
from services.training.records.models import Completion
from services.training.sessions.models import CourseSession


def list_member_courses(session: Session, member_id: UUID) -> list[MemberCourse]:
    """Return the member's courses, the latest day first."""
    is_valid = (Completion.member_id == member_id) & Completion.voided_at.is_(None)
    completions = (
        select(Course.title, Completion.completed_on)
        .join(Course, Course.id == Completion.course_id)
        .where(is_valid)
    )
    enrolments = (
        select(Course.title, CourseSession.starts_on, Enrolment.state)
        .join(CourseSession, CourseSession.id == Enrolment.session_id)
        .join(Course, Course.id == CourseSession.course_id)
        .where(Enrolment.member_id == member_id, Enrolment.state != "withdrawn")
        .where(~exists().where(is_valid, Completion.session_id == Enrolment.session_id))
    )
    rows = [(title, day, "completed") for title, day in session.execute(completions)]
    rows += [(title, day, state) for title, day, state in session.execute(enrolments)]
    courses = [MemberCourse(title=title, day=day, state=state) for title, day, state in rows]
    return sorted(courses, key=lambda each: (each.day, each.title), reverse=True)
