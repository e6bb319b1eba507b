"""Starts, ends, lists and corrects members' roles: officer roles, offices and volunteer tasks."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import Select, delete, exists, func, or_, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, Problem
from infra.core.ids import new_id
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
from infra.programme.tree import ROOT, Tree, check_open_unit
from infra.programme.vocabulary import TASK_ROLES
from infra.security import context
from infra.validation.fields import ChoiceField, NewId, QueryBool, StrictInt, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, from_attributes, not_none
from infra.validation.text_fields import Label
from services.membership.commitment_queue import ONE_TIME_YEAR, queue_commitment_checks
from services.membership.member_details.audit_log import record_roles
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.contact_flags import WithMailOptOut
from services.membership.member_details.member import Member
from services.membership.member_details.queries import lock_eligible_member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import ContactResponse
from services.membership.roles.events import (
    ROLES,
    SPHERES,
    Role,
    RoleChanged,
    RoleEnded,
    RoleStarted,
    RoleVoided,
)
from services.membership.roles.holders import check_chair_remains, is_shared
from services.membership.roles.models import HeldRole
from services.membership.roles.tasks import lock_task_of_unit

FIELDS_OF_ROLES = {
    "title": ("elected_office", "local"),
    "sphere": ("elected_office",),
    "mandate_until": ("elected_office", *PROGRAMME.roles),
    "task_id": ("local",),
}
"""Fields that only some roles have."""


REQUIRED_FIELDS = ("title", "sphere")
"""Fields that are mandatory for the roles to which they apply (see FIELDS_OF_ROLES)."""


Refusals = dict[UUID, str]
"""Maps the id of a role or mentorship to the reason why it could not be reopened."""


@dataclass(frozen=True, kw_only=True)
class RoleRequest:
    """A request to give a member a role. With a `task_id`, `title` defaults to the task's title."""

    id: NewId = field(default_factory=new_id)
    member_id: UUID
    unit: UnitCode
    role: Annotated[str, ChoiceField(*ROLES)]
    """An officer's role such as `chair`, or `elected_office`, or a kind of volunteer task."""
    title: Annotated[str | None, Label()] = None
    """The name of an elected office or a local task."""
    sphere: Annotated[str | None, ChoiceField(*SPHERES)] = None
    """The kind of elected office: on the unit's board (`party`), `off_board`, or `public`."""
    area: Annotated[str | None, Label()] = None
    """The area that the role concerns."""
    question: Annotated[str | None, Label()] = None
    """The political issue that the role concerns."""
    task_id: UUID | None = None
    started_on: date
    """The role's first day."""
    mandate_until: date | None = None
    """The last day of the term. The role does not end by itself. A volunteer task has no term."""


@dataclass(frozen=True, kw_only=True)
class RoleResponse(RoleRequest):
    """A role that a member holds in a unit: as an officer, elected, or as a volunteer."""

    role: Role
    """The kind of role, such as `chair`. It may since have been removed from the programme."""
    is_start_known: bool
    """False if the real start is unknown, and `started_on` is the day the role was imported."""
    ended_on: date | None
    """The day on which the role ended, or null while it lasts."""
    grade: int | None
    """An evaluation of the role, from 1 to 5."""
    experience: str | None
    """An evaluation of the role, in words."""
    voided: bool
    """Whether the role was entered by mistake. Lists omit voided roles."""


announce_changes(HeldRole, lambda key: RoleChanged(role_id=key), RoleResponse)


@dataclass(frozen=True, kw_only=True)
class ListedRole(WithMailOptOut, RoleResponse):
    contact: ContactResponse = UNSET
    """Contact details, if `X-Purpose` is sent. Without `membership:contacts`, only the name."""
    shares_address: bool = UNSET
    """Whether another member has the holder's e-mail address.

    It needs the `X-Purpose` header and the scope `membership:appoint`.
    """


