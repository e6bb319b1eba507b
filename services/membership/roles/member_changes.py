"""Updates a member's roles after a merge, an undone departure or an erasure, and exports them.

A change inside `correcting_role` is published as a correction: the role is voided, and started
again with its new values. `record_roles` writes to the audit log.
"""

from collections.abc import Collection, Mapping
from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, delete, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Problem
from infra.domain.organisation.roles import OFFICER_ROLES
from infra.programme.tree import Tree, check_open_unit
from infra.validation.schema import from_attributes
from services.membership.member_details.audit_log import record_roles
from services.membership.member_details.vault import Vault
from services.membership.roles.corrections import correcting_role, flag_first_role
from services.membership.roles.held_roles import lock_open_roles
from services.membership.roles.holders import check_chair_remains, check_may_reopen
from services.membership.roles.models import HeldRole
from services.membership.roles.positions import check_role_is_free, is_same_office
from services.membership.roles.schemas import RoleResponse
from services.membership.roles.tasks import lock_task_of_unit

Refusals = dict[UUID, str]
"""Maps the id of a role or mentorship to the reason why it could not be reopened."""


def resume_roles(
    session: Session, tree: Tree, member_id: UUID, home: str, left_on: date
) -> Refusals:
    """Reopen the roles that ended when the member left the party on `left_on`.

    `home` is the code of the member's unit. Returns an error message, by id, for each role that
    could not be reopened, for example because somebody else has taken it over.
    """
    return _resume(session, tree, member_id, home, HeldRole.departure_or_merge_on == left_on)


def resume_roles_left_behind(
    session: Session, tree: Tree, member_id: UUID, home: str, days: Collection[date]
) -> Refusals:
    """Reopen the roles in `home` and above it that the member's transfers on these days ended.

    Whoever may move the member need not be allowed to appoint them, so each role is checked.
    """
    condition = HeldRole.transferred_on.in_(days) & HeldRole.unit.in_(tree.path(home))
    return _resume(session, tree, member_id, home, condition, checks_caller=True)


def _resume(
    session: Session,
    tree: Tree,
    member_id: UUID,
    home: str,
    condition: ColumnElement[bool],
    *,
    checks_caller: bool = False,
) -> Refusals:
    refusals = {}
    query = select(HeldRole).where(HeldRole.member_id == member_id, condition, ~HeldRole.voided)
    for held_role in session.scalars(query.order_by(HeldRole.id).with_for_update()).all():
        try:
            if checks_caller:
                check_may_reopen(session, held_role)
            _check_can_resume(session, tree, held_role, home)
        except Problem as problem:
            refusals[held_role.id] = problem.detail
        else:
            with correcting_role(session, held_role):
                held_role.ended_on = None
                held_role.departure_or_merge_on = None
                held_role.transferred_on = None
            record_roles(session, "role_resumed", held_role)
    return refusals


def _check_can_resume(session: Session, tree: Tree, held_role: HeldRole, home: str) -> None:
    if not tree.within(home, held_role.unit):
        raise Conflict("member_moved", "The member no longer belongs to the unit.")
    check_open_unit(tree, held_role.unit)
    if held_role.task_id is not None:
        lock_task_of_unit(session, held_role.task_id, held_role.unit)
    check_role_is_free(session, held_role)


def reassign_roles(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Move all of a duplicate's roles, also the ended ones, to the member who remains in a merge.

    Raises Conflict if both hold the same role.
    """
    moved_roles = lock_open_roles(session, from_id)
    own_roles = lock_open_roles(session, into_id)
    # A merge does not move passkeys. If the party's last chair were merged away, nobody could sign
    # in as chair, so that is refused like ending the role.
    check_chair_remains(session, moved_roles)
    if any(is_same_office(moved, own) for moved in moved_roles for own in own_roles):
        raise Conflict(
            "role_held_by_both",
            "Both members hold the same role. End or void one of the two first.",
        )
    # The audit log shows the move as an end for the duplicate, and then a start for the member.
    record_roles(session, "role_ended", *moved_roles)
    # Roles that grant permissions are published again, so that the access service learns who holds
    # them now. The rest are only updated, and subscribers learn of the merge from `member_merged`.
    for held_role in moved_roles:
        if held_role.role in OFFICER_ROLES:
            with correcting_role(session, held_role):
                held_role.member_id = into_id
    remaining_roles = update(HeldRole).where(HeldRole.member_id == from_id)
    session.execute(remaining_roles.values(member_id=into_id))
    record_roles(session, "role_started", *moved_roles)
    flag_first_role(session, into_id)


def export_roles(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(HeldRole).where(HeldRole.member_id == member_id)
    rows: list[Mapping[str, object]] = []
    for held_role in session.scalars(query.order_by(HeldRole.started_on, HeldRole.id)):
        row = dict(vars(from_attributes(RoleResponse, held_role)))
        del row["member_id"]
        rows.append(row | {"term_changes": held_role.term_changes})
    return rows


def erase_roles(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(HeldRole).where(HeldRole.member_id.in_(member_ids)))
