from functools import partial
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Database
from infra.database.paging import Page
from infra.http import Created, route
from infra.organisation.posts import CHAIR, POSTS
from infra.security.caller import Caller
from infra.validation.query_strings import UnitPageQuery, UnitQuery
from infra.validation.schema import from_attributes
from services.membership.dependencies import EntrypointsBase
from services.membership.member_record.member import Member
from services.membership.member_record.permissions import (
    CONTACTS_SCOPE,
    NAMES_SCOPE,
    OptionalPurpose,
)
from services.membership.member_record.queries import check_role_visible
from services.membership.posts import (
    assignments,
    counts,
    mentorships,
    nominations,
    tasks,
    willingness,
)
from services.membership.posts.assignments import AssignmentsQuery, EndRequest, list_assignments
from services.membership.posts.counts import count_lists
from services.membership.posts.events import TASK_ROLES
from services.membership.posts.holders import APPOINT_SCOPE, check_still_holder
from services.membership.posts.mentorships import Mentorship
from services.membership.posts.models import Assignment
from services.membership.posts.tasks import LocalTask, list_open_tasks
from services.membership.posts.willingness import TaskConsent, list_willing, set_consent
from services.membership.register.segments import published_numbers


class PostEntrypoints(EntrypointsBase):
    @classmethod
    def check_caller(cls, database: Database, caller: Caller) -> None:
        """On every route of the service, check that a person still holds the token's posts."""
        if caller.person is not None and caller.person.posts:
            with database.read_only() as session:
                check_still_holder(session, caller.person, caller.unit)

    @route("POST", "/assignments", "membership:welcome", response=assignments.AssignmentResponse)
    def start_assignment(self, body: assignments.AssignmentRequest) -> Created[Assignment]:
        """Start an assignment: a member takes a role or a task in a unit.

        A member who shares their e-mail address gets no post. A person who appoints a chair must
        have just confirmed who they are.
        """
        with self.transaction_in(body.unit) as (session, tree):
            self._check_role(body.role)
            if body.role == CHAIR:
                self.caller.require_confirmation()
            return Created(*assignments.start_assignment(session, tree, body))

    @route(
        "POST",
        "/assignments/<uuid:assignment_id>/end",
        "membership:welcome",
        response=assignments.AssignmentResponse,
    )
    def end_assignment(self, assignment_id: UUID, body: assignments.EndRequest) -> Assignment:
        """End an assignment."""
        with self.database.transaction() as session:
            self._lock_assignment(session, assignment_id)
            assignment, _ = assignments.end_assignment(session, assignment_id, body.ended_on)
        return assignment

    @route(
        "PUT",
        "/assignments/<uuid:assignment_id>/evaluation",
        "membership:welcome",
        response=assignments.AssignmentResponse,
    )
    def evaluate_assignment(
        self, assignment_id: UUID, body: assignments.AssignmentEvaluationRequest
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
        response=assignments.AssignmentResponse,
    )
    def void_assignment(self, assignment_id: UUID, body: assignments.VoidRequest) -> Assignment:
        """Void an assignment that was a mistake, as if it had never started."""
        with self.database.transaction() as session:
            self._lock_assignment(session, assignment_id)
            assignment, _ = assignments.void_assignment(session, assignment_id)
        return assignment

    @route("GET", "/assignments", "membership:read")
    def list_assignments(
        self, query: assignments.AssignmentsQuery, headers: OptionalPurpose
    ) -> Page[assignments.ListedAssignment]:
        """List the assignments of a unit and its descendants, latest start first."""
        with self.open_view(headers.purpose, CONTACTS_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            page = assignments.list_assignments(view.session, tree, query)
            contacts = view.contacts(
                [each.member_id for each in page.items], partial(self.caller.reaches, tree)
            )
            items = [
                from_attributes(
                    assignments.ListedAssignment, each, contact=contacts[each.member_id]
                )
                for each in page.items
            ]
        return Page(items, page.next)

    @route("POST", "/mentorships", "membership:welcome", response=mentorships.MentorshipResponse)
    def start_mentorship(self, body: mentorships.MentorshipRequest) -> Created[Mentorship]:
        """Start a mentorship."""
        return self.create(mentorships.start_mentorship, body)

    @route(
        "POST",
        "/mentorships/<uuid:mentorship_id>/end",
        "membership:welcome",
        response=mentorships.MentorshipResponse,
    )
    def end_mentorship(self, mentorship_id: UUID, body: EndRequest) -> Mentorship:
        """End a mentorship."""
        with self.database.transaction() as session:
            mentorship = self.get_reachable(session, Mentorship, mentorship_id, lock=True)
            for member_id in (mentorship.mentor_id, mentorship.mentee_id):
                check_role_visible(session, member_id, mentorship.unit)
            mentorship, _ = mentorships.end_mentorship(session, mentorship_id, body.ended_on)
        return mentorship

    @route("GET", "/mentorships", "membership:read")
    def list_mentorships(
        self, query: mentorships.MentorshipsQuery, headers: OptionalPurpose
    ) -> Page[mentorships.ListedMentorship]:
        """List the mentorships of a unit and its descendants, latest start first."""
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            page = mentorships.list_mentorships(view.session, tree, query)
            ids = {each for row in page.items for each in (row.mentor_id, row.mentee_id)}
            names = view.names(ids, partial(self.caller.reaches, tree))
            items = [
                from_attributes(
                    mentorships.ListedMentorship,
                    each,
                    mentor_name=names[each.mentor_id],
                    mentee_name=names[each.mentee_id],
                )
                for each in page.items
            ]
        return Page(items, page.next)

    @route("GET", "/mentors", "membership:read")
    def list_mentors(
        self, query: UnitPageQuery, headers: OptionalPurpose
    ) -> Page[mentorships.ListedMentor]:
        """List the mentors of a unit and its descendants, with their number of mentees."""
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            mentors = AssignmentsQuery(**vars(query), role="mentor", open=True)
            page = list_assignments(view.session, tree, mentors)
            ids = {each.member_id for each in page.items}
            names = view.names(ids, partial(self.caller.reaches, tree))
            mentees = mentorships.count_mentees(view.session, tree, query.unit, ids)
            items = [
                from_attributes(
                    mentorships.ListedMentor,
                    each,
                    name=names[each.member_id],
                    mentees=mentees[each.member_id],
                )
                for each in page.items
            ]
        return Page(items, page.next)

    @route("POST", "/tasks", "membership:welcome", response=tasks.TaskRequest)
    def add_task(self, body: tasks.TaskRequest) -> Created[LocalTask]:
        """Define a task for a unit."""
        return self.create(tasks.add_task, body)

    @route("PATCH", "/tasks/<uuid:task_id>", "membership:welcome", response=tasks.TaskRequest)
    def change_task(self, task_id: UUID, body: tasks.TaskPatch) -> LocalTask:
        """Change an unassigned task."""
        with self.database.transaction() as session:
            task = self.get_reachable(session, LocalTask, task_id, lock=True)
            tasks.change_task(session, task, body)
        return task

    @route(
        "POST", "/tasks/<uuid:task_id>/withdraw", "membership:welcome", response=tasks.TaskRequest
    )
    def withdraw_task(self, task_id: UUID, body: tasks.WithdrawTaskRequest) -> LocalTask:
        """Withdraw an unassigned task."""
        with self.database.transaction() as session:
            task = self.get_reachable(session, LocalTask, task_id, lock=True)
            tasks.withdraw_task(session, task)
        return task

    @route("GET", "/open-tasks", "membership:read")
    def list_open_tasks(self, query: tasks.OpenTasksQuery) -> Page[tasks.OpenTaskResponse]:
        """List unassigned tasks, with members whose interests match."""
        return self.list_page(list_open_tasks, query)

    @route("GET", "/tasks/counts", "membership:read")
    def get_task_counts(self, query: UnitQuery) -> counts.TaskCounts:
        """Count tasks, mentors and nominations. This reads no personal data."""
        with self.read_only_in(query.unit) as (session, tree):
            return count_lists(session, tree, query.unit)

    @route("GET", "/willing-members", "membership:read")
    def list_willing_members(
        self, query: willingness.WillingQuery, headers: OptionalPurpose
    ) -> Page[willingness.WillingMember]:
        """List the members who agreed to tasks or elected posts, most recently joined first."""
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            page = list_willing(view.session, tree, query)
            ids = [each.member_id for each in page.items]
            names = view.names(ids, partial(self.caller.reaches, tree))
        items = [
            from_attributes(willingness.WillingMember, each, name=names[each.member_id])
            for each in page.items
        ]
        return Page(items, page.next)

    @route(
        "PUT",
        "/members/<uuid:member_id>/willingness",
        "membership:welcome",
        response=willingness.WillingnessResponse,
    )
    def set_willingness(self, member_id: UUID, body: willingness.WillingnessRequest) -> TaskConsent:
        """Set whether a member is willing to be considered for tasks and elected posts."""
        with self.database.transaction() as session:
            self.get_reachable(session, Member, member_id, lock=True)
            return set_consent(session, member_id, body)

    @route("GET", "/nominations", "membership:read")
    def get_nominations(
        self, query: nominations.NominationsQuery, headers: OptionalPurpose
    ) -> nominations.NominationsResponse:
        """List ending mandates, candidates and office holders for a nominating committee."""
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            session, tree = view.session, self.authorise_unit(view.session, query.unit)
            page = nominations.ending_mandates(session, tree, query)
            ids = {each.member_id for each in page.items}
            names = view.names(ids, partial(self.caller.reaches, tree))
            return nominations.NominationsResponse(
                items=[
                    from_attributes(nominations.Mandate, each, name=names[each.member_id])
                    for each in page.items
                ],
                next=page.next,
                candidates=nominations.candidates_by_competence(session, tree, query.unit),
                holders=published_numbers.office_holders(session, tree, query.unit),
            )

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
