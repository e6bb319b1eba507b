"""Finds the officers who can transfer a member to a unit outside the caller's units.

If callers could make such transfers themselves, they could place invented members in any branch.
"""

from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.roles import LEADERS
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.fields import UnitCode
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.views import MemberView
from services.membership.roles.holders import HELD_CONDITION, has_roles
from services.membership.roles.models import HeldRole


@dataclass(frozen=True, kw_only=True)
class MoversQuery:
    to: UnitCode
    """The unit that the member moves to."""


@dataclass(frozen=True, kw_only=True)
class Mover:
    name: str | None
    email: str | None
    role: str
    unit: UnitCode


def list_movers(view: MemberView, tree: Tree, member: Member, to: str) -> list[Mover]:
    """Return the nearest officers who may transfer the member from their unit to the unit `to`.

    These are the registrars (who keep the member register) of a unit that contains both units, or
    its chairs if it has no registrar or the member is an officer.
    """
    tree.check_known(to, "to")
    registrars = () if has_roles(view.session, member) else PROGRAMME.roles_with("register")
    for unit in tree.path(member.unit):
        if tree.within(to, unit) and (roles := _holders(view.session, unit, registrars)):
            contacts = view.contacts(roles, allow_all_units)
            return [
                Mover(
                    name=contacts[member_id].name,
                    email=contacts[member_id].email,
                    role=role,
                    unit=unit,
                )
                for member_id, role in roles.items()
            ]
    return []


def _holders(session: Session, unit: str, registrars: tuple[str, ...]) -> dict[UUID, str]:
    held = select(HeldRole.member_id, HeldRole.role).where(HELD_CONDITION, HeldRole.unit == unit)
    rows = session.execute(held.order_by(HeldRole.started_on, HeldRole.id)).all()
    preferred = {
        member_id: role for member_id, role in rows if role in registrars and role not in LEADERS
    }
    return preferred or {member_id: role for member_id, role in rows if role in LEADERS}
