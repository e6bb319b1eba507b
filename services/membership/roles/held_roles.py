"""Starts and lists members' roles: officer roles, elected offices and volunteer tasks.

A start is published as `role_started`, and written to the audit log (`record_roles`). It also makes
a job check the unit's commitments again, because some of those require that a role is filled.

`endings.py` ends roles, and `corrections.py` voids and corrects them.
"""

from collections.abc import Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created
from infra.database.idempotent_create import create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import bool_filter, equality_filters, subtree_condition
from infra.domain.date_checks import check_not_before
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from infra.domain.organisation.units import Unit
from infra.events import outbox
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree, check_open_unit
from infra.programme.vocabulary import TASK_ROLES
from infra.validation.schema import from_attributes, provided_fields
from services.membership.member_details.audit_log import record_roles
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.member import Member
from services.membership.member_details.queries import lock_eligible_member
from services.membership.roles.corrections import (
    flag_first_role,
    queue_role_commitments,
)
from services.membership.roles.endings import end_roles
from services.membership.roles.events import (
    RoleStarted,
)
from services.membership.roles.models import HeldRole
from services.membership.roles.positions import (
    check_role_is_free,
    is_same_office,
    programme_role_of,
    single_role_of,
)
from services.membership.roles.schemas import (
    RoleEvaluationRequest,
    RoleRequest,
    RolesQuery,
    check_role_fields,
)
from services.membership.roles.shared_addresses import is_shared
from services.membership.roles.tasks import lock_task_of_unit


def lock_open_roles(session: Session, member_id: UUID) -> Sequence[HeldRole]:
    """Lock and return the roles that the member currently holds."""
    query = select(HeldRole).where(HeldRole.member_id == member_id, HeldRole.ended_on.is_(None))
    return session.scalars(query.order_by(HeldRole.id).with_for_update()).all()


def check_no_roles_left_behind(session: Session, tree: Tree, member: Member) -> None:
    """Raise Conflict unless all the member's open roles are in their unit or above it."""
    held_roles = lock_open_roles(session, member.id)
    if not all(tree.within(member.unit, held_role.unit) for held_role in held_roles):
        raise Conflict(
            "member_has_roles_in_unit",
            "The member would have roles in another unit than their own. "
            "Ask a chair to end or void them first.",
        )


def first_role_day(session: Session, member_id: UUID) -> date | None:
    query = select(func.min(HeldRole.started_on))
    return session.scalar(query.where(HeldRole.member_id == member_id, ~HeldRole.voided))


def list_roles(session: Session, tree: Tree, query: RolesQuery) -> Page[HeldRole]:
    """Return the roles held in a unit and its descendants, latest start first."""
    statement = select_roles(tree, query)
    return page(session, statement, (HeldRole.started_on, HeldRole.id), query)


def select_roles(tree: Tree, query: RolesQuery) -> Select[HeldRole]:
    children = select(Unit.code).where(Unit.parent == query.unit)
    return select(HeldRole).where(
        subtree_condition(HeldRole.unit, tree, query.unit),
        ~HeldRole.voided,
        bool_filter(HeldRole.ended_on.is_(None), query.open),
        bool_filter(HeldRole.unit == query.unit, query.own),
        bool_filter(HeldRole.unit.in_(children), query.children),
        bool_filter(HeldRole.role.in_(OFFICER_ROLES), query.officers),
        bool_filter(HeldRole.role.in_(LEADERS), query.leaders),
        bool_filter(HeldRole.elected_condition(), query.elected),
        bool_filter(HeldRole.role.in_(TASK_ROLES), query.tasks),
        *equality_filters(HeldRole, query, "role", "member_id"),
    )