@dataclass(frozen=True, kw_only=True)
class EndRequest:
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class RoleEvaluationRequest:
    """An evaluation of a role. Write about the role, not about the person."""

    grade: Annotated[int, StrictInt(1, 5)]
    experience: Annotated[str | None, Label(max_length=1000)] = None


@dataclass(frozen=True, kw_only=True)
class RolesQuery(UnitPageQuery):
    own: QueryBool | None = None
    """Whether the role is in the unit itself, and not in a descendant."""
    children: QueryBool | None = None
    """Whether the role is in a direct child of the requested unit."""
    officers: QueryBool | None = None
    """Whether the role is an officer's role, which grants permissions."""
    leaders: QueryBool | None = None
    """Whether the role allows its holder to appoint officers."""
    elected: QueryBool | None = None
    """Whether the holder counts as elected today, which needs a term that has not expired."""
    tasks: QueryBool | None = None
    """Whether the role is a volunteer task."""
    role: Annotated[str | None, ChoiceField(*ROLES)] = None
    """Only the holders of this role."""
    member_id: UUID | None = None
    """Only this member's roles."""
    open: QueryBool | None = None
    """Whether the role has not ended."""


def check_role(request: RoleRequest) -> None:
    """Raise Invalid if a field is missing or not allowed for the role."""
    errors = {}
    for name, roles in FIELDS_OF_ROLES.items():
        is_sent = getattr(request, name) is not None
        is_allowed = request.role in roles
        is_required = is_allowed and name in REQUIRED_FIELDS and request.task_id is None
        if is_sent and not is_allowed:
            errors[name] = ["This role does not have the field. Leave it out."]
        elif is_required and not is_sent:
            errors[name] = ["This role requires the field."]
    if errors:
        raise Invalid("Some fields do not fit the role.", errors)


def single_role_of(request: RoleRequest) -> str | None:
    """Return a key for a position that only one member can hold, or None for other roles.

    An elected office is identified by its title, ignoring case and spacing.
    """
    role = PROGRAMME.roles.get(request.role)
    if role and role.single and request.unit != ROOT:
        return request.role
    if request.role == "elected_office" and request.title is not None:
        return f"{request.sphere}/{' '.join(request.title.casefold().split())}"
    return None if request.task_id is None else f"task/{request.task_id}"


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
    """Give a member a role, which also confirms their membership."""
    is_elected = request.role in PROGRAMME.roles and PROGRAMME.roles[request.role].elected
    requested = HeldRole(
        **vars(request),
        single_role=single_role_of(request),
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
            check=lambda: _check_and_complete(session, tree, request, requested),
            is_replay=lambda stored: matches_request(stored, _with_title_of_task(request, stored)),
        )
    except Conflict as conflict:
        # A concurrent transaction may have given the position to another member. If so, raise that
        # more specific error.
        if conflict.code == "id_in_use":
            check_role_is_free(session, requested)
        raise
    if created.is_new:
        held_role = created.value
        uninvited = imported or (
            request.role in OFFICER_ROLES and is_shared(session, request.member_id)
        )
        event = from_attributes(
            RoleStarted, held_role, role_id=held_role.id, uninvited=uninvited or None
        )
        outbox.append(session, event)
        record_roles(session, "role_started", held_role)
        # The role takes the place of a title such as "Treasurer", which gave no access.
        end_roles(session, _lock_same_office(session, held_role), held_role.started_on)
        confirm_member(session, session.get_one(Member, held_role.member_id))
        queue_commitment_checks(session, [(held_role.unit, ONE_TIME_YEAR)])
    return created


