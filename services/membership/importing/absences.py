"""Finds the members whom an imported file lacks.

A member is *absent* if the file has no row for them, and *missing* if it should have had one. For
example, Ada joined in Samtal yesterday, and Bo has paid for years. If the file lacks both, both are
absent, but only Bo is missing, because the fee system has not heard of Ada yet.
"""

from typing import Any

from sqlalchemy import ColumnElement, CompoundSelect, exists, func, select, union
from sqlalchemy.orm import Session, aliased

from infra.database.queries import subtree_condition
from infra.programme.tree import ROOT, Tree
from services.membership.importing.models import Import
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import select_merge_targets
from services.membership.register.fee_system.changes import UnsentChange
from services.membership.register.fee_system.outgoing import joiner_condition


def matched_condition(upload: Import, *conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """SQL condition: a row of this import has matched the member, and meets the `conditions`.

    Only the rows of the latest attempt count. Each new reading of the file is an attempt.
    """
    # This is `upload.latest_attempt_condition()`, but with "not unequal" for the import's id. With
    # `=`, SQLite would read all of the import's rows, and not look the member up in an index.
    same_import_condition = (ImportRow.import_id != upload.id).is_(False)
    in_file_condition = same_import_condition & (ImportRow.attempt == upload.attempt)
    # This counts, because PostgreSQL would turn EXISTS into a join. Its statistics lack the rows of
    # a new import, so it would choose to compare every member with every row.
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
    covered_ids: CompoundSelect[Any] = union(
        select(other.id).join(
            rejected, other.member_number_index == rejected.c.member_number_index
        ),
        select(other.id).join(
            rejected, other.personal_number_index == rejected.c.personal_number_index
        ),
        # Here, the `Member` in `matched_condition` is the duplicate.
        select_merge_targets(matched_condition(upload)),
    )
    return ~matched_condition(upload) & Member.id.not_in(covered_ids)


def known_to_fee_system_condition(upload: Import) -> ColumnElement[bool]:
    """SQL condition: the fee system knows that the member belongs to the file's unit.

    It does not if it has never heard of them, or if their return or transfer has not reached it.
    """
    # A transfer cannot take a member out of a file for the whole party, so it is ignored there.
    fields = ("left_on",) if upload.unit == ROOT else ("left_on", "unit")
    # A change is "assumed" to have arrived if a later file had the member but not that column.
    pending_change_condition = exists().where(
        UnsentChange.member_id == Member.id,
        UnsentChange.field.in_(fields),
        UnsentChange.status != "assumed",
    )
    # The member has no member number, and no file from the fee system has listed them.
    unheard_of_condition = joiner_condition()
    return ~unheard_of_condition & ~pending_change_condition


def absent_in_unit_condition(tree: Tree, upload: Import) -> ColumnElement[bool]:
    """SQL condition: a current member of the import's unit is absent from the file."""
    counted_condition = Member.current_condition() & ~Member.has_code_name
    return (
        subtree_condition(Member.unit, tree, upload.unit)
        & counted_condition
        & absent_condition(upload)
    )


def count_absent(session: Session, tree: Tree, upload: Import) -> tuple[int, int]:
    """Count the unit's members who are not in the file, and those of them who should be."""
    missing_count = func.count().filter(known_to_fee_system_condition(upload))
    query = select(func.count(), missing_count).select_from(Member)
    absent, missing = session.execute(query.where(absent_in_unit_condition(tree, upload))).one()
    return absent, missing
