"""Matches imported rows to existing members.

A row is compared with the register through blind indexes of its personal number, its member number,
and its name together with its e-mail address or phone number. A `Match` is the name of an index
that is equal, such as "member_number_index", and the member who has it.

The first of these rules that applies decides:

1. The row has a member's id, or the id that is derived from a row with nothing but a name.
2. An index matches. `_best_matches` chooses if several do, and a tie rejects the row.
3. The row is about the first chair, whom `samtal setup` registered, perhaps in another spelling.
4. The row has nothing but a name, and a member of the branch has that name. It is rejected.
5. The row is about a new member, and is left unlinked for the next stage.
"""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import among_condition, rows_by_id
from infra.programme.tree import Tree
from infra.validation.partial_dates import agree
from services.membership.importing.findings import Rejected
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.rows.first_chair import (
    find_awaiting,
    is_first_chairs_row,
)
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.birth_dates import birth_date_of
from services.membership.member_details.identities import (
    NUMBER_INDEXES,
    Indexes,
    caller_unit,
    identity_indexes_of,
)
from services.membership.member_details.matches import (
    ERROR_TEXTS,
    Match,
    Matches,
    blocks_registration,
)
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import remaining_record
from services.membership.member_details.name_words import fold_name, typed_words
from services.membership.member_details.request_details import personal_part
from services.membership.member_details.same_person import is_same_name
from services.membership.member_details.vault import Vault
from services.membership.register.derived_ids import find_earlier_ids
from services.membership.register.fee_system.changes import UnsentChange
from services.membership.register.lists.search import possible_name_conditions


def match_members(run: Run, rows: list[WorkingRow]) -> Matches:
    """Link each row to its member, if the caller can see one. Rejects a row that fits several.

    Returns the records that share an identifying detail with a row, including those out of sight.
    """
    for row in rows:
        row.indexes = identity_indexes_of(run.vault, personal_part(row.values))
    indexes = [row.indexes for row in rows]
    matches = Matches(run.session, indexes)
    by_old_details = _find_by_old_details(run.session, indexes)
    first_chairs = [
        chair for chair in find_awaiting(run.session, indexes) if run.can_access(chair.unit)
    ]
    ids = [_id_of(run, row.values) for row in rows]
    by_id = rows_by_id(run.session, Member, set(filter(None, ids)))
    for row, member_id in zip(rows, ids, strict=True):
        found = matches.of(row.indexes)
        if not found:
            found = by_old_details.get(row.indexes["name_email_index"], [])
        visible = [(index, member) for index, member in found if _is_visible(run, member)]
        if member_id in by_id and _is_visible(run, by_id[member_id]):
            row.link(by_id[member_id])
        elif best := _best_matches(run, row.values, visible):
            _link_unless_ambiguous(row, best)
        elif chair := _matching_chair(run.vault, first_chairs, row.values):
            row.link(chair)
        elif namesakes := _find_namesakes(run, row.values):
            _reject_as_ambiguous(row, ["name"], namesakes)
        elif member_id:
            # The new member gets this id, so that the same row matches them in the next import.
            row.values = replace(row.values, id=member_id)
    return matches


def _link_unless_ambiguous(row: WorkingRow, best: list[Match]) -> None:
    member_ids = {member.id for _, member in best}
    if len(member_ids) > 1:
        # ERROR_TEXTS has a field's name and a message for each index.
        fields = [ERROR_TEXTS[index][0] for index, _ in best]
        _reject_as_ambiguous(row, fields, member_ids)
    else:
        _, member = best[0]
        row.link(member)


def _matching_chair(vault: Vault, chairs: list[Member], row: RegisterRow) -> Member | None:
    return next((chair for chair in chairs if is_first_chairs_row(vault, chair, row)), None)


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
    """Return the row's own id, if any, or derive one if it has no number, e-mail or phone."""
    if row.has_key:
        return row.id
    derive = partial(_derive_id, run.tree)
    # A derived id depends on the data key, so a member may have one from before a key rotation.
    earlier_ids = find_earlier_ids(run.session, run.vault, [row], derive)
    return earlier_ids[0] if earlier_ids else derive(run.vault, row)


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
        personal = run.decrypt(member.personal)
        born = birth_date_of(personal.get("birth_date"), personal.get("personal_number"))
        if is_same_name(row.name, personal["name"]) and agree(row.birth_date or None, born):
            namesakes.add(member.id)
    return namesakes


