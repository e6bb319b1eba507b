"""Builds the rows of a member list's Excel or CSV file, which has no personal numbers or unions."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any, Final
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    Row,
    Select,
    SQLColumnExpression,
    select,
)
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import invalid
from infra.database.paging import Page, page_of_rows
from infra.localisation.texts import TEXTS
from infra.localisation.texts.sorting import name_key
from infra.programme.tree import Tree
from infra.validation.query_strings import Paging
from services.membership.member_details.contact_flags import (
    calls_refused_condition,
    mailings_refused_condition,
)
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import MEMBER_CARE_SCOPES
from services.membership.member_details.vault import Vault
from services.membership.register.lists.named_lists import (
    NAMES_PER_CHUNK,
    MemberListSelection,
    filters_condition,
    on_list_condition,
)

MAX_EXPORTED_MEMBERS = 20_000
"""The most members in an Excel file, which is sorted and built in memory."""


PERSONAL_COLUMNS: Final = (
    "name",
    "member_number",
    "email",
    "phone",
    "street",
    "postal_code",
    "city",
    "country",
)
OTHER_COLUMNS: dict[str, SQLColumnExpression[Any]] = {
    "unit": Member.unit,
    "joined_on": Member.joined_text(),
    "paid_until": Member.paid_until,
    "left_on": Member.left_on,
    "interests": Member.interests,
    "competences": Member.competences,
    "refuses_calls": calls_refused_condition(Member.id),
    "refuses_mail": mailings_refused_condition(Member.id),
}
EXPORT_COLUMNS = (*PERSONAL_COLUMNS, "unit_name", *OTHER_COLUMNS)


def export_columns(member_list: str, scopes: Collection[str]) -> tuple[str, ...]:
    """Return the columns of an exported list, for a reader with `scopes`.

    Former members have their reason for leaving, if the reader may see it on a member's page too.
    """
    may_see_reason = not MEMBER_CARE_SCOPES.isdisjoint(scopes)
    if member_list == "left" and may_see_reason:
        return (*EXPORT_COLUMNS, "reason")
    return EXPORT_COLUMNS


def export_header(columns: Sequence[str]) -> list[str]:
    return [TEXTS["member_list"][column] for column in columns]


def reason_in_words(reason: str | None) -> str | None:
    """Return a reason for leaving as a file spells it, such as "avliden" for `death`."""
    if reason is None:
        return None
    spellings: list[str] = TEXTS["departure_reasons"][reason].split(",")
    return spellings[0]


def export_rows(
    session: Session,
    tree: Tree,
    vault: Vault,
    selection: MemberListSelection,
    columns: Sequence[str] = EXPORT_COLUMNS,
) -> dict[UUID, list[Any]]:
    """Return a list's export rows by member id, sorted by name. Raises Invalid for too many."""
    query = _select_members(session, tree, selection)
    members = session.execute(query.limit(MAX_EXPORTED_MEMBERS + 1)).all()
    if len(members) > MAX_EXPORTED_MEMBERS:
        raise invalid(
            "unit",
            f"An Excel export has at most {MAX_EXPORTED_MEMBERS:,} members. Choose a smaller unit, "
            "add a filter, or replace `.xlsx` with `.csv`, which has no limit.",
        )
    rows = []
    for chunk in in_chunks(members, NAMES_PER_CHUNK):
        for member in chunk:
            values = _values_of(tree, vault, member)
            row = [values.get(column) for column in columns]
            rows.append((name_key(values["name"]), member.id, row))
    in_name_order = sorted(rows)
    return {member_id: row for _, member_id, row in in_name_order}


def export_page(
    session: Session, tree: Tree, vault: Vault, selection: MemberListSelection, paging: Paging
) -> Page[dict[str, Any]]:
    """Return a page of a list of any length, by id, with each member's values by column."""
    query = _select_members(session, tree, selection)
    page = page_of_rows(session, query, (Member.id,), paging)
    return Page([_values_of(tree, vault, member) for member in page.items], page.next)


def _select_members(
    session: Session, tree: Tree, selection: MemberListSelection
) -> Select[*tuple[Any, ...]]:
    unencrypted: list[ColumnElement[Any]] = [
        column.label(name) for name, column in OTHER_COLUMNS.items()
    ]
    return select(Member.id, Member.personal, Member.departure_reason, *unencrypted).where(
        filters_condition(session, tree, selection), on_list_condition(selection.member_list)
    )


def _values_of(tree: Tree, vault: Vault, member: Row[*tuple[Any, ...]]) -> dict[str, Any]:
    personal: Mapping[str, Any] = vault.decrypt(member.personal)
    return {
        **{column: personal.get(column) for column in PERSONAL_COLUMNS},
        **member._asdict(),
        "unit_name": tree.check_known(member.unit).name,
        "reason": reason_in_words(member.departure_reason),
    }
