"""Checks that a member's `recruited_by` is the id of another member."""

from collections.abc import Collection, Container
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database.queries import among_condition, subtree_condition
from infra.domain.organisation.units import load_tree
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import NO_RECRUITER


def find_possible_recruiters(session: Session, ids: Collection[UUID]) -> set[UUID]:
    """Return those of `ids` that belong to a current or former member in the caller's units."""
    if not ids:
        return set()
    query = select(Member.id).where(
        among_condition(session, Member.id, ids), Member.status != "erased"
    )
    # Without this limit, the answer would tell whether another unit's member has been erased.
    if unit := caller_unit():
        query = query.where(subtree_condition(Member.unit, load_tree(session), unit))
    return set(session.scalars(query))


def check_recruiter(member_id: UUID, recruiter_id: UUID, possible: Container[UUID]) -> None:
    """Raise Invalid unless the recruiter is another member among `possible`."""
    if recruiter_id == member_id or recruiter_id not in possible:
        raise invalid("recruited_by", f"No other member in your units has this id. {NO_RECRUITER}")
