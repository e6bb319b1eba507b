from collections.abc import Sequence
from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page
from infra.database.queries import get_row, rows_by_id
from infra.formats.ical import CONTENT_TYPE, render
from infra.http import Created, Raw, route
from infra.service import Service
from infra.validation.schema import from_attributes
from services.training.courses.models import Course
from services.training.enrolments.queries import count_participants
from services.training.enrolments.reviews import grade_of_session
from services.training.enrolments.use_cases import cancel_session, fit_capacity
from services.training.sessions import queries, schemas, use_cases
from services.training.sessions.calendar import calendar_entry
from services.training.sessions.models import CourseSession


class SessionRoutes(Service):
    @route("POST", "/sessions", "training:write")
    def plan_session(self, body: schemas.SessionRequest) -> Created[schemas.SessionResponse]:
        """Plan a session of a course."""
        with self.transaction_in(body.unit) as (session, tree):
            course_session, new = use_cases.plan_session(session, tree, body)
            return Created(_responses(session, [course_session])[0], new)

    @route("PATCH", "/sessions/<uuid:session_id>", "training:write")
    def change_session(
        self, session_id: UUID, body: schemas.SessionChange
    ) -> schemas.SessionResponse:
        """Change a course session. Any added seats go to members on the waiting list."""
        with self.database.transaction() as session:
            course_session = get_row(session, CourseSession, session_id, lock=True)
            tree = self.authorise_unit(session, course_session.unit)
            if use_cases.change_session(session, tree, course_session, body):
                fit_capacity(session, course_session)
            return _responses(session, [course_session])[0]

    @route("GET", "/sessions", "training:read")
    def list_sessions(self, query: schemas.SessionsQuery) -> Page[schemas.SessionResponse]:
        """List the course sessions of a unit and its sub-units, earliest first."""
        with self.read_only_in(query.unit) as (session, tree):
            page = queries.list_sessions(session, tree, query)
            return Page(_responses(session, page.items), page.next)

    @route("GET", "/sessions/<uuid:session_id>", "training:read")
    def get_session(self, session_id: UUID) -> schemas.SessionResponse:
        """Read a course session.

        If the session is marked `open`, callers from any unit can read it.
        """
        with self.database.read_only() as session:
            course_session = get_row(session, CourseSession, session_id)
            if not course_session.open:
                self.authorise_unit(session, course_session.unit)
            return _responses(session, [course_session])[0]

    @route("GET", "/sessions/<uuid:session_id>/calendar.ics", "training:read")
    def get_session_calendar(self, session_id: UUID) -> Raw:
        """Read a course session as iCalendar."""
        with self.database.read_only() as session:
            course_session = get_row(session, CourseSession, session_id)
            tree = self.unit_tree(session)
            if not course_session.open:
                self.caller.must_reach(tree, course_session.unit)
            course = get_row(session, Course, course_session.course_id)
            occasion = calendar_entry(tree, course_session, course)
        text = render(str(course_session.id), course.title, clock.today(), (occasion,))
        return Raw.tagged(text, CONTENT_TYPE)

    @route("POST", "/sessions/<uuid:session_id>/cancel", "training:write")
    def cancel_session(
        self, session_id: UUID, body: schemas.SessionCancelRequest
    ) -> schemas.SessionResponse:
        """Cancel a course session and all its enrolments."""
        with self.database.transaction() as session:
            course_session = self.get_reachable(session, CourseSession, session_id, lock=True)
            cancel_session(session, course_session, body.reason)
            return _responses(session, [course_session])[0]


def _responses(
    session: Session, course_sessions: Sequence[CourseSession]
) -> list[schemas.SessionResponse]:
    counts = count_participants(session, [each.id for each in course_sessions])
    courses = rows_by_id(session, Course, {each.course_id for each in course_sessions})
    return [
        from_attributes(
            schemas.SessionResponse,
            each,
            title=courses[each.course_id].title,
            kind=courses[each.course_id].kind,
            **{name: counts[each.id, name] for name in ("enrolled", "waiting", "completed")},
            **grade_of_session(each)._asdict(),
        )
        for each in course_sessions
    ]
