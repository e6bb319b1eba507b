"""Finds the members whom an imported file lacks, and records whom the fee system knows.

A member is *absent* if the file has no row for them, and *missing* if it should have had one. For
example, Ada joined in Samtal yesterday, and Bo has paid for years. If the file lacks both, both are
absent, but only Bo is missing, because the fee system has not heard of Ada yet.

The preview counts both kinds. After the rows are applied, `compare_next` stores the result in the
members' `filed_on` and `missing_since`.
"""

from collections.abc import Collection
from typing import Any

from sqlalchemy import ColumnElement, CompoundSelect, exists, func, select, union, update
from sqlalchemy.orm import Session, aliased

from infra.database.changes import UNWATCHED
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from services.membership.importing.chunks import Chunk
from services.membership.importing.details import chosen_columns
from services.membership.importing.findings import SKIP
from services.membership.importing.models import Import
from services.membership.importing.settling import settle_next_rows
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.fee_status import payment_recorded_condition
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import select_merge_targets
from services.membership.register.fee_system.changes import UnsentChange
from services.membership.register.fee_system.outgoing import joiner_condition

MARK_BATCH_SIZE = 2000


def _matched_condition(upload: Import, *conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """SQL condition: a row of this import has matched the member, and meets the `conditions`.

    It is written so that both databases look the member up in an index. PostgreSQL would turn
    EXISTS into a join, and compare every member with every row while its statistics lack the new
    import. With `=` for the import's id, SQLite would read all of the import's rows.
    """
    same_import_condition = (ImportRow.import_id != upload.id).is_(False)  # Means `==`.
    in_file_condition = same_import_condition & (ImportRow.attempt == upload.attempt)
    rows = select(func.count()).where(
        ImportRow.member_id == Member.id, in_file_condition, *conditions
    )
    return rows.scalar_subquery() > 0


def absent_condition(upload: Import) -> ColumnElement[bool]:
    """SQL condition: the file has no row for the member, not even a rejected row."""
    other = aliased(Member)
    rejected = (
        select(ImportRow)
        .where(upload.latest_attempt_condition(), ImportRow.status == "rejected")
        .subquery()
    )
    # A row also covers a member without being linked to them, if it is rejected but has one of
    # their numbers, or if it matched a duplicate that was merged into them.
    named: CompoundSelect[Any] = union(
        select(other.id).join(
            rejected, other.member_number_index == rejected.c.member_number_index
        ),
        select(other.id).join(
            rejected, other.personal_number_index == rejected.c.personal_number_index
        ),
        select_merge_targets(_matched_condition(upload)),
    )
    return ~_matched_condition(upload) & Member.id.not_in(named)


def _known_to_fee_system_condition(upload: Import) -> ColumnElement[bool]:
    """SQL condition: the fee system knows that the member belongs to the file's unit.

    It does not if it has never heard of them, or if their return or transfer has not reached it.
    """
    fields = ("left_on",) if upload.unit == ROOT else ("left_on", "unit")
    pending_change_condition = exists().where(
        UnsentChange.member_id == Member.id,
        UnsentChange.field.in_(fields),
        UnsentChange.status != "assumed",
    )
    unheard_of_condition = joiner_condition()
    return ~unheard_of_condition & ~pending_change_condition


def _absent_in_unit_condition(tree: Tree, upload: Import) -> ColumnElement[bool]:
    """SQL condition: a current member of the import's unit is absent from the file."""
    counted_condition = Member.current_condition() & ~Member.has_code_name
    return (
        subtree_condition(Member.unit, tree, upload.unit)
        & counted_condition
        & absent_condition(upload)
    )


def count_absent(session: Session, tree: Tree, upload: Import) -> tuple[int, int]:
    """Count the unit's members who are not in the file, and those of them who should be."""
    missing_count = func.count().filter(_known_to_fee_system_condition(upload))
    query = select(func.count(), missing_count).select_from(Member)
    absent, missing = session.execute(query.where(_absent_in_unit_condition(tree, upload))).one()
    return absent, missing


def compare_next(chunk: Chunk) -> bool:
    """After an import, update the fee system's queue, and flag the members whom the file lacks.

    Each call does one batch. Returns False when nothing is left.
    """
    fields = _fields_in_file(chunk)
    if settle_next_rows(chunk, fields):
        return True
    if chunk.upload.is_complete:
        _assume_departures(chunk)
    return _mark_members(chunk, fields)


def _fields_in_file(chunk: Chunk) -> set[str]:
    """Return the fields that the file has columns for.

    A column of amounts is left out if the uploader has answered that they are not payments.
    """
    answers = chunk.answers
    return {
        field
        for header, field in chosen_columns(chunk.details).items()
        if answers.get(f"paid_amount:{header}") != SKIP
    }


def _mark_members(chunk: Chunk, fields: Collection[str]) -> bool:
    """Update a batch of members' `filed_on` and `missing_since`. Returns True if more remain."""
    upload = chunk.upload
    today = clock.today()
    has_fees = "paid_until" in fields
    # Each update is a condition that selects members, and the values to give them.
    updates: list[tuple[ColumnElement[bool], dict[str, Any]]] = []
    if has_fees:
        updates.append((_first_filed_condition(upload), {"filed_on": today}))
    if has_fees or upload.is_complete:
        updates.append((_found_again_condition(chunk.tree, upload), {"missing_since": None}))
    # Only a file that is meant to list all of the unit's members shows that somebody is missing.
    if upload.is_complete:
        updates.append((_newly_missing_condition(chunk.tree, upload), {"missing_since": today}))
    for condition, values in updates:
        query = select(Member.id).where(condition).order_by(Member.id).limit(MARK_BATCH_SIZE)
        ids = chunk.session.scalars(query.with_for_update()).all()
        change = update(Member).where(Member.id.in_(ids)).values(values)
        chunk.session.execute(change, execution_options=UNWATCHED)
        if len(ids) == MARK_BATCH_SIZE:
            return True
    return False


def _first_filed_condition(upload: Import) -> ColumnElement[bool]:
    """SQL condition: this file is the first to show that the fee system knows the member.

    A member who has both a member number and a payment needs no such proof.
    """
    in_file_condition = _matched_condition(upload, ImportRow.status != "rejected")
    needs_proof_condition = Member.member_number_index.is_(None) | ~payment_recorded_condition()
    return Member.filed_on.is_(None) & needs_proof_condition & in_file_condition


def _found_again_condition(tree: Tree, upload: Import) -> ColumnElement[bool]:
    in_unit_condition = subtree_condition(Member.unit, tree, upload.unit)
    return in_unit_condition & Member.missing_since.is_not(None) & ~absent_condition(upload)


def _newly_missing_condition(tree: Tree, upload: Import) -> ColumnElement[bool]:
    missing_condition = _known_to_fee_system_condition(upload) & _absent_in_unit_condition(
        tree, upload
    )
    return Member.missing_since.is_(None) & missing_condition


def _assume_departures(chunk: Chunk) -> None:
    """Hide the sent changes of former members whom the file omits: the departure has arrived."""
    in_unit_condition = subtree_condition(Member.unit, chunk.tree, chunk.upload.unit)
    gone = select(Member.id).where(
        in_unit_condition, Member.status == "left", absent_condition(chunk.upload)
    )
    chunk.session.execute(
        update(UnsentChange)
        .where(UnsentChange.status == "sent", UnsentChange.member_id.in_(gone))
        .values(status="assumed")
    )
