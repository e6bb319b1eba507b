from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.occasions import (
    GET_OCCASION,
    GET_WELCOME_OCCASION,
    LIST_OCCASIONS,
    LIST_PARTICIPANTS,
    DayRequest,
    OccasionDetails,
    OccasionIds,
    OccasionRequest,
    Participants,
    WelcomeOccasion,
    WelcomeRequest,
)
from infra.contracts.weeks import GET_TRAINING_WEEK, TrainingWeek, WeekRequest
from infra.core.errors import unknown_member
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.programme.tree import ROOT, Tree
from infra.service import Service, http, internal_rpc
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import EmptyRequest, from_attributes
from services.training.courses.models import CourseSession
from services.training.enrolments import invitations, own_courses, queries, schemas, use_cases
from services.training.enrolments.models import Enrolment
from services.training.enrolments.queries import check_member_within, list_member_courses
from services.training.enrolments.unreported import summarise_unreported
from services.training.enrolments.upcoming import UpcomingSession, list_upcoming, nearest_seats
from services.training.known_members import lock_and_follow_merges
from services.training.members.restorations import make_release_final
from services.training.obligations.member_state import member_states
from services.training.obligations.offer_withdrawals import withdraw_offer


class EnrolmentEntrypoints(Service):
    """Routes for enrolments. Routes that write must lock the members before the course session."""

    @http(
        "POST",
        "/sessions/<uuid:session_id>/enrolments",
        "training:write",
        handler_authorises=("session_id",),
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def enrol(
        self, session: Session, tree: Tree, session_id: UUID, body: schemas.EnrolRequest
    ) -> schemas.EnrolledResponse:
        """Enrol members in a course session. If any member is rejected, none is enrolled.

        If the session is full, members are put on the waiting list. Callers can enrol members of
        their own units, even in another unit's open session. To start a self-paced (always-open)
        course, send the course's id as `session_id`.
        """
        current_ids = lock_and_follow_merges(session, body.member_ids)
        course_session = get_row(session, CourseSession, session_id, lock=True)
        members = [current_ids[member_id] for member_id in body.member_ids]
        self._check_enroller(tree, course_session)
        states = member_states(session, members)
        for index, member_id in enumerate(members):
            unit = states[member_id].unit
            if unit is None or not self.caller.can_access(tree, unit):
                raise unknown_member(f"member_ids.{index}")
        enrolments = use_cases.enrol_members(
            session, course_session, members, states, body.member_ids
        )
        return schemas.EnrolledResponse(
            items=[
                from_attributes(schemas.EnrolmentResponse, enrolment) for enrolment in enrolments
            ]
        )

    @http("GET", "/sessions/<uuid:session_id>/enrolments", "training:read", in_stable_api=True)
    def list_enrolments(
        self, session: Session, course_session: CourseSession, query: schemas.EnrolmentsQuery
    ) -> Page[schemas.ListedEnrolment]:
        """List the enrolments in a course session, in order of enrolment."""
        return queries.list_enrolments(session, course_session, query)

    @http(
        "GET",
        "/members/<uuid:member_id>/courses",
        "training:read",
        handler_authorises=("member_id",),
        in_stable_api=True,
    )
    def get_member_courses(
        self, session: Session, tree: Tree, member_id: UUID
    ) -> schemas.MemberCoursesResponse:
        """List the courses that a member has completed, is enrolled in or waits for."""
        check_member_within(session, tree, member_id, self.caller.unit)
        return schemas.MemberCoursesResponse(courses=list_member_courses(session, member_id))

    @http(
        "POST",
        "/sessions/<uuid:session_id>/enrolments/<uuid:member_id>/withdraw",
        "training:write",
        response=schemas.EnrolmentResponse,
        handler_authorises=("session_id", "member_id"),
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def withdraw_enrolment(
        self,
        session: Session,
        tree: Tree,
        session_id: UUID,
        member_id: UUID,
        body: schemas.WithdrawEnrolmentRequest,
    ) -> Enrolment:
        """Withdraw a member from a course session.

        Unless the session is over, the seat goes to the first waiting member who can use it.
        """
        lock_and_follow_merges(session, [member_id])
        course_session = get_row(session, CourseSession, session_id, lock=True)
        self._check_enroller(tree, course_session)
        check_member_within(session, tree, member_id, self.caller.unit)
        enrolment = use_cases.withdraw_enrolment(session, course_session, member_id, body.revision)
        if enrolment.owner_id == member_id:
            make_release_final(session, enrolment)
        if body.mistake and enrolment.offer_id is not None:
            can_access = partial(self.caller.can_access, tree)
            withdraw_offer(session, can_access, enrolment.offer_id)
        return enrolment

    @http("GET", "/me/courses", "me")
    def get_own_courses(self, session: Session, tree: Tree) -> own_courses.OwnCoursesResponse:
        """Get the signed-in member's courses, and the sessions that they can enrol in."""
        member_id = self.caller.require_person().member_id
        unit = own_courses.unit_of_member(session, member_id)
        if unit is None or tree.get(unit) is None:
            return own_courses.OwnCoursesResponse(sessions=[], completed=[], next_session_id=None)
        return own_courses.list_own_courses(session, tree, member_id, unit)

    @http(
        "POST",
        "/me/enrolments/<uuid:session_id>",
        "me",
        response=own_courses.OwnEnrolmentResponse,
        handler_authorises=("session_id",),
    )
    def enrol_self(
        self, session: Session, tree: Tree, session_id: UUID, body: EmptyRequest
    ) -> Enrolment:
        """Enrol the signed-in member in a session, or on its waiting list if it is full."""
        member_id = self.caller.require_person().member_id
        return own_courses.enrol_self(session, tree, member_id, session_id)

    @http(
        "POST",
        "/me/enrolments/<uuid:session_id>/withdraw",
        "me",
        response=own_courses.OwnEnrolmentResponse,
        handler_authorises=("session_id",),
    )
    def withdraw_self(
        self, session: Session, session_id: UUID, body: schemas.Withdrawal
    ) -> Enrolment:
        """Give up the signed-in member's seat, or leave the waiting list."""
        member_id = self.caller.require_person().member_id
        enrolment = own_courses.withdraw_self(session, member_id, session_id)
        if body.mistake and enrolment.offer_id is not None:
            withdraw_offer(session, lambda unit: True, enrolment.offer_id)
        return enrolment

    @http("GET", "/upcoming-sessions", "training:offer")
    def list_upcoming_sessions(
        self, session: Session, tree: Tree, query: UnitPageQuery
    ) -> Page[UpcomingSession]:
        """List the course sessions that a unit's members can be invited to, earliest first."""
        return list_upcoming(session, tree, query, self.caller.unit)

    @internal_rpc(GET_OCCASION["training"], "training:mail")
    def internal_get_occasion(self, body: OccasionRequest) -> OccasionDetails:
        """Get a course session's current details, for the mail service."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            return invitations.details_of(session, tree, get_row(session, CourseSession, body.id))

    @internal_rpc(LIST_PARTICIPANTS["training"], "training:mail")
    def internal_list_participants(self, body: OccasionRequest) -> Participants:
        """List the members who have a seat in a course session or are on its waiting list."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return invitations.participants_of(session, get_row(session, CourseSession, body.id))

    @internal_rpc(LIST_OCCASIONS["training"], "training:mail")
    def internal_list_occasions(self, body: DayRequest) -> OccasionIds:
        """List the course sessions planned for a given day that have at least one participant."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return OccasionIds(ids=invitations.ids_with_participants(session, body.day))

    @internal_rpc(GET_WELCOME_OCCASION["training"], "training:mail")
    def internal_get_welcome_occasion(self, body: WelcomeRequest) -> WelcomeOccasion:
        """Get the self-paced introductory course to offer in a new member's welcome mail."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            introduction = invitations.digital_introduction(session, tree, body.unit)
            return WelcomeOccasion(
                occasion=invitations.details_of(session, tree, introduction)
                if introduction
                else None
            )

    @internal_rpc(GET_TRAINING_WEEK, "training:mail")
    def internal_get_week(self, body: WeekRequest) -> TrainingWeek:
        """Get the nearest free seats in member education, and the unit's unreported sessions."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, body.unit)
            seats = None if body.skip_branch_work else nearest_seats(session, tree, body.unit)
            return TrainingWeek(seats=seats, unreported=summarise_unreported(session, body.unit))

    def _check_enroller(self, tree: Tree, course_session: CourseSession) -> None:
        """Raise Forbidden unless the caller covers the session's unit, or it admits outsiders."""
        if not course_session.open:
            self.caller.require_access(tree, course_session.unit)
