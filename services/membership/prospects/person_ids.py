"""Finds the ids under which other services know a prospect."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from services.membership.members.models import Member
from services.membership.prospects.models import Prospect


def prospect_ids_of(session: Session, member_ids: Collection[UUID]) -> list[UUID]:
    """Return the ids that these members had as prospects."""
    return [*session.scalars(select(Prospect.id).where(Prospect.member_id.in_(member_ids)))]


def without_members(session: Session, prospect_ids: Collection[UUID]) -> list[UUID]:
    """Leave out the ids that are also a member's.

    Callers choose ids, so they could give a prospect a member's id to read or erase that member.
    """
    members = session.scalars(select(Member.id).where(Member.id.in_(prospect_ids)))
    return sorted(set(prospect_ids) - set(members))


def ids_of_prospects_alone(session: Session, ids: Collection[UUID]) -> set[UUID]:
    """Return those of the ids that a prospect has, and no member."""
    if not ids:
        return set()
    is_member = select(Member.id).where(Member.id == Prospect.id).exists()
    return set(session.scalars(select(Prospect.id).where(Prospect.id.in_(ids), ~is_member)))
