"""A list as a spreadsheet. It has what letters and calls need, and no personal number or union."""

from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.chunks import in_chunks
from infra.errors import invalid
from infra.organisation.tree import Tree
from services.membership.contact_marks.queries import refuses_calls
from services.membership.member_lists.name_order import name_key
from services.membership.member_lists.queries import NAMES_PER_CHUNK, passes_filters
from services.membership.member_lists.schemas import MemberListSelection
from services.membership.member_lists.selection import is_on_list
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault

MAX_MEMBERS = 20_000
"""More would take longer than a browser waits."""

PERSONAL_COLUMNS = {
    "name": "Namn",
    "member_number": "Medlemsnummer",
    "email": "E-post",
    "phone": "Telefon",
    "street": "Gatuadress",
    "postal_code": "Postnummer",
    "city": "Postort",
}
OTHER_COLUMNS = {
    "Enhet": Member.unit,
    "Inträdesdatum": Member.joined_on,
    "Betald till": Member.paid_until,
    "Utträdesdatum": Member.left_on,
    "Intressen": Member.interests,
    "Kompetenser": Member.competences,
    "Skyddad identitet": Member.protected,
    "Vill inte bli uppringd": refuses_calls(Member.id),
}
HEADER = (*PERSONAL_COLUMNS.values(), "Enhetens namn", *OTHER_COLUMNS)


def export_rows(
    session: Session, tree: Tree, vault: Vault, selection: MemberListSelection
) -> dict[UUID, list[Any]]:
    """Return each member's row, in order of name. Raises Invalid if there are too many."""
    query = select(Member.id, Member.personal, *OTHER_COLUMNS.values()).where(
        passes_filters(session, tree, selection), is_on_list(selection.member_list)
    )
    members = session.execute(query.limit(MAX_MEMBERS + 1)).all()
    if len(members) > MAX_MEMBERS:
        remedy = "Choose a smaller unit, or add a filter."
        raise invalid("unit", f"An export has at most {MAX_MEMBERS:,} members. {remedy}")
    rows = []
    for chunk in in_chunks(members, NAMES_PER_CHUNK):
        for member in chunk:
            personal, unit = vault.decrypt(member.personal), tree.check_known(member.unit)
            row = [*map(personal.get, PERSONAL_COLUMNS), unit.name, *member[2:]]
            rows.append((name_key(personal["name"]), member.id, row))
    return {member_id: row for _, member_id, row in sorted(rows)}
