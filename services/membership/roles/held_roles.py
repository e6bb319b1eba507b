"""Starts, ends, lists and corrects members' roles: officer roles, offices and volunteer tasks.

Other services keep copies of the roles, from `role_started` and `role_ended`. To correct those
copies, `correcting_role` raises the role's `revision`, publishes `role_voided`, and then publishes
the start again with the new values. A subscriber ignores any event with an older revision.

Changes are also written to the audit log (`record_roles`), and make a job check the unit's
commitments again, because some of those require that a role is filled.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from datetime import date
from uuid import UUID

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Created, Updated
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import bool_filter, equality_filters, subtree_condition
from infra.domain.date_checks import check_not_before
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from infra.domain.organisation.units import Unit
from infra.events import outbox
from infra.events.changed_records import announce_changes
from infra.events.versions import may_be_outdated, next_version
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree, check_open_unit
from infra.programme.vocabulary import TASK_ROLES
from infra.security import context
from infra.validation.schema import from_attributes, not_none
from services.membership.commitment_queue import ONE_TIME_YEAR, queue_commitment_checks
from services.membership.member_details.audit_log import record_roles
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.member import Member
from services.membership.member_details.queries import lock_eligible_member
from services.membership.roles.events import (
    RoleChanged,
    RoleEnded,
    RoleStarted,
    RoleVoided,
)
from services.membership.roles.holders import check_chair_remains
from services.membership.roles.models import HeldRole
from services.membership.roles.positions import (
    check_role_is_free,
    is_same_office,
    programme_role_of,
    single_role_of,
)
from services.membership.roles.schemas import (
    RoleRequest,
    RoleResponse,
    RolesQuery,
    check_role_fields,
)
from services.membership.roles.shared_addresses import is_shared
from services.membership.roles.tasks import lock_task_of_unit

# From now on, every write that changes what the API shows of a role publishes `role_changed`.
announce_changes(HeldRole, lambda key: RoleChanged(role_id=key), RoleResponse)


def lock_open_roles(session: Session, member_id: UUID) -> Sequence[HeldRole]:
    """Lock and return the roles that the member currently holds."""
    query = select(HeldRole).where(HeldRole.member_id == member_id, HeldRole.ended_on.is_(None))
    return session.scalars(query.order_by(HeldRole.id).with_for_update()).all()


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
    )
    try:
        created = create_one(
            session,
            requested,
            check=lambda: _prepare_new_role(session, tree, request, requested),
            is_replay=lambda stored: matches_request(stored, _with_title_of_task(request, stored)),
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


def _prepare_new_role(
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
    # `first` marks the member's first role ever.
    held_role.first = first_role_day(session, member.id) is None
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


def _with_title_of_task(request: RoleRequest, stored: HeldRole) -> RoleRequest:
    """Fill in the request's default title, so that a replay can be recognised.

    The default is the task's title, but the task may have been renamed since the first request. The
    title is therefore copied from the stored role.
    """
    uses_title_of_task = request.task_id is not None and request.title is None
    return replace(request, title=stored.title) if uses_title_of_task else request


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
    # The role `treasurer` replaces the member's elected office with the title "Treasurer".
    replaced_offices = _lock_same_office(session, held_role)
    end_roles(session, replaced_offices, held_role.started_on)
    confirm_member(session, session.get_one(Member, held_role.member_id))
    _recheck_commitments(session, [held_role])


def end_role(session: Session, held_role: HeldRole, ended_on: date) -> Updated[HeldRole]:
    """End a role on the day that a caller has chosen, which must lie between its start and today.

    `has_changed` is False if the role had already ended on that day. The role must be locked.
    """
    check_chair_remains(session, [held_role])
    _republish_if_outdated(session, held_role)
    has_changed = held_role.end(ended_on)
    if has_changed:
        _publish_ends(session, [held_role])
    return Updated(held_role, has_changed=has_changed)


def end_roles(
    session: Session, held_roles: Sequence[HeldRole], on: date, *, who_unit: str | None = None
) -> None:
    """End open roles as a consequence of something else, such as a departure or an election.

    Unlike `end_role`, this refuses no date: a role that starts after `on` ends on its start date.
    `who_unit` is the unit in which the audit log says that the caller acted, if not their token's.
    """
    check_chair_remains(session, held_roles)
    for held_role in held_roles:
        _republish_if_outdated(session, held_role)
        held_role.ended_on = max(on, held_role.started_on)
    _publish_ends(session, held_roles, who_unit)


def _republish_if_outdated(session: Session, held_role: HeldRole) -> None:
    """Give an open role a new revision, if the database may have lost a correction of it.

    Suppose that a role is corrected to revision 1, and that the database is then restored from an
    older backup. The role's end would have revision 0, and subscribers would ignore it.
    """
    if held_role.ended_on is None and may_be_outdated(session, held_role.revision):
        _publish_void(session, held_role)
        _publish_again(session, held_role)


def _publish_ends(
    session: Session, held_roles: Sequence[HeldRole], who_unit: str | None = None
) -> None:
    outbox.append(session, *map(_end_event, held_roles))
    record_roles(session, "role_ended", *held_roles, who_unit=who_unit)
    _recheck_commitments(session, held_roles)


def _end_event(held_role: HeldRole) -> RoleEnded:
    ended_on = not_none(held_role.ended_on)
    return from_attributes(RoleEnded, held_role, role_id=held_role.id, ended_on=ended_on)


def _recheck_commitments(session: Session, held_roles: Sequence[HeldRole]) -> None:
    # Commitments are queued by unit and year. Those about roles are not yearly, and are queued
    # under the placeholder ONE_TIME_YEAR.
    queue_commitment_checks(session, {(held_role.unit, ONE_TIME_YEAR) for held_role in held_roles})


def end_roles_of_unit(session: Session, unit: str, on: date) -> None:
    """End all roles in a unit that closes. Except for tasks, this needs a recently used passkey."""
    query = select(HeldRole).where(HeldRole.unit == unit, HeldRole.ended_on.is_(None))
    held_roles = session.scalars(query.order_by(HeldRole.id).with_for_update()).all()
    person = context.current().person
    if person and any(held_role.role not in TASK_ROLES for held_role in held_roles):
        person.require_recent_auth()
    end_roles(session, held_roles, on)


def void_role(session: Session, held_role: HeldRole) -> Updated[HeldRole]:
    """Mark a member's role as entered by mistake.

    If it was flagged as the member's first role, the earliest remaining role gets the flag. The
    caller must have locked the role.
    """
    if held_role.voided:
        return Updated(held_role, has_changed=False)
    check_chair_remains(session, [held_role])
    with correcting_role(session, held_role):
        # Clear `single_role` and give the role zero length, so that lists and conflict checks
        # ignore it.
        held_role.voided = True
        held_role.first = False
        held_role.single_role = None
        held_role.ended_on = held_role.started_on
    record_roles(session, "role_voided", held_role)
    flag_first_role(session, held_role.member_id)
    return Updated(held_role, has_changed=True)


@contextmanager
def correcting_role(session: Session, held_role: HeldRole) -> Iterator[None]:
    """Publish the events for a correction made to a role in the `with` block.

    RoleVoided is published before the block. The start and end events are published again
    after the block, unless the role is now voided. The caller must hold the row lock on the role.
    """
    _publish_void(session, held_role)
    yield
    _publish_again(session, held_role)


def _publish_void(session: Session, held_role: HeldRole) -> None:
    held_role.revision = next_version(session, held_role.revision)
    outbox.append(session, from_attributes(RoleVoided, held_role, role_id=held_role.id))


def _publish_again(session: Session, held_role: HeldRole) -> None:
    session.flush()
    if not held_role.voided:
        started = from_attributes(RoleStarted, held_role, role_id=held_role.id, uninvited=None)
        outbox.append(session, started)
        if held_role.ended_on is not None:
            outbox.append(session, _end_event(held_role))
    _recheck_commitments(session, [held_role])


def flag_first_role(session: Session, member_id: UUID) -> None:
    """Make sure that exactly one of the member's roles is marked as their `first` role ever.

    After a merge, two roles can have the flag, and the earlier one keeps it. After a void, the flag
    can be missing, and the member's earliest role gets it.
    """
    query = select(HeldRole).where(HeldRole.member_id == member_id, ~HeldRole.voided)
    ordered = query.order_by(HeldRole.started_on, HeldRole.id)
    held_roles = session.scalars(ordered.with_for_update()).all()
    flagged = [held_role for held_role in held_roles if held_role.first]
    for later_role in flagged[1:]:
        with correcting_role(session, later_role):
            later_role.first = False
    if held_roles and not flagged:
        with correcting_role(session, held_roles[0]):
            held_roles[0].first = True
