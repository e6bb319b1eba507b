from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Database
from infra.database.paging import Page
from infra.http import Created, route
from infra.organisation.posts import CHAIR, POSTS
from infra.security.caller import Caller
from infra.validation.schema import from_attributes
from services.membership.assignments import corrections, queries, schemas, use_cases
from services.membership.assignments.events import TASK_ROLES
from services.membership.assignments.holders import APPOINT_SCOPE, check_still_holder
from services.membership.assignments.models import Assignment
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.queries import check_role_visible
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.scopes import CONTACTS_SCOPE


class AssignmentRoutes(PersonalDataRoutesBase):
    @classmethod
    def check_caller(cls, database: Database, caller: Caller) -> None:
        """On every route of the service, check that a person still holds the token's posts."""
        if caller.person is not None and caller.person.posts:
            with database.read_only() as session:
                check_still_holder(session, caller.person, caller.unit)

    @route("POST", "/assignments", "membership:welcome", response=schemas.AssignmentResponse)
    def start_assignment(self, body: schemas.AssignmentRequest) -> Created[Assignment]:
        """Start an assignment: a member takes a role or a task in a unit.

        A member who shares their e-mail address gets no post. A person who appoints a chair must
        have just confirmed who they are.
        """
        with self.transaction_in(body.unit) as (session, tree):
            self._check_role(body.role)
            if body.role == CHAIR:
                self.caller.require_confirmation()
            return Created(*use_cases.start_assignment(session, tree, body))

    @route(
        "POST",
        "/assignments/<uuid:assignment_id>/end",
        "membership:welcome",
        response=schemas.AssignmentResponse,
    )
    def end_assignment(self, assignment_id: UUID, body: schemas.EndRequest) -> Assignment:
        """End an assignment."""
        with self.database.transaction() as session:
            self._lock_assignment(session, assignment_id)
            assignment, _ = use_cases.end_assignment(session, assignment_id, body.ended_on)
        return assignment

    @route(
        "PUT",
        "/assignments/<uuid:assignment_id>/evaluation",
        "membership:welcome",
        response=schemas.AssignmentResponse,
    )
    def evaluate_assignment(
        self, assignment_id: UUID, body: schemas.AssignmentEvaluationRequest
    ) -> Assignment:
        """Set the evaluation of a role or a task."""
        with self.database.transaction() as session:
            assignment = self._lock_assignment(session, assignment_id)
            assignment.grade, assignment.experience = body.grade, body.experience
        return assignment

    @route(
        "POST",
        "/assignments/<uuid:assignment_id>/void",
        "membership:welcome",
        response=schemas.AssignmentResponse,
    )
    def void_assignment(self, assignment_id: UUID, body: schemas.VoidRequest) -> Assignment:
        """Void an assignment that was a mistake, as if it had never started."""
        with self.database.transaction() as session:
            self._lock_assignment(session, assignment_id)
            assignment, _ = corrections.void_assignment(session, assignment_id)
        return assignment

    @route("GET", "/assignments", "membership:read")
    def list_assignments(
        self, query: schemas.AssignmentsQuery, headers: OptionalPurpose
    ) -> Page[schemas.ListedAssignment]:
        """List the assignments of a unit and its descendants, latest start first."""
        with self.open_view(headers.purpose, CONTACTS_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            page = queries.list_assignments(view.session, tree, query)
            contacts = view.contacts(
                [each.member_id for each in page.items], partial(self.caller.reaches, tree)
            )
            items = [
                from_attributes(schemas.ListedAssignment, each, contact=contacts[each.member_id])
                for each in page.items
            ]
        return Page(items, page.next)

    def _lock_assignment(self, session: Session, assignment_id: UUID) -> Assignment:
        """Lock and return an assignment that the caller may change."""
        assignment = self.get_reachable(session, Assignment, assignment_id, lock=True)
        self._check_role(assignment.role)
        if assignment.role not in POSTS:
            check_role_visible(session, assignment.member_id, assignment.unit)
        return assignment

    def _check_role(self, role: str) -> None:
        """Require the scope `membership:appoint` unless the role is a volunteer task.

        Officer roles need the extra scope because they grant access to the web pages.
        """
        if role not in TASK_ROLES:
            self.caller.require(APPOINT_SCOPE)
