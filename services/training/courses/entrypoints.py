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
from services.training.courses import catalogue, sessions, study_plans
from services.training.courses.coverage import CoverageQuery, CoverageResponse, find_coverage
from services.training.courses.models import Course, CourseSession
from services.training.courses.sessions import calendar_entry
from services.training.enrolments.queries import count_participants
from services.training.enrolments.reviews import SUPPRESSED, grade_of_session, grades_of_courses
from services.training.enrolments.use_cases import cancel_session, fit_capacity


class CourseEntrypoints(Service):
    @route("POST", "/courses", "training:write")
    def create_course(self, body: catalogue.CourseRequest) -> Created[catalogue.CourseResponse]:
        """Create a course with its prerequisites."""
        with self.transaction_in(body.unit) as (session, tree):
            course, new = catalogue.create_course(session, tree, body)
            (response,) = _course_responses(session, [course])
        return Created(response, new)

    @route("PATCH", "/courses/<uuid:course_id>", "training:write")
    def change_course(
        self, course_id: UUID, body: catalogue.CourseChange
    ) -> catalogue.CourseResponse:
        """Change a course's title, description or partners, or make it always open."""
        with self.database.transaction() as session:
            course = self.get_reachable(session, Course, course_id, lock=True)
            catalogue.change_course(session, course, body)
            (response,) = _course_responses(session, [course])
        return response

    @route("PUT", "/courses/<uuid:course_id>/required", "training:write")
    def set_required_courses(
        self, course_id: UUID, body: catalogue.RequiredRequest
    ) -> catalogue.CourseResponse:
        """Replace the courses that must be completed before this one."""
        with self.database.transaction() as session:
            course = self.get_reachable(session, Course, course_id, lock=True)
            catalogue.require_courses(session, course, body.required)
            (response,) = _course_responses(session, [course])
        return response

    @route("GET", "/courses", "training:read")
    def list_courses(self, query: catalogue.CoursesQuery) -> Page[catalogue.CourseResponse]:
        """List the courses of a unit, its ancestors and its descendants."""
        with self.read_only_in(query.unit) as (session, tree):
            page = catalogue.list_courses(session, tree, query)
            return Page(_course_responses(session, page.items), page.next)

    @route("POST", "/sessions", "training:write")
    def plan_session(self, body: sessions.SessionRequest) -> Created[sessions.SessionResponse]:
        """Plan a session of a course."""
        with self.transaction_in(body.unit) as (session, tree):
            course_session, new = sessions.plan_session(session, tree, body)
            return Created(_session_responses(session, [course_session])[0], new)

    @route("PATCH", "/sessions/<uuid:session_id>", "training:write")
    def change_session(
        self, session_id: UUID, body: sessions.SessionChange
    ) -> sessions.SessionResponse:
        """Change a course session. Any added seats go to members on the waiting list."""
        with self.database.transaction() as session:
            course_session = get_row(session, CourseSession, session_id, lock=True)
            tree = self.authorise_unit(session, course_session.unit)
            if sessions.change_session(session, tree, course_session, body):
                fit_capacity(session, course_session)
            return _session_responses(session, [course_session])[0]

    @route("GET", "/sessions", "training:read")
    def list_sessions(self, query: sessions.SessionsQuery) -> Page[sessions.SessionResponse]:
        """List the course sessions of a unit and its sub-units, earliest first."""
        with self.read_only_in(query.unit) as (session, tree):
            page = sessions.list_sessions(session, tree, query)
            return Page(_session_responses(session, page.items), page.next)

    @route("GET", "/sessions/<uuid:session_id>", "training:read")
    def get_session(self, session_id: UUID) -> sessions.SessionResponse:
        """Read a course session.

        If the session is marked `open`, callers from any unit can read it.
        """
        with self.database.read_only() as session:
            course_session = get_row(session, CourseSession, session_id)
            if not course_session.open:
                self.authorise_unit(session, course_session.unit)
            return _session_responses(session, [course_session])[0]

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
        self, session_id: UUID, body: sessions.SessionCancelRequest
    ) -> sessions.SessionResponse:
        """Cancel a course session and all its enrolments."""
        with self.database.transaction() as session:
            course_session = self.get_reachable(session, CourseSession, session_id, lock=True)
            cancel_session(session, course_session, body.reason)
            return _session_responses(session, [course_session])[0]

    @route("PUT", "/study-plans/<int:year>/<unit>/courses/<uuid:course_id>", "training:write")
    def set_study_plan_course(
        self, year: int, unit: str, course_id: UUID, body: study_plans.PlannedCourseRequest
    ) -> study_plans.PlannedCourseResponse:
        """Set how often a unit plans to hold a course in a four-year term.

        `year` can be any year of the term.
        """
        with self.transaction_in(unit) as (session, tree):
            return study_plans.set_planned_sessions(session, tree, year, unit, course_id, body)

    @route("GET", "/study-plans/<int:year>", "training:read")
    def get_study_plan(
        self, year: int, query: study_plans.StudyPlanQuery
    ) -> Page[study_plans.StudyPlanResponse]:
        """List the courses that a unit plans to hold in a four-year term.

        `year` can be any year of the term.
        """
        with self.read_only_in(query.unit) as (session, tree):
            plan = study_plans.plan_of_unit(session, tree, year, query.unit, query.level)
        return Page(plan, None)

    @route("GET", "/coverage", "training:read")
    def list_coverage(self, query: CoverageQuery) -> Page[CoverageResponse]:
        """List the upcoming course sessions available to each branch, nearby or remote."""
        return self.list_page(find_coverage, query)


def _course_responses(
    session: Session, courses: Sequence[Course]
) -> list[catalogue.CourseResponse]:
    ids = [course.id for course in courses]
    required, grades = catalogue.required_courses(session, ids), grades_of_courses(session, ids)
    return [
        from_attributes(
            catalogue.CourseResponse,
            course,
            partners=course.partners or [],
            required=required[course.id],
            **grades.get(course.id, SUPPRESSED)._asdict(),
        )
        for course in courses
    ]


def _session_responses(
    session: Session, course_sessions: Sequence[CourseSession]
) -> list[sessions.SessionResponse]:
    counts = count_participants(session, [each.id for each in course_sessions])
    courses = rows_by_id(session, Course, {each.course_id for each in course_sessions})
    return [
        from_attributes(
            sessions.SessionResponse,
            each,
            title=courses[each.course_id].title,
            kind=courses[each.course_id].kind,
            **{name: counts[each.id, name] for name in ("enrolled", "waiting", "completed")},
            **grade_of_session(each)._asdict(),
        )
        for each in course_sessions
    ]