def _best_matches(run: Run, row: RegisterRow, matches: list[Match]) -> list[Match]:
    """Return the best of the row's matches, which may be about several members.

    1. A merged duplicate wins if the row is about that record, and not the one that remains.
    2. Otherwise, the trusted records count.
    3. If there is none, the untrusted records count, unless the row has another joining date.

    Among the records that count, a match on a number beats a match on the name. So if the row's
    member number is one Ada's, and its name and e-mail address are another Ada's, the first wins.
    """
    if duplicate := _match_of_merged_duplicate(run, row, matches):
        return [duplicate]
    unmerged = [(index, member) for index, member in matches if member.status != "merged"]
    candidates = _trusted(run.tree, row, unmerged) or _with_same_start(row, unmerged)
    by_number = [(index, member) for index, member in candidates if index in NUMBER_INDEXES]
    return by_number or candidates


def _match_of_merged_duplicate(run: Run, row: RegisterRow, matches: list[Match]) -> Match | None:
    """Return the match with a merged duplicate that the row is about, if there is one.

    Suppose that Ada had the member numbers 17 and 18, and record 18 was merged into 17. The old
    register still has a row with Ada's name and e-mail address, the number 18 and a leaving date.
    That row matches record 17 by name, and record 18 by number. It must be linked to 18, or it
    would end Ada's membership. `import_retired_row` then takes only a payment from it.
    """
    merged = [(index, member) for index, member in matches if member.status == "merged"]
    unmerged_members = {member for _, member in matches if member.status != "merged"}
    unmerged_indexes = {index for index, member in matches if member.status != "merged"}
    # First try a duplicate whose remaining record the row also matches, as in the example. Then try
    # the duplicates that are trusted, and last those whose joining date agrees with the row's.
    corroborated = [
        (index, member)
        for index, member in merged
        if remaining_record(run.session, member) in unmerged_members
    ]
    candidates = corroborated + _trusted(run.tree, row, merged) + _with_same_start(row, merged)
    for index, member in candidates:
        # A number that an unmerged record also has, such as Ada's personal number, proves nothing.
        is_own_number = index in NUMBER_INDEXES and index not in unmerged_indexes
        matches_only_duplicates = not unmerged_members
        if is_own_number or matches_only_duplicates:
            return index, member
    return None


def _trusted(tree: Tree, row: RegisterRow, matches: list[Match]) -> list[Match]:
    return [(index, member) for index, member in matches if _is_trusted(tree, member, row.unit)]


def _is_trusted(tree: Tree, member: Member, row_unit: str | None) -> bool:
    """Return whether the record's name and numbers can be relied on, for a row in `row_unit`.

    An officer in Lund could register a member with the personal number of a stranger in Malmö. A
    record that Lund entered is therefore trusted for rows in Lund, but not for rows in Malmö. What
    head office entered is trusted everywhere. The same rule decides whether a record stops somebody
    from being registered again.
    """
    if row_unit is None:
        return member.identified_by is None  # Only head office has entered the details.
    return blocks_registration(tree, member, row_unit, caller_unit())


def _with_same_start(row: RegisterRow, matches: list[Match]) -> list[Match]:
    """Keep the members whose joining date agrees with the row's. An unknown date always agrees."""
    return [(index, member) for index, member in matches if agree(row.joined_on, member.joined)]


def _find_by_old_details(
    session: Session, row_indexes: Sequence[Indexes]
) -> dict[bytes | None, list[Match]]:
    """Find members without a member number by the name and e-mail address that they used to have.

    After Ada changes her e-mail address in Samtal, the fee system's files have the old one for a
    while. Its index is kept in `UnsentChange.former`. The result is keyed by that index.
    """
    name_email_indexes = (indexes["name_email_index"] for indexes in row_indexes)
    blind_indexes = [blind_index.hex() for blind_index in name_email_indexes if blind_index]
    query = (
        select(UnsentChange.former, Member)
        .join(Member)
        .where(among_condition(session, UnsentChange.former, blind_indexes))
    )
    rows = session.execute(
        query.where(Member.member_number_index.is_(None), Member.status != "merged")
    )
    return {bytes.fromhex(former): [("name_email_index", member)] for former, member in rows}
