from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import is_within, matches
from infra.organisation.tree import Tree
from services.training.sessions.models import CourseSession
from services.training.sessions.schemas import SessionsQuery


def list_sessions(session: Session, tree: Tree, query: SessionsQuery) -> Page[CourseSession]:
    """Return a page of course sessions in a unit and its sub-units, earliest first."""
    course_sessions = select(CourseSession).where(
        is_within(CourseSession.unit, tree, query.unit),
        CourseSession.starts_on >= (query.from_ or date.min),
        *matches(CourseSession, query, "course_id"),
    )
    if query.stage is not None:
        has_begun = CourseSession.has_begun_now()
        course_sessions = course_sessions.where(
            CourseSession.id != CourseSession.course_id,
            has_begun if query.stage == "begun" else ~has_begun,
        )
    key = (CourseSession.starts_on, CourseSession.id)
    return page(session, course_sessions, key, query, ascending=query.stage != "begun")
