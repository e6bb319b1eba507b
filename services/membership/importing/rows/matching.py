"""Matches imported rows to existing members."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import rows_by_id
from infra.programme.tree import Tree
from infra.validation.partial_dates import agree
from services.membership.importing.findings import Rejected
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.rows.first_chair import find_awaiting, is_first_row, is_same_name
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.formats import birth_date_of, fold_name, typed_words
from services.membership.member_details.identities import (
    ERROR_TEXTS,
    NUMBER_INDEXES,
    Indexes,
    Match,
    Matches,
    blocks_registration,
    caller_unit,
    identity_indexes_of,
)
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import remaining_record
from services.membership.member_details.schemas import personal_part
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.changes import FORMER_IDENTITY, UnsentChange
from services.membership.register.lists.search import possible_name_conditions
from services.membership.register.new_memberships import find_earlier_ids


def match_members(run: Run, rows: list[WorkingRow]) -> Matches:
    """Link each row to its member, if the caller can see one. Rejects a row that fits several.

    Returns the records that share an identifying detail with a row, including those out of sight.
    """
    for row in rows:
        row.indexes = identity_indexes_of(run.vault, personal_part(row.values))
    indexes = [row.indexes for row in rows]
    matches = Matches(run.session, indexes)
    renamed = _find_renamed(run.session, indexes)
    chairs = [
        awaiting_chair
        for awaiting_chair in find_awaiting(run.session, indexes)
        if run.can_access(awaiting_chair.unit)
    ]
    ids = [_id_of(run, row.values) for row in rows]
    by_id = rows_by_id(run.session, Member, set(filter(None, ids)))
    for row, member_id in zip(rows, ids, strict=True):
        candidates = matches.of(row.indexes) or renamed.get(row.indexes[FORMER_IDENTITY], [])
        visible = [(index, member) for index, member in candidates if _is_visible(run, member)]
        if member_id in by_id and _is_visible(run, by_id[member_id]):
            row.link(by_id[member_id])
        elif best := _choose(run, row.values, visible):
            if len(members := {member.id for _, member in best}) > 1:
                _reject_as_ambiguous(row, [ERROR_TEXTS[index][0] for index, _ in best], members)
            else:
                row.link(best[0][1])
        elif chair := next((c for c in chairs if is_first_row(run.vault, c, row.values)), None):
            row.link(chair)
        elif namesakes := _find_namesakes(run, row.values):
            _reject_as_ambiguous(row, ["name"], namesakes)
        elif member_id:
            row.values = replace(row.values, id=member_id)
    return matches


def _is_visible(run: Run, member: Member) -> bool:
    """Return whether the caller reaches the record, or the one that it was merged into."""
    return run.can_access(member.unit) or run.can_access(remaining_record(run.session, member).unit)


def _reject_as_ambiguous(row: WorkingRow, fields: list[str], member_ids: set[UUID]) -> None:
    text = "The row may mean several people. Add a number to it, or merge the members."
    rejection = Rejected("several_members", "", text)
    rejection.errors = {field: [text] for field in fields}
    row.reject(rejection)
    row.revealed_ids |= member_ids


def _id_of(run: Run, row: RegisterRow) -> UUID | None:
    """Return the row's own id, or a derived id if nothing but the name identifies the person."""
    if row.has_key:
        return row.id
    derive = partial(_derive_id, run.tree)
    return find_earlier_ids(run.session, run.vault, [row], derive).get(0) or derive(run.vault, row)


def _derive_id(tree: Tree, vault: Vault, row: RegisterRow) -> UUID:
    """Derive a stable member id from the row's branch, name, birth date and street."""
    branch = tree.branch_units(row.unit or "")[0]
    parts = (branch, row.name, row.birth_date, row.street)
    text = fold_name("/".join(str(part or "") for part in parts))
    return UUID(bytes=vault.index("import.id", text)[:16], version=4)


def _find_namesakes(run: Run, row: RegisterRow) -> set[UUID]:
    """For a row with only a name, return the branch's members with that name and birth date."""
    if row.has_key or not row.name:
        return set()
    units = [unit for unit in run.tree.branch_units(row.unit or "") if run.can_access(unit)]
    name_conditions = possible_name_conditions(run.vault, Member, typed_words(row.name))
    namesakes = set()
    for member in run.session.scalars(
        select(Member).where(Member.unit.in_(units), *name_conditions)
    ):
        personal = run.vault.decrypt(member.personal)
        born = birth_date_of(personal.get("birth_date"), personal.get("personal_number"))
        if is_same_name(row.name, personal["name"]) and agree(row.birth_date or None, born):
            namesakes.add(member.id)
    return namesakes


def _choose(run: Run, row: RegisterRow, matches: list[Match]) -> list[Match]:
    """Return the best of the row's matches, which may be about several members.

    Trusted member records are preferred, such as those created with a party-wide token. Among
    equally trusted records, a match on personal number or member number is preferred to a match on
    name. A record that was merged into another can be returned, for `import_retired_row`.
    """
    # Each match is the name of the index that matched, such as the member number's, and a member.
    unmerged = [(index, member) for index, member in matches if member.status != "merged"]
    trusted = [
        (index, member) for index, member in matches if _is_trusted(run.tree, member, row.unit)
    ]
    # An untrusted record matches unless the row has another joining date, which means a new
    # membership. A row without a date contradicts nothing.
    uncontradicted = [(index, m) for index, m in matches if agree(row.joined_on, m.joined)]
    unmerged_indexes = {index for index, _ in unmerged}
    # A retired number also counts if the row matches the remaining record, such as by name and
    # e-mail address. The duplicate's departure would otherwise end that record's membership.
    unmerged_members = {member for _, member in unmerged}
    corroborated = [
        (index, member)
        for index, member in matches
        if remaining_record(run.session, member) in unmerged_members
    ]
    for index, member in corroborated + trusted + uncontradicted:
        is_retired_number = index in NUMBER_INDEXES and index not in unmerged_indexes
        if member.status == "merged" and (is_retired_number or not unmerged):
            return [(index, member)]
    candidates = [match for match in unmerged if match in trusted]
    candidates = candidates or [match for match in unmerged if match in uncontradicted]
    return [(index, m) for index, m in candidates if index in NUMBER_INDEXES] or candidates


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
