from uuid import UUID

from infra.http import route
from infra.service import Service
from services.training.enrolments.models import Enrolment
from services.training.own_courses import queries, schemas, use_cases


class OwnCourseRoutes(Service):
    @route("GET", "/me/courses", "me")
    def get_own_courses(self) -> schemas.OwnCoursesResponse:
        """Get the signed-in member's courses, and the sessions that they can enrol in."""
        member_id = self.caller.require_person().member_id
        with self.database.read_only() as session:
            unit, tree = use_cases.unit_of_member(session, member_id), self.unit_tree(session)
            if unit is None or tree.get(unit) is None:
                return schemas.OwnCoursesResponse(sessions=[], completed=[], next_session_id=None)
            return queries.own_courses(session, tree, member_id, unit)

    @route("POST", "/me/enrolments/<uuid:session_id>", "me", response=schemas.OwnEnrolmentResponse)
    def enrol_self(self, session_id: UUID, body: schemas.OwnEnrolmentRequest) -> Enrolment:
        """Enrol the signed-in member in a session, or on its waiting list if it is full."""
        member_id = self.caller.require_person().member_id
        with self.database.transaction() as session:
            return use_cases.enrol_self(session, self.unit_tree(session), member_id, session_id)

    @route(
        "POST",
        "/me/enrolments/<uuid:session_id>/withdraw",
        "me",
        response=schemas.OwnEnrolmentResponse,
    )
    def withdraw_self(self, session_id: UUID, body: schemas.OwnEnrolmentRequest) -> Enrolment:
        """Give up the signed-in member's seat, or their place on the waiting list."""
        member_id = self.caller.require_person().member_id
        with self.database.transaction() as session:
            return use_cases.withdraw_self(session, member_id, session_id)

    @route("POST", "/me/enrolments/<uuid:session_id>/grade", "me", response=schemas.GradeResponse)
    def grade_own_session(self, session_id: UUID, body: schemas.GradeRequest) -> Enrolment:
        """Grade a session that the signed-in member took part in. The first grade counts."""
        member_id = self.caller.require_person().member_id
        with self.database.transaction() as session:
            return use_cases.grade_own(session, member_id, session_id, body.grade)
