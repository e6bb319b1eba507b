"""Matches imported rows to existing members."""

from collections.abc import Iterable, Sequence
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.queries import rows_by_id
from infra.programme.tree import Tree
from infra.validation.partial_dates import agree
from services.membership.importing.rows.first_chair import find_awaiting, is_first_row, is_same_name
from services.membership.importing.rows.schemas import RegisterRow
from services.membership.member_details.formats import birth_date_of, fold_name
from services.membership.member_details.identities import (
    ERROR_TEXTS,
    NUMBER_INDEXES,
    Indexes,
    Match,
    Matches,
    NameWord,
    blind_indexes_of_name,
    blocks_registration,
    caller_unit,
    identity_indexes_of,
)
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.schemas import personal_part
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.changes import FORMER_IDENTITY, UnsentChange


class Ambiguous(Conflict):
    """Raised when an imported row matches several members.

    Before returning this error to a client, write an access log entry for each id in `member_ids`.
    """

    def __init__(self, fields: Iterable[str], member_ids: set[UUID]) -> None:
        text = "The row may mean several people. Add a number to it, or merge the members."
        super().__init__("person_ambiguous", text, {field: [text] for field in fields})
        self.member_ids = member_ids


class Lookup:
    """Caches the keyed hashes of imported rows' identifying details, and the matching members."""

    def __init__(self, session: Session, vault: Vault, rows: Sequence[RegisterRow]) -> None:
        self.row_indexes = [identity_indexes_of(vault, personal_part(row)) for row in rows]
        self.matches = Matches(session, self.row_indexes)


def find_members(
    session: Session,
    tree: Tree,
    vault: Vault,
    can_access: UnitAccessCheck,
    rows: Sequence[RegisterRow],
    lookup: Lookup | None = None,
) -> list[Member | Ambiguous | None]:
    """Return the matching member for each row, or None if the caller can see none."""
    lookup = lookup or Lookup(session, vault, rows)
    row_indexes, matches = lookup.row_indexes, lookup.matches
    renamed = _find_renamed(session, row_indexes)
    by_id = rows_by_id(session, Member, {row.id for row in rows if row.id})
    members: list[Member | Ambiguous | None] = []
    for row, indexes in zip(rows, row_indexes, strict=True):
        member = by_id.get(row.id) if row.id else None
        if member and can_access(member.unit):
            members.append(member)
        else:
            candidates = matches.of(indexes) or renamed.get(indexes[FORMER_IDENTITY], [])
            visible = [(index, m) for index, m in candidates if can_access(m.unit)]
            members.append(_choose(tree, row, visible))
    unmatched = [n for n, each in enumerate(members) if each is None]
    for chair in find_awaiting(session, [row_indexes[n] for n in unmatched]):
        for n in unmatched:
            if (
                members[n] is None
                and can_access(chair.unit)
                and is_first_row(vault, chair, rows[n])
            ):
                members[n] = chair
    return members


def derive_id(tree: Tree, vault: Vault, row: RegisterRow) -> UUID:
    """Derive a stable member id from the row's branch, name, birth date and street."""
    branch = tree.branch_units(row.unit or "")[0]
    parts = (branch, row.name, row.birth_date, row.street)
    text = fold_name("/".join(str(part or "") for part in parts))
    return UUID(bytes=vault.index("import.id", text)[:16], version=4)


def find_namesakes(
    session: Session, tree: Tree, vault: Vault, can_access: UnitAccessCheck, row: RegisterRow
) -> set[UUID]:
    """Return the ids of the members in the row's branch who match its name and birth date."""
    blind_indexes = blind_indexes_of_name(vault, row.name)
    named = (
        select(NameWord.member_id)
        .where(NameWord.blind_index.in_(blind_indexes))
        .group_by(NameWord.member_id)
    )
    units = [unit for unit in tree.branch_units(row.unit or "") if can_access(unit)]
    query = select(Member).where(
        Member.unit.in_(units), Member.id.in_(named.having(func.count() == len(blind_indexes)))
    )
    namesakes = set()
    for member in session.scalars(query):
        personal = vault.decrypt(member.personal)
        born = birth_date_of(personal.get("birth_date"), personal.get("personal_number"))
        if is_same_name(row.name, personal["name"]) and agree(row.birth_date or None, born):
            namesakes.add(member.id)
    return namesakes


def _choose(tree: Tree, row: RegisterRow, matches: list[Match]) -> Member | Ambiguous | None:
    """Pick the member who best matches the row. Returns Ambiguous if there is a tie.

    Trusted member records are preferred, such as those created with a party-wide token. Among
    equally trusted records, a match on personal number or member number is preferred to a match on
    name. A record that was merged into another can be returned, so that the row is rejected.
    """
    # Each match is the name of the index that matched, such as the member number's, and a member.
    unmerged = [(index, member) for index, member in matches if member.status != "merged"]
    trusted = [(index, member) for index, member in matches if _is_trusted(tree, member, row.unit)]
    # An untrusted record matches unless the row has another joining date, which means a new
    # membership. A row without a date contradicts nothing.
    uncontradicted = [(index, m) for index, m in matches if agree(row.joined_on, m.joined)]
    unmerged_indexes = {index for index, _ in unmerged}
    for index, member in trusted + uncontradicted:
        is_retired_number = index in NUMBER_INDEXES and index not in unmerged_indexes
        if member.status == "merged" and (is_retired_number or not unmerged):
            return member
    candidates = [each for each in unmerged if each in trusted]
    candidates = candidates or [each for each in unmerged if each in uncontradicted]
    candidates = [(index, m) for index, m in candidates if index in NUMBER_INDEXES] or candidates
    members = {member.id: member for _, member in candidates}
    if len(members) > 1:
        return Ambiguous([ERROR_TEXTS[index][0] for index, _ in candidates], set(members))
    return next(iter(members.values()), None)


def _is_trusted(tree: Tree, member: Member, unit: str | None) -> bool:
    if unit is None:
        return member.identified_by is None
    return blocks_registration(tree, member, unit, caller_unit())


def _find_renamed(
    session: Session, row_indexes: Sequence[Indexes]
) -> dict[bytes | None, list[Match]]:
    """Match rows to members' former name and e-mail address, if they lack a member number."""
    blind_indexes = [
        blind_index.hex() for indexes in row_indexes if (blind_index := indexes[FORMER_IDENTITY])
    ]
    query = (
        select(UnsentChange.former, Member)
        .join(Member)
        .where(UnsentChange.former.in_(blind_indexes))
    )
    rows = session.execute(
        query.where(Member.member_number_index.is_(None), Member.status != "merged")
    )
    return {bytes.fromhex(former): [(FORMER_IDENTITY, member)] for former, member in rows}
