from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.database.idempotent_create import create_one, digest
from infra.errors import Conflict, invalid
from infra.organisation.tree import Tree
from infra.validation.schema import provided_fields
from services.membership.assignments.models import Assignment
from services.membership.checks import check_open_unit
from services.membership.tasks.models import LocalTask
from services.membership.tasks.schemas import TaskPatch, TaskRequest
from services.membership.vocabulary.use_cases import check_words


def add_task(session: Session, tree: Tree, request: TaskRequest) -> tuple[LocalTask, bool]:
    def check() -> None:
        check_words(session, request)
        check_open_unit(tree, request.unit)

    task = LocalTask(
        **vars(request), withdrawn=False, digest=digest(request, ("unit", "title", "interests"))
    )
    return create_one(
        session,
        task,
        check=check,
        is_replay=lambda stored: stored.digest == task.digest,
    )


def change_task(session: Session, task: LocalTask, request: TaskPatch) -> None:
    """Change an unassigned task. The caller must hold the row lock."""
    changes = provided_fields(request)
    if any(getattr(task, name) != value for name, value in changes.items()):
        _check_not_held(session, task)
        check_words(session, request)
        for name, value in changes.items():
            setattr(task, name, value)


def withdraw_task(session: Session, task: LocalTask) -> None:
    """Withdraw an unassigned task. The caller must hold the row lock.

    Earlier assignments keep the task's title.
    """
    if not task.withdrawn:
        _check_not_held(session, task)
        task.withdrawn = True


def lock_task_of_unit(session: Session, task_id: UUID, unit: str) -> LocalTask:
    """Lock and return the task. Raises Invalid if the unit has no such task."""
    task = session.get(LocalTask, task_id, with_for_update=True)
    if task is None or task.unit != unit or task.withdrawn:
        raise invalid(
            "task_id", "The unit has no such task. `GET /open-tasks` lists the open ones."
        )
    return task


def _check_not_held(session: Session, task: LocalTask) -> None:
    if task.withdrawn:
        raise Conflict("The task was withdrawn. Define a new one.")
    is_held = exists().where(Assignment.task_id == task.id, Assignment.ended_on.is_(None))
    if session.scalar(select(is_held)):
        raise Conflict("A member holds the task. End that assignment first.")
