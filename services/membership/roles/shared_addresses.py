"""Finds members who share an e-mail address, such as a couple.

A new officer is not mailed an invitation to sign in at a shared address, because the other member
could use it.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session, aliased

from infra.domain.organisation.units import load_tree
from infra.programme.tree import ROOT, Tree
from infra.security import context
from services.membership.member_details.member import Member


def find_sharing(session: Session, member_ids: Collection[UUID], unit: str | None) -> set[UUID]:
    """Return the ids of the members who share an e-mail address with a current member in `unit`.

    Pass the caller's unit, or the result would reveal that an address belongs to a member
    elsewhere. None means the whole party.
    """
    other = aliased(Member)
    query = (
        select(Member.id, Member.unit, Member.identified_by, other.unit, other.identified_by)
        .join(other, (other.email_index == Member.email_index) & (other.id != Member.id))
        .where(Member.id.in_(member_ids), other.current_condition())
    )
    pairs = session.execute(query).all()
    if not pairs:
        return set()
    tree = load_tree(session)
    sharing = set()
    for member_id, own_unit, identified_by, other_unit, other_identified_by in pairs:
        is_visible = tree.within(other_unit, unit or ROOT)
        if is_visible and _is_credible(tree, other_identified_by, own_unit, identified_by):
            sharing.add(member_id)
    return sharing


def _is_credible(
    tree: Tree, other_identified_by: str | None, own_unit: str, own_identified_by: str | None
) -> bool:
    """Return whether the other record counts, given whose officer entered its e-mail address.

    A registrar in Lund could invent a member with the address of Malmö's new chair, in order to
    stop the chair's invitation. So the other record counts only if it was entered by a party-wide
    caller, by the unit that entered the member's own record, or by the member's unit or one above.
    """
    if other_identified_by is None or other_identified_by == own_identified_by:
        return True
    return tree.within(own_unit, other_identified_by)


def is_shared(session: Session, member_id: UUID) -> bool:
    """Return whether another member in the caller's units has this member's e-mail address."""
    return bool(find_sharing(session, [member_id], context.current().unit))
