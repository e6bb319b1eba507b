from collections.abc import Collection
from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, Row, Select, and_, exists, func, literal, select, union_all
from sqlalchemy.orm import Session, aliased

from infra.database.paging import Page, page_of_rows
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from services.membership.duplicates.models import REASONS, DifferentMembers
from services.membership.members.identity_indexes import LIKELY_INDEXES, NUMBER_INDEXES
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault

INDEX_OF_REASON = dict(zip(REASONS, NUMBER_INDEXES + LIKELY_INDEXES, strict=True))

MAX_SHARING = 10
"""The most members who can share a value and still be listed as possible duplicates.

A more common value is probably something like an office phone number.
"""


def list_duplicates(session: Session, tree: Tree, query: UnitPageQuery) -> Page[Row[Any]]:
    """Return pairs of members who may be duplicates, in a unit and its descendants.

    Former members are included. The columns `first` and `second` hold the two member ids. Each row
    also has one column per item in REASONS, which is nonzero if the members share that detail.
    """
    statement = _open_pairs(tree, query.unit)
    key = (statement.selected_columns.first, statement.selected_columns.second)
    return page_of_rows(session, statement, key, query, ascending=True)


def count_duplicates(session: Session, tree: Tree, unit: str) -> int:
    return session.scalar(select(func.count()).select_from(_open_pairs(tree, unit).subquery())) or 0


def names_of(session: Session, vault: Vault, ids: Collection[UUID]) -> dict[UUID, str]:
    rows = session.execute(select(Member.id, Member.personal).where(Member.id.in_(ids)))
    return {row.id: vault.decrypt(row.personal).get("name", "") for row in rows}


def _open_pairs(tree: Tree, unit: str) -> Select[Any]:
    pairs = union_all(*(_pairs(reason, tree, unit) for reason in REASONS)).subquery()
    key = (pairs.c.first, pairs.c.second)
    reasons = [func.count().filter(pairs.c.reason == reason).label(reason) for reason in REASONS]
    are_different = exists().where(
        DifferentMembers.first == pairs.c.first, DifferentMembers.second == pairs.c.second
    )
    return select(*key, *reasons).where(~are_different).group_by(*key)


def _pairs(reason: str, tree: Tree, unit: str) -> Select[UUID, UUID, str]:
    """Select pairs of members who share one detail, such as a phone number.

    `reason` names the detail. Values are compared by their blind indexes.
    """
    first, second = aliased(Member), aliased(Member)
    name = INDEX_OF_REASON[reason]
    index = getattr(Member, name)
    shared = (
        select(index)
        .where(index.is_not(None), is_within(Member.unit, tree, unit))
        .group_by(index)
        .having(func.count().between(2, MAX_SHARING))
    )
    is_same: ColumnElement[bool] = getattr(first, name) == getattr(second, name)
    return (
        select(first.id.label("first"), second.id.label("second"), literal(reason).label("reason"))
        .join_from(first, second, and_(is_same, first.id < second.id))
        .where(getattr(first, name).in_(shared))
        .where(is_within(first.unit, tree, unit), is_within(second.unit, tree, unit))
        .where(first.is_visible(), second.is_visible())
        .where(first.status != "merged", second.status != "merged")
    )


def merged_ids_of(session: Session, member_id: UUID) -> list[UUID]:
    """Return the given member id, followed by the ids of the duplicates merged into it.

    Duplicates of those duplicates are included too.
    """
    known = select(Member.id).where(Member.id == member_id).cte("known", recursive=True)
    merged = select(Member.id).join(known, Member.merged_into == known.c.id)
    ids = session.scalars(select(known.union(merged).c.id)).all()
    return [member_id, *sorted(each for each in ids if each != member_id)]
