"""Erases a member from uploaded files and their rows."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any

from sqlalchemy import ColumnElement, or_, select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.programme.tree import ROOT, Tree
from services.membership.importing.models import Import, ImportRow
from services.membership.member_details.formats import normalise_personal_number
from services.membership.member_details.identities import (
    IDENTIFYING_INDEXES,
    Indexes,
    NameWord,
    blind_indexes_of_name,
    caller_unit,
    identifying_indexes,
    identity_indexes_of,
)
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault

ROW_INDEXES = (*IDENTIFYING_INDEXES, "name_index")


def index_row(
    vault: Vault, values: Mapping[str, Any], known: Indexes | None
) -> dict[str, bytes | None]:
    """Return hashes of an imported row's personal details, so that an erasure can find the row.

    `known` holds the hashes (blind indexes) that were already computed, if any.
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
    """Join the indexes without hashing them, so that key rotation can replace each one."""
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


def erase_files(session: Session, member: Member) -> None:
    """Mark uploads that may contain the member for deletion. Call before `erase_import_rows`."""
    tree = load_tree(session)
    token_unit = caller_unit()
    with_row = select(ImportRow.import_id).filter_by(member_id=member.id)
    possible_import_condition = Import.unit.in_(tree.path(member.unit)) | Import.id.in_(with_row)
    for upload in session.scalars(
        select(Import).where(possible_import_condition).with_for_update()
    ).all():
        upload.erase_file(
            may_stop=token_unit is None or tree.within(upload.who_unit or "", token_unit)
        )


def erase_import_rows(session: Session, member: Member) -> None:
    """Blank an erased member's rows in all imports.

    Rows not linked to the member are searched only in uploads from the member's unit and above,
    because a blanked row would tell another unit that the person was a member. The caller must hold
    `lock_identities`.
    """
    tree = load_tree(session)
    token_unit = caller_unit()
    units = list(tree.path(member.unit))
    found_condition = ImportRow.member_id == member.id
    rejected_condition = ImportRow.status == "rejected"
    matches = [
        (getattr(ImportRow, name) == blind_index)
        & (rejected_condition | ImportRow.member_id.is_(None))
        for name, blind_index in identifying_indexes(member).items()
        if blind_index
    ]
    # In a rejected row, the name may be the only correct value.
    if name_index := _combine(
        session.scalars(select(NameWord.blind_index).filter_by(member_id=member.id))
    ):
        matches.append(rejected_condition & (ImportRow.name_index == name_index))
    if token_unit and (entered_in := member.identified_by):
        # Limit the search, since a unit could invent a member with another member's number.
        units = [u for u in units if tree.within(u, token_unit) or tree.within(u, entered_in)]
    searched_condition = ImportRow.import_id.in_(
        select(Import.id).where(Import.who_unit.in_(units))
    )
    # Empty the rows instead of deleting them, so that the counts still match the row lists.
    rows = update(ImportRow).where(found_condition | (searched_condition & or_(False, *matches)))
    session.execute(
        rows.values(member_id=None, content=b"", finding_ids="", **dict.fromkeys(ROW_INDEXES))
    )
