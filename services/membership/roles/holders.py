"""Protects officers' roles, against theft, use after they have ended, and the last chair's removal.

Whoever can change a chair's e-mail address could get the chair's invitation to sign in. So every
use case that changes a member's identity, e-mail address, membership or unit calls
`check_may_change` first.
"""

from collections.abc import Collection
from datetime import date

from sqlalchemy import exists, or_, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden
from infra.database import AdvisoryLock, advisory_lock
from infra.database.queries import subtree_condition
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from infra.domain.organisation.units import load_tree
from infra.programme.tree import ROOT, Tree
from infra.programme.vocabulary import TASK_ROLES
from infra.security import context
from infra.security.caller import Person
from services.membership.member_details.member import Member
from services.membership.roles.models import HeldRole

APPOINT_SCOPE = "membership:appoint"

HELD_CONDITION = HeldRole.role.in_(OFFICER_ROLES) & HeldRole.ended_on.is_(None)
"""SQL condition on a role: it grants permissions, and has not ended."""

OFFICER_CONDITION = exists().where(HELD_CONDITION, HeldRole.member_id == Member.id)
"""SQL condition on a member: they are an officer."""

_OPEN_NON_TASK_CONDITION = HeldRole.ended_on.is_(None) & HeldRole.role.not_in(TASK_ROLES)
ROLE_HOLDER_CONDITION = Member.id.in_(select(HeldRole.member_id).where(_OPEN_NON_TASK_CONDITION))
"""SQL condition on a member: they are an officer, or hold an elected office.

Their memberships are not ended in bulk, because only the page of one person warns of what ends.
"""


def would_lose_office(session: Session, member: Member, kept_units: Collection[str] = ()) -> bool:
    """Return whether the member meets `ROLE_HOLDER_CONDITION` outside `kept_units`."""
    held_condition = exists().where(
        HeldRole.member_id == member.id, _OPEN_NON_TASK_CONDITION, HeldRole.unit.not_in(kept_units)
    )
    return bool(session.scalar(select(held_condition)))


def check_may_change(
    session: Session, member: Member, *, moves_roles: bool = False, left_on: date | None = None
) -> None:
    """Raise Forbidden if the member is an officer whose record the caller may not change.

    The caller must be allowed to appoint to all the member's roles. For example, Malmö's chair may
    change Malmö's treasurer, but not a member in Malmö who is the district's secretary. Officers
    may also change their own record. A human caller must have confirmed their identity recently.

    Pass `moves_roles` if the change can move or restore roles, as a merge does. Officers then get
    no exception for their own record, since nobody may appoint themselves.

    Roles that ended when a former member left count too, since undoing the departure restores
    them. To undo a departure of a member who has since rejoined, pass its day as `left_on`. The
    member's row must be locked.
    """
    current = context.current()
    is_background_job = current.unit is None
    if is_background_job:
        return
    role_units = _role_units(session, member, left_on)
    if not role_units:
        return
    person = current.person
    is_own_edit = not moves_roles and _may_edit_own_record(session, person, member, role_units)
    if not is_own_edit:
        _check_may_appoint(session, role_units)
    if person is not None:
        person.require_recent_auth()


def check_may_reopen(session: Session, held_role: HeldRole) -> None:
    """Raise Forbidden for an officer's role to which the caller could not appoint the member."""
    if held_role.role not in OFFICER_ROLES:
        return
    _check_may_appoint(session, [held_role.unit])
    if person := context.current().person:
        if person.member_id == held_role.member_id:
            raise Forbidden("Nobody may appoint themselves. Ask a chair.", code="member_holds_role")
        person.require_recent_auth()


def _check_may_appoint(session: Session, role_units: Collection[str]) -> None:
    current = context.current()
    may_appoint = APPOINT_SCOPE in current.scopes and _covers(session, current.unit, role_units)
    if not may_appoint:
        raise Forbidden(
            "The member holds a role, or did on leaving. Ask a chair who could appoint all "
            f"their roles, or use a token with the scope {APPOINT_SCOPE} that reaches them.",
            code="member_holds_role",
        )


def _may_edit_own_record(
    session: Session, person: Person | None, member: Member, role_units: Collection[str]
) -> bool:
    """Return whether the caller is this member, in a session that may use all of their roles.

    `person.reach` is the highest unit in which the session may act as an officer. It is None after
    signing in with a mailed code, so access to an officer's mailbox is not enough.
    """
    if person is None or person.member_id != member.id or member.status != "member":
        return False
    return _covers(session, person.reach, role_units)


def check_still_holder(session: Session, person: Person, unit: str) -> None:
    """Raise Forbidden if the person has lost a role since their access token was issued."""
    held = (
        select(HeldRole.role).filter_by(member_id=person.member_id, unit=unit).where(HELD_CONDITION)
    )
    if not set(person.roles) <= set(session.scalars(held)):
        raise Forbidden(
            "You no longer hold this role. Reload the page, or ask your chair.",
            code="access_ended",
        )


def check_chair_remains(session: Session, removed: Collection[HeldRole]) -> None:
    """Raise Conflict if an officer tries to remove the party's last chair. Operators are exempt."""
    ids = [
        held_role.id
        for held_role in removed
        if held_role.role in LEADERS and held_role.unit == ROOT and not held_role.ended_on
    ]
    is_by_officer = context.current().person is not None
    if ids and is_by_officer:
        # Otherwise two chairs who step down at once would each see the other remain.
        advisory_lock(session, AdvisoryLock.PARTY_CHAIRS)
        other_holder_condition = exists().where(
            HELD_CONDITION,
            HeldRole.role.in_(LEADERS),
            HeldRole.unit == ROOT,
            HeldRole.id.not_in(ids),
        )
        if not session.scalar(select(other_holder_condition)):
            raise Conflict(
                "last_chair", "This is the party's last chair. Appoint another chair first."
            )


def check_move_keeps_offices(session: Session, tree: Tree, unit: str, new_place: str) -> None:
    """Raise Conflict if an officer would move a unit's members away from their offices above it.

    `new_place` is the unit's new parent, or the unit that it is merged into. Operators are exempt.
    """
    left_units = tree.left_by_move(unit, new_place)
    stranded_condition = exists().where(
        _OPEN_NON_TASK_CONDITION,
        HeldRole.unit.in_(left_units),
        HeldRole.member_id == Member.id,
        subtree_condition(Member.unit, tree, unit),
    )
    if context.current().person and session.scalar(select(stranded_condition)):
        raise Conflict(
            "member_has_roles_in_unit",
            "Some of the unit's members hold roles in a unit above that they would leave. "
            "End those roles, or transfer those members, first.",
        )


def has_roles(session: Session, member: Member) -> bool:
    """Return whether the member is an officer, or was one on leaving."""
    return bool(_role_units(session, member, None))


def _role_units(session: Session, member: Member, left_on: date | None) -> set[str]:
    """Return the units in which the member is an officer, or was one until a departure."""
    departure_days = [day for day in (member.left_on, left_on) if day is not None]
    roles = select(HeldRole.unit).where(
        HeldRole.member_id == member.id,
        HeldRole.role.in_(OFFICER_ROLES),
        ~HeldRole.voided,
        or_(HeldRole.ended_on.is_(None), HeldRole.departure_or_merge_on.in_(departure_days)),
    )
    return set(session.scalars(roles))


def _covers(session: Session, top: str | None, units: Collection[str]) -> bool:
    """Return whether all the units lie within the unit `top`."""
    if top is None:
        return False
    if top == ROOT:
        return True
    tree = load_tree(session)
    return all(tree.within(unit, top) for unit in units)
