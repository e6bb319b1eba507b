"""The tasks that a member takes and hands back without an officer."""

from uuid import UUID

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import NotFound
from infra.organisation.tree import ROOT, Tree
from infra.validation.schema import from_attributes
from services.membership.assignments.corrections import void_assignment
from services.membership.assignments.models import Assignment
from services.membership.assignments.schemas import AssignmentRequest
from services.membership.assignments.use_cases import end_assignment, start_assignment
from services.membership.members.models import Member
from services.membership.own_pages.schemas import OfferedTask, OwnTask, OwnTasks
from services.membership.tasks.models import LocalTask
from services.membership.tasks.open_tasks import select_open_tasks

ROLE = "local"


def list_tasks(session: Session, tree: Tree, member: Member) -> OwnTasks:
    units = _units_of(tree, member)
    offered = [
        from_attributes(
            OfferedTask,
            task,
            unit_name=tree.check_known(task.unit).name,
            is_match=not set(task.interests).isdisjoint(member.interests),
        )
        for task in sorted(
            session.scalars(select_open_tasks(tree, ROOT).where(LocalTask.unit.in_(units))),
            key=lambda task: (units.index(task.unit), task.title, task.id),
        )
    ]
    held = [
        from_attributes(OwnTask, each, unit_name=tree.check_known(each.unit).name)
        for each in session.scalars(_held(member).order_by(Assignment.started_on, Assignment.id))
    ]
    return OwnTasks(held=held, open=sorted(offered, key=lambda task: not task.is_match))


def take_task(session: Session, tree: Tree, member: Member, task_id: UUID) -> None:
    """Give the member the task, unless they have it. Raises Conflict if somebody else has it."""
    task = session.get(LocalTask, task_id)
    if task is None or task.withdrawn or task.unit not in _units_of(tree, member):
        raise NotFound("`task_id` is no task of your units. Choose one of your open tasks.")
    if session.scalar(_held(member).filter_by(task_id=task_id)) is None:
        request = AssignmentRequest(
            member_id=member.id,
            unit=task.unit,
            role=ROLE,
            task_id=task_id,
            started_on=clock.today(),
        )
        start_assignment(session, tree, request)


def hand_back(session: Session, member: Member, assignment_id: UUID) -> None:
    """End the member's task. One that began today is voided, so that it counts as no first task."""
    query = select(Assignment).filter_by(id=assignment_id, member_id=member.id, role=ROLE)
    assignment = session.scalar(query.with_for_update())
    if assignment is None:
        raise NotFound("You hold no such task.")
    if assignment.ended_on is None and assignment.started_on == clock.today():
        void_assignment(session, assignment_id)
    elif assignment.ended_on is None:
        end_assignment(session, assignment_id, clock.today())


def _held(member: Member) -> Select[Assignment]:
    return select(Assignment).filter_by(member_id=member.id, role=ROLE, ended_on=None)


def _units_of(tree: Tree, member: Member) -> list[str]:
    """Return the units whose tasks the member can take, nearest first.

    A task of a unit above would show a protected identity there.
    """
    return [member.unit] if member.protected else list(tree.path(member.unit))
