"""Finds and lists members. Filtering by trade union requires decrypting each member's data."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated, TypeVar
from uuid import UUID

from sqlalchemy import ColumnElement, Select, String, cast, select, true
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, invalid
from infra.database.paging import Page, page
from infra.database.queries import bool_filter, equality_filters, subtree_condition
from infra.domain.date_checks import check_not_before, check_not_future
from infra.programme.tree import Tree
from infra.security import context
from infra.validation.fields import ChoiceField, QueryBool
from infra.validation.query_strings import Paging, UnitPageQuery
from services.membership.member_details.member import (
    STATUSES,
    Member,
)
from services.membership.member_details.permissions import CONTACTS_SCOPE, PERSONAL_SCOPE
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.member_details.vocabulary import WordsQuery, word_condition

MAX_ROWS_PER_READ = 500
MAX_ROWS_PER_PAGE = 2500
"""After this many rows without a match, the union filter returns an empty page with a cursor."""

Item = TypeVar("Item")


@dataclass(frozen=True, kw_only=True)
class UnionQuery(Paging):
    union: str | None = None
    """Only people in this trade union. State a reason in the `X-Purpose` header.

    With this filter, a page may be short or empty, so read on until `next` is null.
    """
    union_official: QueryBool | None = None
    """Whether the person holds an office in their trade union. Needs the `X-Purpose` header."""

    @property
    def filters_by_union(self) -> bool:
        return self.union is not None or self.union_official is not None

    @property
    def scope(self) -> str:
        """The scope needed to see personal details in this query's results.

        Filtering by trade union reveals union membership, so it needs more than the contacts scope.
        """
        return PERSONAL_SCOPE if self.filters_by_union else CONTACTS_SCOPE


Query = TypeVar("Query", bound=UnionQuery)


def list_in_union(
    vault: Vault | None,
    query: Query,
    read: Callable[[Query], Page[Item]],
    encrypted: Callable[[Item], bytes | None],
) -> Page[Item]:
    """Return one page of items, filtered by the trade union in the query.

    The `read` callback fetches an unfiltered page. The `encrypted` callback returns an item's
    encrypted personal data. Pages are fetched until an item matches, none are left, or
    MAX_ROWS_PER_PAGE have been tried.

    Filtering raises Invalid if `vault` is None, which means that the `X-Purpose` header is missing.
    """
    if not query.filters_by_union:
        return read(query)
    if vault is None:
        field = "union_official" if query.union is None else "union"
        raise invalid(field, "Unions are personal data. Send your reason in the header X-Purpose.")
    max_hits = query.limit
    scan = query
    rows_tried = 0
    while True:
        scanned = read(scan)
        personal = (vault.decrypt(encrypted(item) or b"") for item in scanned.items)
        hits = [index for index, data in enumerate(personal) if _is_in_union(data, query)]
        rows_tried += len(scanned.items)
        if not hits and scanned.next is not None and rows_tried < MAX_ROWS_PER_PAGE:
            # Go on with twice as many rows. Scanning a large register in small pages takes minutes.
            scan = replace(scan, cursor=scanned.next, limit=min(2 * scan.limit, MAX_ROWS_PER_READ))
        elif len(hits) > max_hits:
            # Such a larger page has more hits than the caller asked for. Read it again, only as far
            # as the last hit that fits, so that the cursor points just after that hit.
            scan = replace(scan, limit=hits[max_hits - 1] + 1)
        else:
            return Page([scanned.items[index] for index in hits], scanned.next)


def _is_in_union(personal: PersonalData, query: UnionQuery) -> bool:
    union = personal.get("union")
    return (
        union is not None
        and (query.union is None or union["organisation"].casefold() == query.union.casefold())
        and query.union_official in (None, union["official"])
    )


@dataclass(frozen=True, kw_only=True)
class MembersQuery(UnitPageQuery, WordsQuery, UnionQuery):
    status: Annotated[str | None, ChoiceField(*STATUSES)] = None
    """Only members with this status. A connection never gets erased or merged ones."""


def get_own_member(session: Session, *, lock: bool = False) -> Member:
    """Return the signed-in member. Raises Forbidden for systems and for former members."""
    person = context.current().person
    if person is None:
        raise Forbidden("The token is not a person's. Sign in as a member.")
    member = session.get(Member, person.member_id, with_for_update=lock or None)
    if member is None or member.status != "member":
        raise Forbidden(
            "You are no longer a member. Contact your branch to join again.",
            code="membership_ended",
        )
    return member


def lock_eligible_member(
    session: Session, tree: Tree, member_id: UUID, unit: str, field: str, started_on: date
) -> Member:
    """Lock and return a member who is about to start a role in the unit.

    Raises Invalid unless the id belongs to a current member of the unit or its descendants. The
    message does not reveal whether the member exists.

    Also raises Invalid unless `started_on` is between the member's join date and today.
    """
    member = session.get(Member, member_id, with_for_update=True)
    if member is None or member.status != "member" or not tree.within(member.unit, unit):
        raise invalid(field, "There is no such member in the unit.")
    member.check_no_code_name()
    check_not_future("started_on", started_on)
    check_not_before("started_on", started_on, member.joined_on, "the member joined")
    return member


def shown_to_caller_condition() -> ColumnElement[bool]:
    """SQL condition that keeps erased, merged and code-named records out of connections' lists."""
    ordinary_condition = Member.status.not_in(("erased", "merged")) & ~Member.has_code_name
    return ordinary_condition if context.current().is_connection else true()


def list_members(session: Session, tree: Tree, query: MembersQuery) -> Page[Member]:
    """Return the members of a unit and its descendants, ordered by id."""
    statement: Select[Member] = select(Member).where(
        subtree_condition(Member.unit, tree, query.unit),
        *equality_filters(Member, query, "status"),
        *member_word_conditions(session, query),
        shown_to_caller_condition(),
    )
    return page(session, statement, (Member.id,), query)


def member_word_conditions(session: Session, query: WordsQuery) -> tuple[ColumnElement[bool], ...]:
    """Return the SQL conditions for the query's filters on interests and competences."""
    # Both columns are JSON lists, so their joined text is "[][]" if both are empty.
    no_words_condition = cast(Member.interests, String) + cast(Member.competences, String) == "[][]"
    return (
        word_condition(session, Member.interests, "interest", query.interest),
        word_condition(session, Member.competences, "competence", query.competence),
        # `mapped` asks whether the member has any interest or competence.
        bool_filter(~no_words_condition, query.mapped),
    )


def lock_members(session: Session, *ids: UUID | None) -> dict[UUID, Member]:
    """Lock and reload members. Locking in id order keeps two requests from deadlocking."""
    query = select(Member).where(Member.id.in_(ids)).order_by(Member.id).with_for_update()
    members = session.scalars(query.execution_options(populate_existing=True))
    return {member.id: member for member in members}
