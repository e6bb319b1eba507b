from uuid import UUID

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from infra.chunks import in_chunks
from infra.database.paging import Page, page_of_rows
from infra.database.queries import is_within
from infra.errors import invalid
from infra.organisation.tree import Tree
from infra.validation.fields import HEX_ID
from services.membership.member_lists.name_order import name_key
from services.membership.member_lists.schemas import (
    LISTS,
    MemberFilters,
    MemberListCounts,
    MemberListQuery,
)
from services.membership.member_lists.selection import has_words, is_on_list
from services.membership.members.models import HOME_KINDS, Member
from services.membership.personal_data.vault import Vault

NAMES_PER_CHUNK = 1000


def passes_filters(session: Session, tree: Tree, filters: MemberFilters) -> ColumnElement[bool]:
    """Build the condition for the members in the unit and below whom the caller may see."""
    words = has_words(session, filters.interest, filters.competence)
    return is_within(Member.unit, tree, filters.unit) & Member.is_visible() & words


def count_lists(session: Session, tree: Tree, filters: MemberFilters) -> MemberListCounts:
    counts = (func.count().filter(is_on_list(name)) for name in LISTS)
    query = select(*counts).select_from(Member).where(passes_filters(session, tree, filters))
    return MemberListCounts(**dict(zip(LISTS, session.execute(query).one(), strict=True)))


def list_ids(session: Session, tree: Tree, vault: Vault, query: MemberListQuery) -> Page[UUID]:
    """Return the ids on one page of a list, in order."""
    is_listed = passes_filters(session, tree, query) & is_on_list(query.member_list)
    if query.order == "name":
        return _page_by_name(session, tree, vault, query, is_listed)
    statement = select(Member.joined_on, Member.id).where(is_listed)
    rows = page_of_rows(session, statement, (Member.joined_on, Member.id), query)
    return Page([row.id for row in rows.items], rows.next)


def _page_by_name(
    session: Session,
    tree: Tree,
    vault: Vault,
    query: MemberListQuery,
    is_listed: ColumnElement[bool],
) -> Page[UUID]:
    """Decrypt every name on the list. The cursor is an id, since an address holds no name."""
    if tree.check_known(query.unit).kind not in HOME_KINDS:
        raise invalid("order", "Names are sorted only within a branch. Use `joined`.")
    keys = _name_keys(session, vault, is_listed)
    if query.cursor is not None:
        last = _key_of_cursor(session, tree, vault, query.unit, query.cursor)
        keys = [key for key in keys if key > last]
    ids = [member_id for _, member_id in sorted(keys)[: query.limit]]
    return Page(ids, str(ids[-1]) if len(keys) > len(ids) else None)


def _name_keys(
    session: Session, vault: Vault, *conditions: ColumnElement[bool]
) -> list[tuple[str, UUID]]:
    rows = session.execute(select(Member.id, Member.personal).where(*conditions)).all()
    return [
        (name_key(vault.decrypt(personal).get("name") or ""), member_id)
        for chunk in in_chunks(rows, NAMES_PER_CHUNK)
        for member_id, personal in chunk
    ]


def _key_of_cursor(
    session: Session, tree: Tree, vault: Vault, unit: str, cursor: str
) -> tuple[str, UUID]:
    """The member may have left the list since. A hidden one would reveal their name's place."""
    if HEX_ID.match(cursor):
        is_seen = is_within(Member.unit, tree, unit) & Member.is_visible()
        for key in _name_keys(session, vault, Member.id == UUID(cursor), is_seen):
            return key
    raise invalid("cursor", "Not a cursor of this list. Use the `next` of a page, or leave it out.")
