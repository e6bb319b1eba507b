"""Checks that a position is free, and recognises two records of the same office.

A *position* is something that only one member of a unit can hold at a time, such as being its
welcome officer. A role that fills a position stores the position's key in `single_role`.
"""

from sqlalchemy import exists, or_, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RoleRequest


def single_role_of(request: RoleRequest) -> str | None:
    """Return the key of the position that the role fills, or None if many can hold the role.

        a role that the programme marks as `single`    its own name, such as "welcome_officer"
        an elected office, such as "First  Auditor"    "off_board/first auditor"
        a task that a unit has defined                 "task/<the task's id>"

    Head office may have several holders even of a `single` role.
    """
    role = PROGRAMME.roles.get(request.role)
    if role and role.single and request.unit != ROOT:
        return request.role
    if request.role == "elected_office" and request.title is not None:
        title = " ".join(request.title.casefold().split())
        return f"{request.sphere}/{title}"
    if request.task_id is not None:
        return f"task/{request.task_id}"
    return None


def check_role_is_free(session: Session, held_role: HeldRole) -> None:
    """Raise Conflict if the member has the role already, or somebody else holds the position.

    Roles that ended by the day on which this one starts don't count.
    """
    overlap_condition = exists().where(
        HeldRole.id != held_role.id,
        HeldRole.unit == held_role.unit,
        ~HeldRole.voided,
        or_(HeldRole.ended_on.is_(None), HeldRole.ended_on > held_role.started_on),
    )
    own_overlap_condition = overlap_condition.where(
        HeldRole.member_id == held_role.member_id, HeldRole.role == held_role.role
    )
    if held_role.role in PROGRAMME.roles and session.scalar(select(own_overlap_condition)):
        raise Conflict(
            "role_already_held", "The member already holds this role in the unit at that time."
        )
    position = held_role.single_role
    if position is None:
        return
    # A holder who was appointed before the programme made the role `single` has no `single_role`.
    # Such a position's key is the role's name, so that holder is found by `role`.
    rival_condition = overlap_condition.where(
        (HeldRole.single_role == position) | (HeldRole.role == position)
    )
    if session.scalar(select(rival_condition)):
        raise Conflict(
            "role_taken", "Another member holds this role at that time. End that role first."
        )


def is_same_office(first: HeldRole, second: HeldRole) -> bool:
    """Return whether two records stand for the same one of the programme's roles in one unit.

    For example, a treasurer can be recorded with the role `treasurer`, which grants permissions, or
    as an elected office on the board with the title "Treasurer", which grants none.
    """
    role = programme_role_of(first)
    return role is not None and role == programme_role_of(second) and first.unit == second.unit


def programme_role_of(held_role: HeldRole) -> str | None:
    """Return the key of the programme's role that is held, or that a title on the board names."""
    if held_role.role in PROGRAMME.roles:
        return held_role.role
    if held_role.sphere == "party" and held_role.title:
        for key, role in PROGRAMME.roles.items():
            names = (*role.name.values(), *role.spellings)
            if held_role.title.casefold() in map(str.casefold, names):
                return key
    return None