def end_role(session: Session, held_role: HeldRole, ended_on: date) -> Updated[HeldRole]:
    """End a member's role.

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
    """End open roles on the given day.

    A role that starts after that day is ended on its start date.
    """
    check_chair_remains(session, held_roles)
    for held_role in held_roles:
        _republish_if_outdated(session, held_role)
        held_role.ended_on = max(on, held_role.started_on)
    _publish_ends(session, held_roles, who_unit)


def _republish_if_outdated(session: Session, held_role: HeldRole) -> None:
    """Publish an open role with a new revision, if the database may have lost a correction of it.

    Subscribers that received that correction would otherwise ignore the role's end.
    """
    if held_role.ended_on is None and may_be_outdated(session, held_role.revision):
        with correcting_role(session, held_role):
            pass


def _publish_ends(
    session: Session, held_roles: Sequence[HeldRole], who_unit: str | None = None
) -> None:
    outbox.append(session, *map(_ended, held_roles))
    record_roles(session, "role_ended", *held_roles, who_unit=who_unit)
    queue_commitment_checks(session, {(held_role.unit, ONE_TIME_YEAR) for held_role in held_roles})


def end_roles_of_unit(session: Session, unit: str, on: date) -> None:
    query = select(HeldRole).where(HeldRole.unit == unit, HeldRole.ended_on.is_(None))
    held_roles = session.scalars(query.order_by(HeldRole.id).with_for_update()).all()
    person = context.current().person
    if person and any(held_role.role not in TASK_ROLES for held_role in held_roles):
        person.require_recent_auth()
    end_roles(session, held_roles, on)


def export_roles(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(HeldRole).where(HeldRole.member_id == member_id)
    rows: list[Mapping[str, object]] = []
    for held_role in session.scalars(query.order_by(HeldRole.started_on, HeldRole.id)):
        row = dict(vars(from_attributes(RoleResponse, held_role)))
        del row["member_id"]
        rows.append(row | {"term_changes": held_role.term_changes})
    return rows


def erase_roles(session: Session, member_id: UUID) -> None:
    session.execute(delete(HeldRole).where(HeldRole.member_id == member_id))


def _check_and_complete(
    session: Session, tree: Tree, request: RoleRequest, held_role: HeldRole
) -> None:
    """Validate a new role, and fill in `first`, `days_since_joined` and the default title."""
    check_role(request)
    check_open_unit(tree, request.unit)
    member = lock_eligible_member(
        session, tree, request.member_id, request.unit, "member_id", request.started_on
    )
    check_not_before("mandate_until", request.mandate_until, request.started_on, "the role starts")
    if request.task_id is not None:
        task = lock_task_of_unit(session, request.task_id, request.unit)
        held_role.title = request.title or task.title
    check_role_is_free(session, held_role)
    if request.role == "elected_office" and _lock_same_office(session, held_role):
        raise Conflict("role_already_held", "The member already holds the role with this name.")
    held_role.first = first_role_day(session, member.id) is None
    held_role.days_since_joined = member.days_since_joined(request.started_on)


def _lock_same_office(session: Session, held_role: HeldRole) -> list[HeldRole]:
    """Return the member's other records of the same office in the unit, as a role or a title."""
    if (role := _programme_role(held_role)) is None:
        return []
    others = lock_open_roles(session, held_role.member_id)
    return [
        other_role
        for other_role in others
        if other_role.id != held_role.id
        and (other_role.unit, _programme_role(other_role)) == (held_role.unit, role)
    ]


def _programme_role(held_role: HeldRole) -> str | None:
    """Return the key of the programme's role that is held, or that a title on the board names."""
    if held_role.role in PROGRAMME.roles:
        return held_role.role
    if held_role.sphere == "party" and held_role.title:
        for key, role in PROGRAMME.roles.items():
            names = (*role.name.values(), *role.spellings)
            if held_role.title.casefold() in map(str.casefold, names):
                return key
    return None


def _with_title_of_task(request: RoleRequest, stored: HeldRole) -> RoleRequest:
    """Fill in the request's default title, so that a replay can be recognised.

    The default is the task's title, but the task may have been renamed since the first request. The
    title is therefore copied from the stored role.
    """
    has_title = request.title is not None or request.task_id is None
    return request if has_title else replace(request, title=stored.title)


