from uuid import UUID

from infra.database.paging import Page
from infra.http import Created, route
from infra.validation.schema import from_attributes
from services.membership.dependencies import MembershipRoutesBase
from services.membership.members.models import Member
from services.membership.tasks import nominations, schemas, use_cases
from services.membership.tasks.consents import TaskConsent, set_consent
from services.membership.tasks.models import LocalTask
from services.membership.tasks.open_tasks import list_open_tasks


class TaskRoutes(MembershipRoutesBase):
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
    def get_nominations(self, query: schemas.NominationsQuery) -> schemas.NominationsResponse:
        """List ending mandates, candidates and office holders for a nominating committee."""
        with self.read_only_in(query.unit) as (session, tree):
            page = nominations.ending_mandates(session, tree, query)
            return schemas.NominationsResponse(
                items=[from_attributes(schemas.Mandate, assignment) for assignment in page.items],
                next=page.next,
                candidates=nominations.candidates_by_competence(session, tree, query.unit),
                holders=nominations.office_holders(session, tree, query.unit),
            )
