"""Predefined lists of members, such as `new` and `unpaid`, with their counts and their pages.

Screens, exports and mailings all use these lists.
"""

from dataclasses import dataclass
from typing import Annotated, Literal, get_args
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    exists,
    func,
    select,
    true,
)
from sqlalchemy.orm import Session

from infra.contracts.recipients import MemberList
from infra.core.chunks import in_chunks
from infra.core.errors import invalid
from infra.database.paging import Page, page_of_rows
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.localisation.texts.sorting import name_key
from infra.programme.tree import Tree
from infra.validation.fields import HEX_ID, ChoiceField
from infra.validation.query_strings import Paging, UnitQuery
from services.membership.member_details.fee_status import overdue_condition
from services.membership.member_details.member import HOME_KINDS, Member
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import (
    InterestQuery,
    VocabularyText,
    word_condition,
)
from services.membership.roles.models import HeldRole
from services.membership.roles.willingness import TaskConsent
from services.membership.welcome.onboarding import (
    NEW_MEMBER_MONTHS,
    Journey,
    unknown_past_condition,
)

LISTS = (*get_args(MemberList), "unconfirmed", "no_email", "left")
"""The names of all predefined member lists. A mailing can go to any except the last three."""


NAMES_PER_CHUNK = 1000


@dataclass(frozen=True, kw_only=True)
class MemberFilters(UnitQuery, InterestQuery):
    competence: VocabularyText | None = None


@dataclass(frozen=True, kw_only=True)
class MemberListSelection(MemberFilters):
    member_list: Annotated[str, ChoiceField(*LISTS)] = "all"


@dataclass(frozen=True, kw_only=True)
class MemberListQuery(MemberListSelection, Paging):
    """Selects a page of a member list. Ordering by `name` is possible only within a branch."""

    order: Literal["joined", "name"] = "joined"


@dataclass(frozen=True, kw_only=True)
class MemberListCounts:
    """The number of members on each predefined list.

    `new` members joined in the last six months. `never_came` members have attended no activity;
    this omits those imported over six months after joining, whose past is unknown. `unpaid` members
    still owe the fee after the grace period. `wants_task` members agreed to be asked about
    voluntary tasks, and `has_task` members hold any role now. Only `left` has former members.
    """

    all: int
    new: int
    never_came: int
    unpaid: int
    wants_task: int
    has_task: int
    unconfirmed: int
    no_email: int
    left: int


def lists_of_current_members() -> dict[str, ColumnElement[bool]]:
    """Map list names, such as `unpaid`, to SQL conditions.

    The caller must add the condition that the person is a current member.
    """
    today = clock.today()
    return {
        "all": true(),
        "new": ~Member.has_code_name
        & (Member.joined_on >= clock.add_months(today, -NEW_MEMBER_MONTHS)),
        "never_came": ~unknown_past_condition()
        & ~exists().where(Journey.member_id == Member.id, Journey.first_activity_on.is_not(None)),
        "unpaid": overdue_condition(),
        "wants_task": Member.id.in_(select(TaskConsent.member_id).where(TaskConsent.tasks)),
        "has_task": Member.id.in_(
            select(HeldRole.member_id).where(HeldRole.ended_on.is_(None), ~HeldRole.voided)
        ),
        "unconfirmed": Member.confirmed_at.is_(None),
        "no_email": Member.email_index.is_(None) & ~Member.has_code_name,
    }


def on_list_condition(name: str) -> ColumnElement[bool]:
    if name == "left":
        return Member.status == "left"
    return (Member.status == "member") & lists_of_current_members()[name]


def interest_and_competence_condition(
    session: Session, interest: str | None, competence: str | None
) -> ColumnElement[bool]:
    """SQL condition: the member has the given interest and competence (None matches anybody).

    Raises Invalid if either is missing from the party's list of interests and competences.
    """
    interest_condition = word_condition(session, Member.interests, "interest", interest)
    return interest_condition & word_condition(
        session, Member.competences, "competence", competence
    )


def filters_condition(session: Session, tree: Tree, filters: MemberFilters) -> ColumnElement[bool]:
    """SQL condition: the member is in the unit or below it, and matches the filters."""
    words_condition = interest_and_competence_condition(
        session, filters.interest, filters.competence
    )
    return subtree_condition(Member.unit, tree, filters.unit) & words_condition


def count_lists(session: Session, tree: Tree, filters: MemberFilters) -> MemberListCounts:
    counts = (func.count().filter(on_list_condition(name)) for name in LISTS)
    query = select(*counts).select_from(Member).where(filters_condition(session, tree, filters))
    return MemberListCounts(**dict(zip(LISTS, session.execute(query).one(), strict=True)))


def list_ids(session: Session, tree: Tree, vault: Vault, query: MemberListQuery) -> Page[UUID]:
    """Return the ids on one page of a list, in order."""
    listed_condition = filters_condition(session, tree, query) & on_list_condition(
        query.member_list
    )
    return page_of_ids(session, tree, vault, query, listed_condition)


def page_of_ids(
    session: Session,
    tree: Tree,
    vault: Vault,
    query: MemberListQuery,
    listed_condition: ColumnElement[bool],
) -> Page[UUID]:
    if query.order == "name":
        return _page_by_name(session, tree, vault, query, listed_condition)
    statement = select(Member.joined_on, Member.id).where(listed_condition)
    rows = page_of_rows(session, statement, (Member.joined_on, Member.id), query)
    return Page([row.id for row in rows.items], rows.next)


def _page_by_name(
    session: Session,
    tree: Tree,
    vault: Vault,
    query: MemberListQuery,
    listed_condition: ColumnElement[bool],
) -> Page[UUID]:
    """Return a page in order of name, which requires decrypting every name on the list.

    The cursor is an id, because URLs are logged and must not contain names.
    """
    if tree.check_known(query.unit).kind not in HOME_KINDS:
        raise invalid("order", "Names are sorted only within a branch. Use `joined`.")
    keys = _name_keys(session, vault, listed_condition)
    if query.cursor is not None:
        last = _key_of_cursor(session, tree, vault, query.unit, query.cursor)
        keys = [key for key in keys if key > last]
    ids = [member_id for _, member_id in sorted(keys)[: query.limit]]
    has_more = len(keys) > len(ids)
    return Page(ids, str(ids[-1]) if has_more else None)


def _name_keys(
    session: Session, vault: Vault, *conditions: ColumnElement[bool]
) -> list[tuple[str, UUID]]:
    """Return the sort key (name, id) of each member who meets the conditions."""
    rows = session.execute(select(Member.id, Member.personal).where(*conditions)).all()
    # Decrypting many names is slow, and `in_chunks` lets other requests run between the chunks.
    return [
        (name_key(vault.decrypt(personal).get("name") or ""), member_id)
        for chunk in in_chunks(rows, NAMES_PER_CHUNK)
        for member_id, personal in chunk
    ]


def _key_of_cursor(
    session: Session, tree: Tree, vault: Vault, unit: str, cursor: str
) -> tuple[str, UUID]:
    """Return the (name, id) sort key of the member whose id is the page cursor.

    The member need not be on the list any more, but must belong to `unit`. Otherwise a caller could
    pass the id of another unit's member, and learn where that name falls in the alphabet.
    """
    if HEX_ID.match(cursor):
        in_unit_condition = subtree_condition(Member.unit, tree, unit)
        keys = _name_keys(session, vault, Member.id == UUID(cursor), in_unit_condition)
        if keys:
            return keys[0]
    raise invalid("cursor", "Not a cursor of this list. Use the `next` of a page, or leave it out.")