def check_role_is_free(session: Session, held_role: HeldRole) -> None:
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
    # Compare the role too, since it may have become `single` after its holder was appointed.
    position = held_role.single_role
    rival_condition = overlap_condition.where(
        (HeldRole.single_role == position) | (HeldRole.role == position)
    )
    if position is not None and session.scalar(select(rival_condition)):
        raise Conflict(
            "role_taken", "Another member holds this role at that time. End that role first."
        )


def _ended(held_role: HeldRole) -> RoleEnded:
    ended_on = not_none(held_role.ended_on)
    return from_attributes(RoleEnded, held_role, role_id=held_role.id, ended_on=ended_on)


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


def resume_roles(
    session: Session, tree: Tree, member_id: UUID, home: str, left_on: date
) -> Refusals:
    """Reopen the roles that ended when the member left the party on `left_on`.

    `home` is the code of the member's unit. Returns an error message, by id, for each role that
    could not be reopened.
    """
    refusals = {}
    query = select(HeldRole).where(
        HeldRole.member_id == member_id,
        HeldRole.ended_by_departure == left_on,
        ~HeldRole.voided,
    )
    for held_role in session.scalars(query.order_by(HeldRole.id).with_for_update()).all():
        try:
            if not tree.within(home, held_role.unit):
                raise Conflict("member_moved", "The member no longer belongs to the unit.")
            check_open_unit(tree, held_role.unit)
            if held_role.task_id is not None:
                lock_task_of_unit(session, held_role.task_id, held_role.unit)
            check_role_is_free(session, held_role)
        except Problem as problem:
            refusals[held_role.id] = problem.detail
        else:
            with correcting_role(session, held_role):
                held_role.ended_on = None
                held_role.ended_by_departure = None
            record_roles(session, "role_resumed", held_role)
    return refusals


def reassign_roles(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Move a member's roles to another in a merge. Raises Conflict if both hold the same one."""
    moved, own = (lock_open_roles(session, member_id) for member_id in (from_id, into_id))
    # A merge does not move passkeys, so a chair whose record is the duplicate cannot sign in.
    check_chair_remains(session, moved)
    own_roles = {
        (own_role.unit, _programme_role(own_role)) for own_role in own if _programme_role(own_role)
    }
    if any((moved_role.unit, _programme_role(moved_role)) in own_roles for moved_role in moved):
        raise Conflict(
            "role_held_by_both",
            "Both members hold the same role. End or void one of the two first.",
        )
    record_roles(session, "role_ended", *moved)
    for held_role in (moved_role for moved_role in moved if moved_role.role in OFFICER_ROLES):
        # The new revision tells the access service who the holder is, whatever the event order.
        with correcting_role(session, held_role):
            held_role.member_id = into_id
    held_roles = update(HeldRole).where(HeldRole.member_id == from_id)
    session.execute(held_roles.values(member_id=into_id))
    record_roles(session, "role_started", *moved)
    flag_first_role(session, into_id)


@contextmanager
def correcting_role(session: Session, held_role: HeldRole) -> Iterator[None]:
    """Publish the events for a correction made to a role in the `with` block.

    RoleVoided is published before the block. The start and end events are published again
    after the block, unless the role is now voided. The caller must hold the row lock on the role.
    """
    held_role.revision = next_version(session, held_role.revision)
    outbox.append(session, from_attributes(RoleVoided, held_role, role_id=held_role.id))
    yield
    session.flush()
    if not held_role.voided:
        started = from_attributes(RoleStarted, held_role, role_id=held_role.id, uninvited=None)
        outbox.append(session, started)
        if held_role.ended_on is not None:
            outbox.append(session, _ended(held_role))
    queue_commitment_checks(session, [(held_role.unit, ONE_TIME_YEAR)])


def flag_first_role(session: Session, member_id: UUID) -> None:
    """Give one of the member's roles the `first` flag: the earliest, if none or several have it."""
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
