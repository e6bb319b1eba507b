"""Routes for courses and course sessions.

`session` is the database session, whereas `course_session`, `session_id` and the module `sessions`
are about one run of a course.
"""

from collections.abc import Sequence
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.config import Config
from infra.database import Created, Database
from infra.database.paging import Page
from infra.database.queries import get_row, rows_by_id
from infra.domain.organisation.units import UnitMergeData, resolve_merge
from infra.events.event import Event
from infra.formats.ical import CONTENT_TYPE, render
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.faults import ProgrammeError
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.service import Service, event_handler, http
from infra.transport.http import RawResponse
from infra.validation.schema import from_attributes
from services.training.courses import (
    catalogue,
    course_schemas,
    prerequisites,
    session_schemas,
    sessions,
)
from services.training.courses.calendar_entries import calendar_entry
from services.training.courses.models import Course, CourseSession
from services.training.courses.programme_changes import find_faults
from services.training.enrolments import session_changes, unit_merges, unreported
from services.training.enrolments.queries import count_participants
from services.training.obligations.use_cases import refile_returned_members, update_leader_deadlines


def check_visible(caller: Caller, tree: Tree, course_session: CourseSession) -> None:
    if not course_session.open:
        caller.require_access(tree, course_session.unit)


VisibleSession = Annotated[CourseSession, check_visible]
"""The course session in the path. `@http` runs `check_visible` instead of its usual unit check."""


