"""Follows merges of duplicates, also in a chain such as A into B, and then B into C."""

from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    Select,
    select,
)
from sqlalchemy.orm import Session, aliased, object_session

from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.schema import not_none
from services.membership.member_details.member import Member


def remaining_record(session: Session, member: Member, *, lock: bool = False) -> Member:
    """Return the record at the end of the member's merges, which may be the member's own."""
    while member.merged_into:
        member = session.get_one(
            Member, member.merged_into, with_for_update=lock or None, populate_existing=lock
        )
    return member


def check_remaining_record(caller: Caller, tree: Tree, member: Member) -> None:
    """Check access for a route that follows merges, and lock the record that remains.

    For a merged duplicate, that is the record it was merged into, which may be in another unit.
    """
    remaining = remaining_record(not_none(object_session(member)), member, lock=True)
    caller.require_access(tree, remaining.unit)


def select_merge_targets(duplicate_condition: ColumnElement[bool]) -> Select[UUID]:
    """Select the ids of all records that the matching members were merged into, in any step."""
    direct = select(Member.merged_into.label("id")).where(
        Member.merged_into.is_not(None), duplicate_condition
    )
    targets = direct.correlate(None).cte(recursive=True)
    target = aliased(Member)
    further = select(target.merged_into).join(targets, target.id == targets.c.id)
    return select(targets.union(further.where(target.merged_into.is_not(None))).c.id)


def merged_ids_of(session: Session, member_id: UUID) -> list[UUID]:
    """Return the member's id, and then the ids of all duplicates merged into it, recursively."""
    known = select(Member.id).where(Member.id == member_id).cte("known", recursive=True)
    merged = select(Member.id).join(known, Member.merged_into == known.c.id)
    ids = session.scalars(select(known.union(merged).c.id)).all()
    return [member_id, *sorted(merged_id for merged_id in ids if merged_id != member_id)]