def start_role(
    session: Session,
    tree: Tree,
    request: RoleRequest,
    *,
    imported: bool = False,
    is_start_known: bool = True,
    veteran: bool = False,
) -> Created[HeldRole]:
    """Give a member a role, which also confirms their membership.

    The keyword arguments are for imports. An `imported` officer is not invited to sign in. Without
    `is_start_known`, `started_on` is the day of the import. A `veteran` may have held the role for
    over six months, so nobody knows whether they were trained for it.
    """
    is_elected = request.role in PROGRAMME.roles and PROGRAMME.roles[request.role].elected
    requested = HeldRole(
        **vars(request),
        single_role=single_role_of(request),
        # These two flags are stored as True or None, because events leave out a field that is None.
        elected=is_elected or None,
        veteran=veteran or None,
        is_start_known=is_start_known,
        is_expiry_published=False,
        voided=False,
        digest=digest(request),
    )
    # Without a title, a task's role gets the task's, which may have been renamed since.
    filled_in = ["title"] if request.task_id else []
    try:
        created = create_one(
            session,
            requested,
            check=lambda: _check_and_fill_in(session, tree, request, requested),
            is_replay=lambda stored: stored.is_replay(request, if_sent=filled_in),
        )
    except Conflict as conflict:
        # Some roles can have only one holder, which a unique index on `single_role` enforces. If a
        # concurrent request has just filled the role, `create_one` sees its insert fail, and blames
        # the id. Checking again raises the right error.
        if conflict.code == "id_in_use":
            check_role_is_free(session, requested)
        raise
    if created.is_new:
        _publish_start(session, created.value, imported=imported)
        _apply_start(session, created.value)
    return created


def evaluate_role(held_role: HeldRole, request: RoleEvaluationRequest) -> None:
    """Set the parts of a role's evaluation that the request has. The role must be locked."""
    changes = provided_fields(request)
    if held_role.grade is None and "grade" not in changes:
        raise invalid("grade", "The role has no grade yet. Send one.")
    for name, value in changes.items():
        setattr(held_role, name, value)


def _check_and_fill_in(
    session: Session, tree: Tree, request: RoleRequest, held_role: HeldRole
) -> None:
    """Validate a new role, and fill in `first`, `days_since_joined` and the default title."""
    check_role_fields(request)
    check_open_unit(tree, request.unit)
    member = lock_eligible_member(
        session, tree, request.member_id, request.unit, "member_id", request.started_on
    )
    check_not_before("mandate_until", request.mandate_until, request.started_on, "the role starts")
    if request.task_id is not None:
        task = lock_task_of_unit(session, request.task_id, request.unit)
        held_role.title = request.title or task.title
    check_role_is_free(session, held_role)
    # The treasurer cannot also get an elected office with the title "Treasurer".
    if request.role == "elected_office" and _lock_same_office(session, held_role):
        raise Conflict("role_already_held", "The member already holds the role with this name.")
    # `first` marks the member's earliest role, which may be entered after a later one.
    held_role.first = request.started_on < (first_role_day(session, member.id) or date.max)
    held_role.days_since_joined = member.days_since_joined(request.started_on)


def _lock_same_office(session: Session, held_role: HeldRole) -> list[HeldRole]:
    """Lock and return the member's other records of the same office in the unit.

    An office can be recorded in two ways: as the programme's role `treasurer`, which grants
    permissions, or as an elected office with the title "Treasurer", which grants none.
    """
    if programme_role_of(held_role) is None:
        # A task, or an office that is none of the programme's roles, has no second kind of record.
        return []
    open_roles = lock_open_roles(session, held_role.member_id)
    others = [other for other in open_roles if other.id != held_role.id]
    return [other for other in others if is_same_office(held_role, other)]


def _publish_start(session: Session, held_role: HeldRole, *, imported: bool) -> None:
    """Publish the start. An officer is then mailed an invitation to sign in, unless `uninvited`."""
    is_officer = held_role.role in OFFICER_ROLES
    # If two members share an e-mail address, the wrong one could use the invitation.
    uninvited = imported or (is_officer and is_shared(session, held_role.member_id))
    event = from_attributes(
        RoleStarted, held_role, role_id=held_role.id, uninvited=uninvited or None
    )
    outbox.append(session, event)
    record_roles(session, "role_started", held_role)


def _apply_start(session: Session, held_role: HeldRole) -> None:
    """Make the other changes that follow from a new role."""
    if held_role.first:
        flag_first_role(session, held_role.member_id)
    # The role `treasurer` replaces the member's elected office with the title "Treasurer".
    replaced_offices = _lock_same_office(session, held_role)
    end_roles(session, replaced_offices, held_role.started_on)
    confirm_member(session, session.get_one(Member, held_role.member_id), str(held_role.id))
    queue_role_commitments(session, [held_role])