class CourseEntrypoints(Service):
    @classmethod
    def prepare(cls, settings: Config, database: Database) -> None:
        # Runs before the service starts, when the programme may have been edited.
        with database.read_only() as session:
            if faults := find_faults(session, PROGRAMME):
                raise ProgrammeError(PROGRAMME.folder, faults)
        with database.transaction() as session:
            update_leader_deadlines(session)
        with database.transaction() as session:
            refile_returned_members(session)

    @event_handler("membership", "unit_merged")
    def hand_over_courses(self, session: Session, events: list[Event[UnitMergeData]]) -> None:
        for event in events:
            unit_merges.hand_over_courses(session, resolve_merge(session, event.data))

    @http(
        "POST",
        "/courses",
        "training:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def create_course(
        self, session: Session, tree: Tree, body: course_schemas.CourseRequest
    ) -> Created[course_schemas.CourseResponse]:
        """Create a course with its prerequisites."""
        created = catalogue.create_course(session, tree, body)
        (response,) = _course_responses(session, [created.value])
        return Created(response, is_new=created.is_new)

    @http(
        "PATCH",
        "/courses/<uuid:course_id>",
        "training:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_course(
        self, session: Session, course: Course, body: course_schemas.CourseChange
    ) -> course_schemas.CourseResponse:
        """Change a course's texts, co-organisers or prerequisites, or make it self-paced."""
        catalogue.change_course(session, course, body)
        return _course_responses(session, [course])[0]

    @http("GET", "/courses", "training:read", in_stable_api=True)
    def list_courses(
        self, session: Session, tree: Tree, query: course_schemas.CoursesQuery
    ) -> Page[course_schemas.CourseResponse]:
        """List the courses of a unit, its ancestors and its descendants."""
        page = catalogue.list_courses(session, tree, query)
        return Page(_course_responses(session, page.items), page.next)

    @http(
        "GET",
        "/courses/<uuid:course_id>",
        "training:read",
        handler_authorises=("course_id",),
        in_stable_api=True,
    )
    def get_course(self, session: Session, course_id: UUID) -> course_schemas.CourseResponse:
        """Read a course. Any unit can do so, because any unit can hold a session of it."""
        return _course_responses(session, [get_row(session, Course, course_id)])[0]

    @http(
        "POST",
        "/sessions",
        "training:write",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def plan_session(
        self, session: Session, tree: Tree, body: session_schemas.SessionRequest
    ) -> Created[session_schemas.SessionResponse]:
        """Plan a session of a course."""
        created = sessions.plan_session(session, tree, body)
        (response,) = _session_responses(session, [created.value])
        return Created(response, is_new=created.is_new)

    @http(
        "PATCH",
        "/sessions/<uuid:session_id>",
        "training:write",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_session(
        self,
        session: Session,
        tree: Tree,
        course_session: CourseSession,
        body: session_schemas.SessionChange,
    ) -> session_schemas.SessionResponse:
        """Change a course session. Any added seats go to members on the waiting list."""
        with course_session.guard_revision(body.revision):
            has_changed = sessions.change_session(session, tree, course_session, body)
        if has_changed:
            session_changes.update_participants(session, course_session)
        return _session_responses(session, [course_session])[0]

    @http("GET", "/sessions", "training:read", in_stable_api=True)
    def list_sessions(
        self, session: Session, tree: Tree, query: session_schemas.SessionsQuery
    ) -> Page[session_schemas.SessionResponse]:
        """List the course sessions of a unit and its sub-units, earliest first."""
        conditions = [unreported.unreported_condition()] if query.stage == "unreported" else []
        page = sessions.list_sessions(session, tree, query, *conditions)
        return Page(_session_responses(session, page.items), page.next)

    @http("GET", "/sessions/<uuid:session_id>", "training:read", in_stable_api=True)
    def get_session(
        self, session: Session, course_session: VisibleSession
    ) -> session_schemas.SessionResponse:
        """Read a course session.

        If the session is marked `open`, callers from any unit can read it.
        """
        return _session_responses(session, [course_session])[0]

    @http(
        "POST",
        "/sessions/<uuid:session_id>/nobody-completed",
        "training:write",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def set_nobody_completed(
        self,
        session: Session,
        course_session: CourseSession,
        body: unreported.NobodyCompletedRequest,
    ) -> session_schemas.SessionResponse:
        """Report that a session has no more completions to record, or undo that."""
        with course_session.guard_revision(body.revision):
            unreported.set_nobody_completed(course_session, body.nobody_completed)
        return _session_responses(session, [course_session])[0]

    @http("GET", "/sessions/<uuid:session_id>/calendar.ics", "training:read")
    def get_session_calendar(
        self, session: Session, tree: Tree, course_session: VisibleSession
    ) -> RawResponse:
        """Read a course session as iCalendar."""
        course = get_row(session, Course, course_session.course_id)
        occasion = calendar_entry(tree, course_session, course)
        text = render(str(course_session.id), course.title, clock.today(), (occasion,))
        return RawResponse.tagged(text, CONTENT_TYPE)

    @http(
        "POST",
        "/sessions/<uuid:session_id>/cancel",
        "training:write",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def cancel_session(
        self,
        session: Session,
        course_session: CourseSession,
        body: session_schemas.SessionCancelRequest,
    ) -> session_schemas.SessionResponse:
        """Cancel a course session, and withdraw its enrolments and the offers of it."""
        with course_session.guard_revision(body.revision):
            session_changes.cancel_session(session, course_session, body.reason)
        return _session_responses(session, [course_session])[0]


def _course_responses(
    session: Session, courses: Sequence[Course]
) -> list[course_schemas.CourseResponse]:
    required = prerequisites.required_courses(session, [course.id for course in courses])
    return [
        from_attributes(
            course_schemas.CourseResponse,
            course,
            partner_names=course.partner_names or [],
            required=required[course.id],
        )
        for course in courses
    ]


def _session_responses(
    session: Session, course_sessions: Sequence[CourseSession]
) -> list[session_schemas.SessionResponse]:
    counts = count_participants(session, [course_session.id for course_session in course_sessions])
    courses = rows_by_id(
        session, Course, {course_session.course_id for course_session in course_sessions}
    )
    return [
        from_attributes(
            session_schemas.SessionResponse,
            course_session,
            title=courses[course_session.course_id].title,
            kind=courses[course_session.course_id].kind,
            enrolled=counts[course_session.id, "enrolled"],
            waiting=counts[course_session.id, "waiting"],
            completed=counts[course_session.id, "completed"],
        )
        for course_session in course_sessions
    ]
