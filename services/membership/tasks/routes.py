from functools import partial
from uuid import UUID

from infra.database.paging import Page
from infra.http import Created, route
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.models import Member
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.scopes import NAMES_SCOPE
from services.membership.tasks import nominations, schemas, use_cases
from services.membership.tasks.consents import TaskConsent, list_willing, set_consent
from services.membership.tasks.counts import count_lists
from services.membership.tasks.models import LocalTask
from services.membership.tasks.open_tasks import list_open_tasks


class TaskRoutes(PersonalDataRoutesBase):
    @route("POST", "/tasks", "membership:welcome", response=schemas.TaskRequest)
    def add_task(self, body: schemas.TaskRequest) -> Created[LocalTask]:
        """Define a task for a unit."""
        return self.create(use_cases.add_task, body)

    @route("PATCH", "/tasks/<uuid:task_id>", "membership:welcome", response=schemas.TaskRequest)
    def change_task(self, task_id: UUID, body: schemas.TaskPatch) -> LocalTask:
        """Change an unassigned task."""
        with self.database.transaction() as session:
            task = self.get_reachable(session, LocalTask, task_id, lock=True)
            use_cases.change_task(session, task, body)
        return task

    @route(
        "POST", "/tasks/<uuid:task_id>/withdraw", "membership:welcome", response=schemas.TaskRequest
    )
    def withdraw_task(self, task_id: UUID, body: schemas.WithdrawTaskRequest) -> LocalTask:
        """Withdraw an unassigned task."""
        with self.database.transaction() as session:
            task = self.get_reachable(session, LocalTask, task_id, lock=True)
            use_cases.withdraw_task(session, task)
        return task

    @route("GET", "/open-tasks", "membership:read")
    def list_open_tasks(self, query: schemas.OpenTasksQuery) -> Page[schemas.OpenTaskResponse]:
        """List unassigned tasks, with members whose interests match."""
        return self.list_page(list_open_tasks, query)

    @route("GET", "/tasks/counts", "membership:read")
    def get_task_counts(self, query: UnitQuery) -> schemas.TaskCounts:
        """Count tasks, mentors and nominations. This reads no personal data."""
        with self.read_only_in(query.unit) as (session, tree):
            return count_lists(session, tree, query.unit)

    @route("GET", "/willing-members", "membership:read")
    def list_willing_members(
        self, query: schemas.WillingQuery, headers: OptionalPurpose
    ) -> Page[schemas.WillingMember]:
        """List the members who agreed to tasks or elected posts, most recently joined first."""
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            tree = self.authorise_unit(view.session, query.unit)
            page = list_willing(view.session, tree, query)
            ids = [each.member_id for each in page.items]
            names = view.names(ids, partial(self.caller.reaches, tree))
        items = [
            from_attributes(schemas.WillingMember, each, name=names[each.member_id])
            for each in page.items
        ]
        return Page(items, page.next)

    @route(
        "PUT",
        "/members/<uuid:member_id>/willingness",
        "membership:welcome",
        response=schemas.WillingnessResponse,
    )
    def set_willingness(self, member_id: UUID, body: schemas.WillingnessRequest) -> TaskConsent:
        """Set whether a member is willing to be considered for tasks and elected posts."""
        with self.database.transaction() as session:
            self.get_reachable(session, Member, member_id, lock=True)
            return set_consent(session, member_id, body)

    @route("GET", "/nominations", "membership:read")
    def get_nominations(
        self, query: schemas.NominationsQuery, headers: OptionalPurpose
    ) -> schemas.NominationsResponse:
        """List ending mandates, candidates and office holders for a nominating committee."""
        with self.open_view(headers.purpose, NAMES_SCOPE) as view:
            session, tree = view.session, self.authorise_unit(view.session, query.unit)
            page = nominations.ending_mandates(session, tree, query)
            ids = {each.member_id for each in page.items}
            names = view.names(ids, partial(self.caller.reaches, tree))
            return schemas.NominationsResponse(
                items=[
                    from_attributes(schemas.Mandate, each, name=names[each.member_id])
                    for each in page.items
                ],
                next=page.next,
                candidates=nominations.candidates_by_competence(session, tree, query.unit),
                holders=nominations.office_holders(session, tree, query.unit),
            )
