"""Lets members take and hand back volunteer tasks, such as making coffee, without an officer."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.database.attempts import count_own_action
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.validation.schema import UNSET, from_attributes
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.roles.corrections import void_role
from services.membership.roles.endings import end_role
from services.membership.roles.held_roles import start_role
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RoleRequest
from services.membership.roles.tasks import Description, LocalTask, select_open_tasks
from services.membership.roles.willingness import TaskConsent
from services.membership.welcome.contacts import OwnContact, officers_to_ask

LOCAL_TASK_ROLE = "local"


@dataclass(frozen=True, kw_only=True)
class OwnWillingness:
    """Whether the member may be asked to take tasks, and to stand for elected offices."""

    tasks: bool
    offices: bool


@dataclass(frozen=True, kw_only=True)
class OwnWillingnessPatch:
    """The choices to change. Omitted ones stay as they are."""

    tasks: bool = UNSET
    offices: bool = UNSET


@dataclass(frozen=True, kw_only=True)
class OfferedTask:
    """A volunteer task that nobody holds. `is_match` says if it suits the member's interests."""

    id: UUID
    title: str
    description: Description
    unit: str
    unit_name: str
    is_match: bool


@dataclass(frozen=True, kw_only=True)
class OwnTask:
    """A volunteer task that the member holds. It is stored as a role, whose id is `id`."""

    id: UUID
    task_id: UUID | None
    title: str | None
    description: Description
    unit: str
    unit_name: str
    started_on: date


@dataclass(frozen=True, kw_only=True)
class OwnTasks:
    """The member's volunteer tasks, and the free tasks they can take, best suited first.

    `officers` says whom to ask about the tasks of each unit. `roles` lists all the member's roles,
    so that the page can show the guide to each role.
    """

    held: list[OwnTask]
    open: list[OfferedTask]
    roles: list[str]
    officers: Mapping[str, list[OwnContact]]


@dataclass(frozen=True, kw_only=True)
class TakeTaskRequest:
    task_id: UUID


def get_willingness(session: Session, member_id: UUID) -> OwnWillingness:
    consent = session.get(TaskConsent, member_id)
    if consent is None:
        return OwnWillingness(tasks=False, offices=False)
    return from_attributes(OwnWillingness, consent)


def list_tasks(session: Session, vault: Vault, tree: Tree, member: Member) -> OwnTasks:
    own_units = _units_of(tree, member)
    offered = _offered_tasks(session, tree, member, own_units)
    held = _held_tasks(session, tree, member)
    roles = select(HeldRole.role).filter_by(member_id=member.id, ended_on=None)
    units_with_tasks = {task.unit for task in offered} | {task.unit for task in held}
    units_to_ask = sorted(units_with_tasks.intersection(own_units))
    return OwnTasks(
        held=held,
        roles=sorted(set(session.scalars(roles))),
        open=offered,
        officers={unit: officers_to_ask(session, vault, tree, [unit]) for unit in units_to_ask},
    )


def _offered_tasks(
    session: Session, tree: Tree, member: Member, units: list[str]
) -> list[OfferedTask]:
    """Return the free tasks of `units`: first those that suit the member, then the nearest."""
    query = select_open_tasks(tree, ROOT).where(LocalTask.unit.in_(units))
    offered = [
        from_attributes(
            OfferedTask,
            task,
            unit_name=tree.check_known(task.unit).name,
            is_match=not set(task.interests).isdisjoint(member.interests),
        )
        for task in session.scalars(query)
    ]
    return sorted(
        offered, key=lambda task: (not task.is_match, units.index(task.unit), task.title, task.id)
    )


def _held_tasks(session: Session, tree: Tree, member: Member) -> list[OwnTask]:
    query = _held(member).outerjoin(LocalTask, LocalTask.id == HeldRole.task_id)
    with_descriptions = query.add_columns(LocalTask.description)
    rows = session.execute(with_descriptions.order_by(HeldRole.started_on, HeldRole.id))
    return [
        from_attributes(
            OwnTask, held_role, description=text, unit_name=tree.check_known(held_role.unit).name
        )
        for held_role, text in rows
    ]


def take_task(session: Session, tree: Tree, member: Member, task_id: UUID) -> None:
    """Give the member a volunteer task. Raises Conflict if another member holds it."""
    task = session.get(LocalTask, task_id)
    if task is None or task.withdrawn or task.unit not in _units_of(tree, member):
        raise NotFound("`task_id` is no task of your units. Choose one of your open tasks.")
    if session.scalar(_held(member).filter_by(task_id=task_id)) is None:
        count_own_action(session, "take_task", member.id)  # Refuses too many attempts.
        request = RoleRequest(
            member_id=member.id,
            unit=task.unit,
            role=LOCAL_TASK_ROLE,
            task_id=task_id,
            started_on=clock.today(),
        )
        start_role(session, tree, request)


def hand_back(session: Session, member: Member, role_id: UUID) -> None:
    """End a member's volunteer task. If taken today, void it so that statistics ignore it."""
    query = select(HeldRole).filter_by(id=role_id, member_id=member.id, role=LOCAL_TASK_ROLE)
    held_role = session.scalar(query.with_for_update())
    if held_role is None:
        raise NotFound("You hold no such task.")
    if held_role.ended_on is None and held_role.started_on == clock.today():
        void_role(session, held_role)
    elif held_role.ended_on is None:
        end_role(session, held_role, clock.today())


def _held(member: Member) -> Select[HeldRole]:
    return select(HeldRole).filter_by(member_id=member.id, role=LOCAL_TASK_ROLE, ended_on=None)


def _units_of(tree: Tree, member: Member) -> list[str]:
    """Return the units whose tasks the member can take, nearest first."""
    return list(tree.path(member.unit)) if member.confirmed_at else []
