"""Finds the members and member changes that are in the register but not in an imported file."""

from collections.abc import Collection
from typing import Any

from sqlalchemy import ColumnElement, CompoundSelect, case, exists, func, select, union, update
from sqlalchemy.orm import Session, aliased

from infra.database.changes import UNWATCHED
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from services.membership.importing.chunks import Chunk
from services.membership.importing.files.member_rows import restore_row
from services.membership.importing.findings import SKIP
from services.membership.importing.models import Import, ImportRow
from services.membership.importing.queries import chosen_columns
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.rows.changes import differences
from services.membership.member_details.fee_status import payment_recorded_condition
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import select_merge_targets
from services.membership.register.fee_system.changes import (
    FORMER_IDENTITY,
    UnsentChange,
    delete_changes,
    details_of,
)
from services.membership.register.fee_system.outgoing import joiner_condition

MARK_BATCH_SIZE = 2000
SETTLE_BATCH_SIZE = 200


def _matched_condition(upload: Import, *conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """SQL condition: a row of this import has matched the member, and meets the conditions `only`.

    It is written so that both databases look the member up in an index. PostgreSQL would turn
    EXISTS into a join, and compare every member with every row while its statistics lack the new
    import. With `=` for the import's id, SQLite would read all of the import's rows.
    """
    in_file_condition = (ImportRow.import_id != upload.id).is_(False) & (
        ImportRow.attempt == upload.attempt
    )
    rows = select(func.count()).where(
        ImportRow.member_id == Member.id, in_file_condition, *conditions
    )
    return rows.scalar_subquery() > 0


def absent_condition(upload: Import) -> ColumnElement[bool]:
    """SQL condition: the file has no row for the member, not even a rejected row."""
    other = aliased(Member)
    rejected = (
        select(ImportRow)
        .where(upload.current_row_condition(), ImportRow.status == "rejected")
        .subquery()
    )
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


def _expected_condition(upload: Import) -> ColumnElement[bool]:
    """SQL condition: the fee-collecting system knows that the member belongs to the file's unit."""
    fields = ("left_on",) if upload.unit == ROOT else ("left_on", "unit")
    pending_change_condition = exists().where(
        UnsentChange.member_id == Member.id,
        UnsentChange.field.in_(fields),
        UnsentChange.status != "assumed",
    )
    return ~joiner_condition() & ~pending_change_condition


def _absent_member_condition(tree: Tree, upload: Import) -> ColumnElement[bool]:
    counted_condition = Member.current_condition() & ~Member.has_code_name
    return (
        subtree_condition(Member.unit, tree, upload.unit)
        & counted_condition
        & absent_condition(upload)
    )


def count_absent(session: Session, tree: Tree, upload: Import) -> tuple[int, int]:
    """Count the unit's members who are not in the file, and those of them who should be."""
    query = select(func.count(), func.count().filter(_expected_condition(upload))).select_from(
        Member
    )
    absent, missing = session.execute(query.where(_absent_member_condition(tree, upload))).one()
    return absent, missing


def compare_next(chunk: Chunk) -> bool:
    """After an import, update the fee system's queue, and flag the members whom the file lacks.

    Each call does one batch. Returns False when nothing is left.
    """
    answers = chunk.answers
    columns = chosen_columns(chunk.details)
    # Amounts that are no payments do not show who has never paid.
    fields = {columns[header] for header in columns if answers.get(f"paid_amount:{header}") != SKIP}
    return _settle_rows(chunk, fields) or _mark_members(chunk, fields)


def _mark_members(chunk: Chunk, fields: Collection[str]) -> bool:
    upload = chunk.upload
    today = clock.today()
    in_unit_condition = subtree_condition(Member.unit, chunk.tree, upload.unit)
    marked_missing_condition = Member.missing_since.is_not(None)
    marks: list[tuple[ColumnElement[bool], dict[str, Any]]] = []
    if "paid_until" in fields:
        in_file_condition = _matched_condition(upload, ImportRow.status != "rejected")
        gap_condition = Member.member_number_index.is_(None) | ~payment_recorded_condition()
        marks.append(
            (Member.filed_on.is_(None) & gap_condition & in_file_condition, {"filed_on": today})
        )
    if "paid_until" in fields or upload.is_complete:
        marks.append(
            (
                in_unit_condition & marked_missing_condition & ~absent_condition(upload),
                {"missing_since": None},
            )
        )
    if upload.is_complete:
        missing_condition = _expected_condition(upload) & _absent_member_condition(
            chunk.tree, upload
        )
        marks.append((~marked_missing_condition & missing_condition, {"missing_since": today}))
        _assume_departures(chunk)
    for condition, values in marks:
        query = select(Member.id).where(condition).order_by(Member.id).limit(MARK_BATCH_SIZE)
        ids = chunk.session.scalars(query.with_for_update()).all()
        change = update(Member).where(Member.id.in_(ids)).values(values)
        chunk.session.execute(change, execution_options=UNWATCHED)
        if len(ids) == MARK_BATCH_SIZE:
            return True
    return False


def _assume_departures(chunk: Chunk) -> None:
    """Assume that the fee system recorded a departure we sent, if its file omits the member."""
    in_unit_condition = subtree_condition(Member.unit, chunk.tree, chunk.upload.unit)
    gone = select(Member.id).where(
        in_unit_condition, Member.status == "left", absent_condition(chunk.upload)
    )
    chunk.session.execute(
        update(UnsentChange)
        .where(UnsentChange.status == "sent", UnsentChange.member_id.in_(gone))
        .values(status="assumed")
    )


def _settle_rows(chunk: Chunk, fields: Collection[str]) -> bool:
    upload = chunk.upload
    query = (
        select(ImportRow, Member)
        .join(Member, Member.id == ImportRow.member_id)
        .where(
            upload.current_row_condition(),
            ImportRow.position > upload.rows_settled,
            Member.status != "merged",
            ImportRow.member_id.in_(select(UnsentChange.member_id)),
        )
    )
    rows = chunk.session.execute(query.order_by(ImportRow.position).limit(SETTLE_BATCH_SIZE)).all()
    for row, member in rows:
        if values := row.read_content(chunk.vault)["values"]:
            _settle(chunk, member, restore_row(values), fields)
        upload.rows_settled = row.position
    return len(rows) == SETTLE_BATCH_SIZE


def _settle(chunk: Chunk, member: Member, row: RegisterRow, fields: Collection[str]) -> None:
    """Stop queueing those changes to a member that the party's fee system has now recorded.

    A change counts as recorded if `row`, from that system's file, agrees with the register.
    """
    personal = chunk.vault.decrypt(member.personal)
    if chunk.upload.is_fees_only:
        stated = {"paid_until", "member_number"}.intersection(fields)
    else:
        stated = {*fields, *row.member_fields, "left_on"}
    current = details_of(member, personal) | {"left_on": member.left_on}
    agreed = row.member_fields.keys() - set(differences(member, personal, row))
    agreed |= {name for name, value in current.items() if not (value or getattr(row, name))}
    if row.unit and chunk.tree.within(member.unit, row.unit):
        agreed.add("unit")
    if row.has_left or row.reason:
        agreed = agreed | {"left_on"} if member.left_on else agreed - {"left_on"}
    known = {FORMER_IDENTITY} if personal.get("member_number") else set()
    delete_changes(chunk.session, member.id, (agreed & stated) | known)
    # A fee system may keep its own joining day, such as that of the first payment.
    checked_condition = UnsentChange.field.in_(stated - {"joined_on"})
    status = case((checked_condition, "sent"), else_="assumed")
    sent = update(UnsentChange).filter_by(member_id=member.id).where(UnsentChange.status != "new")
    chunk.session.execute(sent.values(status=status))
