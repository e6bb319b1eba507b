from collections.abc import Sequence
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.http import Created, route
from infra.service import Service
from infra.validation.schema import from_attributes
from services.training.courses import queries, schemas, use_cases
from services.training.courses.models import Course
from services.training.enrolments.reviews import SUPPRESSED, grades_of_courses


class CourseRoutes(Service):
    @route("POST", "/courses", "training:write")
    def create_course(self, body: schemas.CourseRequest) -> Created[schemas.CourseResponse]:
        """Create a course with its prerequisites."""
        with self.transaction_in(body.unit) as (session, tree):
            course, new = use_cases.create_course(session, tree, body)
            (response,) = _responses(session, [course])
        return Created(response, new)

    @route("PATCH", "/courses/<uuid:course_id>", "training:write")
    def change_course(self, course_id: UUID, body: schemas.CourseChange) -> schemas.CourseResponse:
        """Change a course's title, description or partners, or make it always open."""
        with self.database.transaction() as session:
            course = self.get_reachable(session, Course, course_id, lock=True)
            use_cases.change_course(session, course, body)
            (response,) = _responses(session, [course])
        return response

    @route("PUT", "/courses/<uuid:course_id>/required", "training:write")
    def set_required_courses(
        self, course_id: UUID, body: schemas.RequiredRequest
    ) -> schemas.CourseResponse:
        """Replace the courses that must be completed before this one."""
        with self.database.transaction() as session:
            course = self.get_reachable(session, Course, course_id, lock=True)
            use_cases.require_courses(session, course, body.required)
            (response,) = _responses(session, [course])
        return response

    @route("GET", "/courses", "training:read")
    def list_courses(self, query: schemas.CoursesQuery) -> Page[schemas.CourseResponse]:
        """List the courses of a unit, its ancestors and its descendants."""
        with self.read_only_in(query.unit) as (session, tree):
            page = queries.list_courses(session, tree, query)
            return Page(_responses(session, page.items), page.next)


def _responses(session: Session, courses: Sequence[Course]) -> list[schemas.CourseResponse]:
    ids = [course.id for course in courses]
    required, grades = queries.required_courses(session, ids), grades_of_courses(session, ids)
    return [
        from_attributes(
            schemas.CourseResponse,
            course,
            partners=course.partners or [],
            required=required[course.id],
            **grades.get(course.id, SUPPRESSED)._asdict(),
        )
        for course in courses
    ]
