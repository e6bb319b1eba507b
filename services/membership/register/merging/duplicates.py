"""Finds members who may be duplicates, and records the pairs that prove to be different people.

Two members form a pair if they have an equal detail, such as the same e-mail address, which their
blind indexes show. Pairs with merely similar names are stored as `LikelyMatch` when somebody joins
through the public form. A registrar merges a pair, or dismisses it as `DifferentMembers`.

A pair is listed only for the units that contain both records, and has no other effect. Otherwise
an officer could register an invented member to test who is a member of another unit.
"""

from collections.abc import Collection
from dataclasses import dataclass
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    Row,
    Select,
    Subquery,
    and_,
    exists,
    func,
    literal,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Session, aliased

from infra.database.paging import Page, page_of_rows
from infra.database.queries import rows_by_id, subtree_condition
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, QueryBool
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.member_details.identities import MAX_SHARING
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.merging.stored_pairs import (
    EXPELLED,
    DifferentMembers,
    LikelyMatch,
)

INDEX_OF_REASON = {
    "personal_number": "personal_number_index",
    "member_number": "member_number_index",
    "email": "email_index",
    "phone": "phone_index",
    "name_and_birth_date": "name_birth_index",
}

REASONS = (*INDEX_OF_REASON, "name_and_address", "name_and_branch")
"""The details that two possible duplicates can have in common."""


@dataclass(frozen=True, kw_only=True)
class PairsQuery(UnitPageQuery):
    """Query parameters for the list of possible duplicates."""

    expelled: QueryBool = False
    """List only the pairs of a current member and an expelled member."""
    first: UUID | None = None
    """List only the pairs whose first member has this id."""
    second: UUID | None = None
    """List only the pairs whose second member has this id."""


@dataclass(frozen=True, kw_only=True)
class PairResponse:
    """Two members who may be the same person, and what they have in common.

    `expelled` is the id of the expelled member, if the other one is a current member.

    `names` has the first and the second member's name, which is empty for an erased member. It
    requires the `X-Purpose` header.
    """

    first: UUID
    second: UUID
    reasons: list[Annotated[str, ChoiceField(*REASONS)]]
    expelled: UUID = UNSET
    names: list[str] = UNSET


@dataclass(frozen=True, kw_only=True)
class PairsResponse:
    """A page of pairs of possible duplicate members. Only the first page has the `total`."""

    items: list[PairResponse]
    next: str | None
    total: int | None


def list_duplicates(session: Session, tree: Tree, query: PairsQuery) -> Page[Row[Any]]:
    """Return pairs of members who may be duplicates, in a unit and its descendants.

    Former members are included, but members whose personal numbers differ are never a pair. The
    columns `first` and `second` hold the two member ids. Each row also has one column per item in
    REASONS, which is nonzero if the members share that detail. The column `remaining` counts the
    pairs on this page and all later ones.
    """
    statement = _select_pairs(tree, query).add_columns(func.count().over().label("remaining"))
    key = (statement.selected_columns.first, statement.selected_columns.second)
    return page_of_rows(session, statement, key, query, ascending=True)


def count_duplicates(session: Session, tree: Tree, query: PairsQuery) -> int:
    # The database is slow to plan the search for pairs. Most units have expelled nobody, so we
    # check that first, and skip the search for expelled members if there are none.
    expelled_condition = (Member.departure_reason == EXPELLED) & subtree_condition(
        Member.unit, tree, query.unit
    )
    if query.expelled and not session.scalar(select(exists().where(expelled_condition))):
        return 0
    pairs = _select_pairs(tree, query).subquery()
    return session.scalars(select(func.count()).select_from(pairs)).one()


def describe_pairs(
    session: Session, vault: Vault | None, rows: Collection[Row[Any]]
) -> list[PairResponse]:
    """Build a response for each row of `list_duplicates`.

    Pass the vault only if the caller has stated a purpose. Without it, personal data is left out.
    """
    member_ids = {member_id for row in rows for member_id in (row.first, row.second)}
    members = rows_by_id(session, Member, member_ids)
    pairs = []
    for row in rows:
        both = members[row.first], members[row.second]
        names = UNSET
        if vault:
            names = [vault.decrypt(member.personal).get("name", "") for member in both]
        pairs.append(
            PairResponse(
                first=row.first,
                second=row.second,
                reasons=[reason for reason in REASONS if getattr(row, reason)],
                expelled=_expelled_id(*both) or UNSET,
                names=names,
            )
        )
    return pairs


