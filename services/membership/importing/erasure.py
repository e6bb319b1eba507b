"""Erases a member from uploaded files and their rows.

A file cannot be edited, so every file that may contain the member is deleted. A stored row is
blanked. It is found by its `member_id` or, if it never matched a member, by the blind indexes that
`index_row` gave it. An import's `who_unit` is the unit of its uploader.
"""

from collections.abc import Container, Iterable, Mapping
from contextlib import suppress
from typing import Any

from sqlalchemy import ColumnElement, or_, select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.programme.tree import ROOT, Tree
from services.membership.importing.models import Import
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.formats import normalise_personal_number
from services.membership.member_details.identities import (
    IDENTIFYING_INDEXES,
    Indexes,
    caller_unit,
    identifying_indexes,
    identity_indexes_of,
)
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import NameWord, blind_indexes_of_name
from services.membership.member_details.vault import PersonalData, Vault

ROW_INDEXES = (*IDENTIFYING_INDEXES, "name_index")


def index_row(
    vault: Vault, values: Mapping[str, Any], known: Indexes | None
) -> dict[str, bytes | None]:
    """Return hashes of an imported row's personal details, so that an erasure can find the row.

    `known` has the hashes (blind indexes) from matching the row, or is None for a rejected row.
    If none of them identifies a person, they are computed again with the name's words.
    """
    if known and any(known[name] for name in IDENTIFYING_INDEXES):
        return {name: known.get(name) for name in ROW_INDEXES}
    person = PersonalData(
        name=values.get("name", ""),
        email=values.get("email"),
        phone=values.get("phone"),
        member_number=values.get("member_number"),
    )
    with suppress(ValueError):
        person["personal_number"] = normalise_personal_number(values.get("personal_number", ""))
    indexes = identity_indexes_of(vault, person)
    indexes["name_index"] = _combine(blind_indexes_of_name(vault, person["name"]))
    return {name: indexes[name] for name in ROW_INDEXES}


def _combine(blind_indexes: Iterable[bytes]) -> bytes | None:
    """Join the indexes of a name's words into one value, or None if there are none.

    The result is not hashed again, so that a key rotation can split it and replace each index.
    """
    return b"".join(sorted(blind_indexes)) or None


def in_running_import_condition(session: Session, tree: Tree) -> ColumnElement[bool]:
    """SQL condition: erasing the member could disturb an import that has not been completed.

    It holds for every member whom the uploader can reach.
    """
    running = [
        upload
        for upload in session.scalars(select(Import))
        if upload.needs_file or upload.status == "applying"
    ]
    units = {code for upload in running for code in tree.subtree(upload.who_unit or ROOT)}
    running_rows = select(ImportRow.id).where(
        ImportRow.member_id == Member.id, ImportRow.import_id.in_([upload.id for upload in running])
    )
    return Member.unit.in_(units) | running_rows.exists()


def erase_files(session: Session, member: Member, spared: Container[str]) -> None:
    """Mark uploads that may contain the member for deletion. Call before `erase_import_rows`."""
    tree = load_tree(session)
    token_unit = caller_unit()
    with_row = select(ImportRow.import_id).filter_by(member_id=member.id)
    possible_import_condition = Import.unit.in_(tree.path(member.unit)) | Import.id.in_(with_row)
    query = select(Import).where(possible_import_condition).with_for_update()
    for upload in session.scalars(query).all():
        if str(upload.id) in spared:
            continue
        # An erasure in one branch must not stop an import that head office is preparing.
        is_callers_import = token_unit is None or tree.within(upload.who_unit or "", token_unit)
        upload.mark_file_for_erasure(may_stop=is_callers_import)


def erase_import_rows(session: Session, tree: Tree, member: Member) -> None:
    """Blank an erased member's rows in all imports. The caller must hold `lock_identities`."""
    units = _units_to_search(tree, member)
    linked_condition = ImportRow.member_id == member.id
    searched_condition = ImportRow.import_id.in_(
        select(Import.id).where(Import.who_unit.in_(units))
    )
    similar_condition = searched_condition & _same_details_condition(session, member)
    # Empty the rows instead of deleting them, so that the counts still match the row lists.
    rows = update(ImportRow).where(linked_condition | similar_condition)
    session.execute(
        rows.values(member_id=None, content=b"", finding_ids="", **dict.fromkeys(ROW_INDEXES))
    )


def _units_to_search(tree: Tree, member: Member) -> list[str]:
    """Return the units whose uploads are searched for rows that are not linked to the member.

    They are the member's unit and those above it. If an officer in another unit saw their row turn
    blank, they would learn that the person had been a member.
    """
    units = list(tree.path(member.unit))
    token_unit = caller_unit()
    entering_unit = member.identified_by
    if not (token_unit and entering_unit):
        return units
    # An officer in Lund could register a member with a stranger's personal number, and erase that
    # member in order to blank the stranger's row in head office's import. So if a unit entered the
    # details, only uploads within that unit or the caller's are searched.
    return [
        unit for unit in units if tree.within(unit, token_unit) or tree.within(unit, entering_unit)
    ]


def _same_details_condition(session: Session, member: Member) -> ColumnElement[bool]:
    """SQL condition: the row is rejected or unlinked, and has details that identify the member."""
    rejected_condition = ImportRow.status == "rejected"
    matches = [
        (getattr(ImportRow, name) == blind_index)
        & (rejected_condition | ImportRow.member_id.is_(None))
        for name, blind_index in identifying_indexes(member).items()
        if blind_index
    ]
    # In a rejected row, the name may be the only correct value.
    name_words = session.scalars(select(NameWord.blind_index).filter_by(member_id=member.id))
    if name_index := _combine(name_words):
        matches.append(rejected_condition & (ImportRow.name_index == name_index))
    same_details_condition = or_(False, *matches)
    if number := member.personal_number_index:
        # Relatives can share a name and a phone, but not a personal number.
        same_details_condition &= (ImportRow.personal_number_index == number).is_not(False)
    return same_details_condition
