"""Protects officers' member records, so that nobody can steal or remove a role by editing one.

Every use case that changes a member's identity, e-mail address, membership or unit calls
`check_may_change` first. Background jobs act for no user, and pass every check here.

No invitation to sign in is sent to a shared e-mail address, since another member could use it.
"""

from collections.abc import Collection
from datetime import date
from uuid import UUID

from sqlalchemy import exists, or_, select
from sqlalchemy.orm import Session, aliased

from infra.core.errors import Conflict, Forbidden
from infra.database import AdvisoryLock, advisory_lock
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from infra.domain.organisation.units import load_tree
from infra.programme.tree import ROOT
from infra.programme.vocabulary import TASK_ROLES
from infra.security import context
from infra.security.caller import Person
from services.membership.member_details.member import Member
from services.membership.roles.models import HeldRole

APPOINT_SCOPE = "membership:appoint"

HELD_CONDITION = HeldRole.role.in_(OFFICER_ROLES) & HeldRole.ended_on.is_(None)

OFFICER_CONDITION = exists().where(HELD_CONDITION, HeldRole.member_id == Member.id)
"""SQL condition: the member is an officer."""

_OPEN_ROLE_CONDITION = HeldRole.ended_on.is_(None) & HeldRole.role.not_in(TASK_ROLES)
ROLE_HOLDER_CONDITION = Member.id.in_(select(HeldRole.member_id).where(_OPEN_ROLE_CONDITION))
"""SQL condition: the member has a role other than a task. Ending lapses in bulk skips them."""


def check_may_change(
    session: Session, member: Member, *, moves_roles: bool = False, left_on: date | None = None
) -> None:
    """Raise Forbidden if the member is an officer whose record the caller may not change.

    The caller must be allowed to appoint to all the member's roles, including roles that ended when
    the member left. Officers may also change their own record, unless the change can move or
    restore roles (`moves_roles`, as in a merge), since nobody may appoint themselves. A human
    caller must have confirmed their identity recently. The member's row must be locked.
    """
    about = context.current()
    if about.unit is None or not (units := _role_units(session, member, left_on)):
        return
    person = about.person
    is_self = person is not None and person.member_id == member.id and member.status == "member"
    may_edit = person and is_self and not moves_roles and _covers(session, person.reach, units)
    if not may_edit and not (APPOINT_SCOPE in about.scopes and _covers(session, about.unit, units)):
        raise Forbidden(
            "The member holds a role, or did on leaving. Ask a chair who could appoint all their "
            f"roles, or use a token with the scope {APPOINT_SCOPE} that reaches them.",
            code="member_holds_role",
        )
    if person is not None:
        person.require_recent_auth()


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
    if ids and context.current().person is not None:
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


def has_roles(session: Session, member: Member) -> bool:
    """Return whether the member is an officer, or was one on leaving."""
    return bool(_role_units(session, member, None))


def _role_units(session: Session, member: Member, left_on: date | None) -> set[str]:
    days = [day for day in (member.left_on, left_on) if day is not None]
    roles = select(HeldRole.unit).where(
        HeldRole.member_id == member.id,
        HeldRole.role.in_(OFFICER_ROLES),
        ~HeldRole.voided,
        or_(HeldRole.ended_on.is_(None), HeldRole.ended_by_departure.in_(days)),
    )
    return set(session.scalars(roles))


def _covers(session: Session, top: str | None, units: Collection[str]) -> bool:
    if top is None or top == ROOT:
        return top == ROOT
    tree = load_tree(session)
    return all(tree.within(unit, top) for unit in units)


def find_sharing(session: Session, member_ids: Collection[UUID], unit: str | None) -> set[UUID]:
    """Return the ids of the members who share an e-mail address with a current member in `unit`.

    Pass the caller's unit, or the result would reveal that an address belongs to a member
    elsewhere. The other member is ignored if an unrelated unit registered them, because that unit
    could have invented them.
    """
    other = aliased(Member)
    query = (
        select(Member.id, Member.unit, Member.identified_by, other.unit, other.identified_by)
        .join(other, (other.email_index == Member.email_index) & (other.id != Member.id))
        .where(Member.id.in_(member_ids), other.current_condition())
    )
    if not (pairs := session.execute(query).all()):
        return set()
    tree = load_tree(session)
    return {
        member_id
        for member_id, home, entered_in, other_home, other_entered_in in pairs
        if tree.within(other_home, unit or ROOT)
        and (other_entered_in in (None, entered_in) or tree.within(home, other_entered_in))
    }


def is_shared(session: Session, member_id: UUID) -> bool:
    """Return whether another member in the caller's units has this member's e-mail address."""
    return bool(find_sharing(session, [member_id], context.current().unit))