def _expelled_id(first: Member, second: Member) -> UUID | None:
    """Return the id of the pair's expelled member, if the other one is a current member."""
    for member, other in ((first, second), (second, first)):
        if member.departure_reason == EXPELLED and other.status == "member":
            return member.id
    return None


def _select_pairs(tree: Tree, query: PairsQuery) -> Select[Any]:
    """Select one row for each pair that has not been dismissed, as `list_duplicates` describes.

    For example, the matches (Eva, Bo, "email") and (Eva, Bo, "phone") become one row, in which the
    columns `email` and `phone` are 1, and the other reasons' columns are 0.
    """
    matches = _select_matches(tree, query)
    key = (matches.c.first, matches.c.second)
    reasons = [func.count().filter(matches.c.reason == reason).label(reason) for reason in REASONS]
    dismissed_condition = exists().where(
        DifferentMembers.first == matches.c.first, DifferentMembers.second == matches.c.second
    )
    return select(*key, *reasons).where(~dismissed_condition).group_by(*key)


def _select_matches(tree: Tree, query: PairsQuery) -> Subquery:
    """Select (first, second, reason) for each detail that two members have in common."""
    first = aliased(Member)
    second = aliased(Member)
    ids = select(first.id.label("first"), second.id.label("second"))
    similar_names = (
        ids.add_columns(LikelyMatch.reason.label("reason"))
        .join_from(LikelyMatch, first, first.id == LikelyMatch.first)
        .join(second, second.id == LikelyMatch.second)
    )
    sources: list[Select[Any]] = [similar_names]
    for reason, index_name in INDEX_OF_REASON.items():
        first_index = getattr(first, index_name)
        second_index = getattr(second, index_name)
        same_value_condition = and_(first_index == second_index, first.id < second.id)
        sources.append(
            ids.add_columns(literal(reason).label("reason"))
            .join_from(first, second, same_value_condition)
            .where(first_index.in_(_shared_values(tree, query, index_name)))
        )
    conditions = _conditions(tree, query, first, second)
    return union_all(*(source.where(*conditions) for source in sources)).subquery()


def _shared_values(tree: Tree, query: PairsQuery, name: str) -> Select[Any]:
    """Select the values of the blind index column `name` that a few members of the unit share.

    A value with more than MAX_SHARING members is probably something like an office's phone number.
    """
    index = getattr(Member, name)
    other = aliased(Member)
    values = select(index).where(
        index.is_not(None), subtree_condition(Member.unit, tree, query.unit)
    )
    # These two filters only save time, because they spare the grouping of the whole unit.
    other_values = select(getattr(other, name))
    if query.expelled:
        values = values.where(index.in_(other_values.where(other.departure_reason == EXPELLED)))
    if query.first:
        values = values.where(index.in_(other_values.where(other.id == query.first)))
    return values.group_by(index).having(func.count().between(2, MAX_SHARING))


def _conditions(
    tree: Tree, query: PairsQuery, first: type[Member], second: type[Member]
) -> list[ColumnElement[bool]]:
    """Return the SQL conditions under which two members who share a detail are listed."""
    first_number = first.personal_number_index
    second_number = second.personal_number_index
    # Two different personal numbers prove that the members are different people.
    conditions = [
        or_(first_number.is_(None), second_number.is_(None), first_number == second_number)
    ]
    for member, requested_id in ((first, query.first), (second, query.second)):
        conditions += [subtree_condition(member.unit, tree, query.unit), member.status != "merged"]
        if requested_id:
            conditions.append(member.id == requested_id)
    if query.expelled:
        conditions += [
            or_(first.departure_reason == EXPELLED, second.departure_reason == EXPELLED),
            or_(first.current_condition(), second.current_condition()),
        ]
    return conditions
