from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.database.queries import get_row
from infra.errors import Forbidden
from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from infra.validation.schema import from_attributes
from services.training.calendars.use_cases import check_member_within
from services.training.enrolments import queries, schemas, use_cases
from services.training.enrolments.member_courses import list_member_courses
from services.training.enrolments.models import Enrolment
from services.training.members.locks import lock_known_members
from services.training.obligations.queries import units_of_members
from services.training.offers.use_cases import withdraw_offer
from services.training.sessions.models import CourseSession


class EnrolmentRoutes(Service):
    @route("POST", "/sessions/<uuid:session_id>/enrolments", "training:write")
    def enrol(self, session_id: UUID, body: schemas.EnrolRequest) -> schemas.EnrolledResponse:
        """Enrol members in a course session, all or nothing.

        If the session is full, members are put on the waiting list. Callers can enrol members of
        their own units, even in another unit's open session. To start a self-paced (always-open)
        course, send the course's id as `session_id`.
        """
        with self.database.transaction() as session:
            current_ids = lock_known_members(session, body.member_ids)
            course_session = get_row(session, CourseSession, session_id, lock=True)
            members = [current_ids[member_id] for member_id in body.member_ids]
            self._authorise(session, course_session, members)
            enrolments = use_cases.enrol_members(session, course_session, members)
        return schemas.EnrolledResponse(
            items=[from_attributes(schemas.EnrolmentResponse, each) for each in enrolments]
        )

    @route("GET", "/sessions/<uuid:session_id>/enrolments", "training:read")
    def list_enrolments(
        self, session_id: UUID, query: schemas.EnrolmentsQuery
    ) -> Page[schemas.ListedEnrolment]:
        """List the enrolments in a course session, in order of enrolment."""
        with self.database.read_only() as session:
            course_session = self.get_reachable(session, CourseSession, session_id)
            return queries.list_enrolments(session, course_session, query)

    @route("GET", "/members/<uuid:member_id>/courses", "training:read")
    def get_member_courses(self, member_id: UUID) -> schemas.MemberCoursesResponse:
        """List the courses that a member has completed, is enrolled in or waits for."""
        with self.database.read_only() as session:
            check_member_within(session, self.unit_tree(session), member_id, self.caller.unit)
            return schemas.MemberCoursesResponse(courses=list_member_courses(session, member_id))

    @route(
        "POST",
        "/sessions/<uuid:session_id>/enrolments/<uuid:member_id>/withdraw",
        "training:write",
        response=schemas.EnrolmentResponse,
    )
    def withdraw_enrolment(
        self, session_id: UUID, member_id: UUID, body: schemas.WithdrawEnrolmentRequest
    ) -> Enrolment:
        """Withdraw a member from a course session.

        The seat goes to the first member on the waiting list.
        """
        with self.database.transaction() as session:
            current_ids = lock_known_members(session, [member_id])
            course_session = get_row(session, CourseSession, session_id, lock=True)
            self._authorise(session, course_session, [current_ids[member_id]])
            enrolment = use_cases.withdraw_enrolment(session, course_session, member_id)
            if body.mistake and enrolment.offer_id is not None:
                reaches = partial(self.caller.reaches, self.unit_tree(session))
                withdraw_offer(session, reaches, enrolment.offer_id)
            return enrolment

    def _authorise(
        self, session: Session, course_session: CourseSession, members: list[UUID]
    ) -> None:
        """Raise Forbidden unless the caller's token covers the unit of every member.

        The token must also cover the course session's unit, unless that session is open to other
        units.
        """
        tree = self.unit_tree(session)
        if not course_session.open:
            self.caller.must_reach(tree, course_session.unit)
        if self.caller.unit != ROOT:
            units = units_of_members(session, members)
            if any(
                member_id not in units or not self.caller.reaches(tree, units[member_id])
                for member_id in members
            ):
                raise Forbidden(
                    "Some members are in units that the token does not reach. Leave them out."
                )
