"""Finds members who may be duplicates, and records the pairs that prove to be different people."""

from collections.abc import Collection
from dataclasses import dataclass
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    Row,
    Select,
    and_,
    delete,
    exists,
    func,
    literal,
    select,
    union_all,
)
from sqlalchemy.orm import Mapped, Session, aliased, mapped_column

from infra.database import Base, insert_ignore
from infra.database.paging import Page, page_of_rows
from infra.database.queries import is_within
from infra.domain.tree import Tree
from infra.errors import invalid
from infra.validation.fields import Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.member_details.confirmation import LikelyMatch
from services.membership.member_details.identities import LIKELY_INDEXES, NUMBER_INDEXES
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import CheckReach
from services.membership.member_details.vault import Vault

REASONS = ("personal_number", "member_number", "email", "phone", "name_and_birth_date")
"""The details that two possible duplicates can have in common."""


INDEX_OF_REASON = dict(zip(REASONS, NUMBER_INDEXES + LIKELY_INDEXES, strict=True))

MAX_SHARING = 10
"""The most members who can share a value and still be listed as possible duplicates.

A more common value is probably something like an office phone number.
"""


class DifferentMembers(Base):
    """Two members who are known to be different people; `first` is the smaller id."""

    __tablename__ = "different_members"

    first: Mapped[UUID] = mapped_column(primary_key=True)
    second: Mapped[UUID] = mapped_column(primary_key=True)


@dataclass(frozen=True, kw_only=True)
class PairResponse:
    """Two members who may be the same person, and what they have in common.

    `names` has the first and the second member's name. It requires the `X-Purpose` header.
    """

    first: UUID
    second: UUID
    reasons: list[Annotated[str, Word(*REASONS)]]
    names: list[str] = UNSET


@dataclass(frozen=True, kw_only=True)
class PairsResponse:
    """A page of pairs of possible duplicate members. Only the first page has the `total`."""

    items: list[PairResponse]
    next: str | None
    total: int | None


@dataclass(frozen=True, kw_only=True)
class DifferentRequest:
    first: UUID
    second: UUID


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
    # Skip likely matches: they have their own list, whose readers the new member cannot see.
    are_matched = exists().where(LikelyMatch.member_id.in_(key), LikelyMatch.earlier_id.in_(key))
    return select(*key, *reasons).where(~are_different, ~are_matched).group_by(*key)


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


def dismiss_duplicate(session: Session, request: DifferentRequest, must_reach: CheckReach) -> None:
    """Record that two members are different people."""
    _check_pair(session, request, must_reach)
    mark_different(session, request.first, request.second)


def mark_different(session: Session, *ids: UUID) -> None:
    insert_ignore(
        session, DifferentMembers, [DifferentMembers(first=min(ids), second=max(ids))], "first"
    )


def void_dismissal(session: Session, request: DifferentRequest, must_reach: CheckReach) -> None:
    _check_pair(session, request, must_reach)
    first, second = sorted((request.first, request.second))
    session.execute(delete(DifferentMembers).filter_by(first=first, second=second))


def _check_pair(session: Session, request: DifferentRequest, must_reach: CheckReach) -> None:
    if request.first == request.second:
        raise invalid("second", "Use the id of another member than `first`.")
    for field, member_id in vars(request).items():
        member = session.get(Member, member_id)
        if member is None:
            raise invalid(field, "There is no such member.")
        must_reach(member.unit)
