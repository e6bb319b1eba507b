from uuid import UUID

from infra.database.paging import Page
from infra.http import route
from infra.service import Service
from services.training.coverage.queries import find_coverage
from services.training.coverage.schemas import CoverageQuery, CoverageResponse
from services.training.study_plans import schemas, use_cases


class StudyPlanRoutes(Service):
    @route("PUT", "/study-plans/<int:year>/<unit>/courses/<uuid:course_id>", "training:write")
    def set_study_plan_course(
        self, year: int, unit: str, course_id: UUID, body: schemas.PlannedCourseRequest
    ) -> schemas.PlannedCourseResponse:
        """Set how often a unit plans to hold a course in a four-year term.

        `year` can be any year of the term.
        """
        with self.transaction_in(unit) as (session, tree):
            return use_cases.set_planned_sessions(session, tree, year, unit, course_id, body)

    @route("GET", "/study-plans/<int:year>", "training:read")
    def get_study_plan(
        self, year: int, query: schemas.StudyPlanQuery
    ) -> Page[schemas.StudyPlanResponse]:
        """List the courses that a unit plans to hold in a four-year term.

        `year` can be any year of the term.
        """
        with self.read_only_in(query.unit) as (session, tree):
            plan = use_cases.plan_of_unit(session, tree, year, query.unit, query.level)
        return Page(plan, None)

    @route("GET", "/coverage", "training:read")
    def list_coverage(self, query: CoverageQuery) -> Page[CoverageResponse]:
        """List the upcoming course sessions available to each branch, nearby or remote."""
        return self.list_page(find_coverage, query)
