"""Compares rows with the existing members that they matched, and writes the differences.

The pipeline calls `compare_members` for all rows, then `write_row` for each, and `flush_renewals`
last. Most rows of a monthly fee file are renewals, which change nothing but `paid_until`. To save
SQL statements, those members are locked together, changed only in memory, and written together.
Any other row is written at once, in a savepoint of its own.
"""

from collections.abc import Iterable
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import undefer

from infra.core.errors import Problem
from infra.database.bulk import flush_all
from infra.database.queries import among_condition
from infra.validation.partial_dates import last_day
from services.membership.importing.findings import Finding, Rejected
from services.membership.importing.rows.changes import apply_row, find_changes
from services.membership.importing.rows.first_chair import is_unmatched_first_chair
from services.membership.importing.rows.repairs import complete_departure, drop_faulty_cells
from services.membership.importing.rows.stale_cells import drop_stale_cells
from services.membership.importing.rows.weights import RENEWAL
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.audit_log import record
from services.membership.member_details.fee_payments import record_payment
from services.membership.member_details.member import Member
from services.membership.register.fee_system.changes import (
    PLAIN_FIELDS,
    delete_changes,
    read_replaced,
)
from services.membership.register.notices import with_notice
from services.membership.register.updates import GUARDED_FIELDS

MEMBERSHIP_FIELDS = {"unit", "joined_on", "source", "left_on", "reason"}


def compare_members(run: Run, rows: list[WorkingRow]) -> None:
    """Set each row's `fields` to those that it would change, or reject the row."""
    if not run.is_preview:  # A preview keeps nothing, so it cannot overwrite anybody's change.
        _lock_payers(run, rows)
    old_values = read_replaced(run.session, [row.member.id for row in rows])
    for row in rows:
        row.has_unsent_changes = row.member.id in old_values
        drop_stale_cells(run, row, old_values.get(row.member.id, {}))
        complete_departure(run, row, row.member)
        try:
            row.fields = find_changes(run, row.member, row.values)
        except Rejected as problem:
            row.reject(problem)


def _lock_payers(run: Run, rows: list[WorkingRow]) -> None:
    """Lock and reload, in one query, all the members for whom the rows have a new `paid_until`."""
    ids = [
        row.member.id
        for row in rows
        if row.values.paid_until and row.values.paid_until != row.member.paid_until
    ]
    query = select(Member).where(among_condition(run.session, Member.id, ids)).order_by(Member.id)
    query = query.options(undefer("*")).execution_options(populate_existing=True)
    run.session.scalars(query.with_for_update()).all()


def write_row(run: Run, row: WorkingRow) -> None:
    """Write the row's changes to an existing member, except cells that the register refuses."""
    if row.status == "created":
        return
    member = row.member
    had_number = member.member_number_index is not None
    was_confirmed = member.confirmed_at
    if row.fields:
        _write_changes(run, row)
    if row.status == "rejected":
        return
    if run.is_fees_only and member.confirmed_at and not was_confirmed:
        record(run.session, "member_confirmed", member.unit, [member.id])
    # A payment does not restore a membership that was ended as unpaid, so tell the uploader.
    if row.values.paid_until and member.awaits_reinstatement:
        row.findings.append(Finding("awaits_reinstatement", "paid_until"))
    if row.values.is_name_partial:
        row.findings.append(Finding("half_name", "name"))
    # Warn, because a wrongly mapped column would pass as a valid name or number.
    for name in row.fields:
        if name == "name" or (name == "member_number" and had_number):
            row.findings.append(Finding("replaced", name))


def _write_changes(run: Run, row: WorkingRow) -> None:
    """Write the row, and after each refusal try again without the faulty cells.

    The loop ends, because `drop_faulty_cells` either removes a cell or rejects the row.
    """
    while row.status != "rejected":
        is_renewal = row.fields == RENEWAL and row.values.paid_until
        try:
            # The row of the chair from `samtal setup` must also mark that chair as imported.
            if is_renewal and not is_unmatched_first_chair(row.member):
                record_payment(run.session, row.member, last_day(row.values.paid_until))
                row.status = "changed"
            else:
                _write_under_lock(run, row)
        except Problem as problem:
            drop_faulty_cells(row, problem, _faulty_fields(row, problem))
        else:
            return


def _faulty_fields(row: WorkingRow, problem: Problem) -> Iterable[str]:
    """Return the fields that the problem names, or else the changes that can be forbidden.

    Those are changes to the membership, and to GUARDED_FIELDS, such as an officer's e-mail address.
    """
    if problem.errors:
        return problem.errors
    return MEMBERSHIP_FIELDS.union(GUARDED_FIELDS).intersection(row.fields)


def _write_under_lock(run: Run, row: WorkingRow) -> None:
    member = row.member
    mailed = set[UUID]()  # `with_notice` adds the member, if it will mail them about the change.
    with run.session.begin_nested():
        # Another request may have changed the member since the comparison.
        run.session.refresh(member, with_for_update=True)
        row.fields = find_changes(run, member, row.values)
        if not row.fields:
            return
        was_member = member.status == "member"
        with with_notice(run.session, member, mailed):
            apply_row(run, member, row.values)
        if not MEMBERSHIP_FIELDS.isdisjoint(row.fields):
            # These changes came from the fee system, so they need not be sent to it.
            # For a former member, that goes for all of PLAIN_FIELDS: the unit and the three dates.
            recorded_fields = row.fields if was_member else PLAIN_FIELDS
            delete_changes(run.session, member.id, recorded_fields)
    row.status = "ended" if was_member and member.status == "left" else "changed"
    row.is_mailed = bool(mailed)


def flush_renewals(run: Run, rows: list[WorkingRow]) -> None:
    """Write all renewals with one UPDATE. The session's own flush would send one per member.

    A preview drops them instead, unless a later stage will read members from the database. The
    stages for exemptions and for merged duplicates do.
    """
    renewed = {row.member for row in rows}.intersection(run.session.dirty)
    is_read_again = any(row.values.exemption or row.member.status == "merged" for row in rows)
    if run.is_preview and not is_read_again:
        for member in renewed:
            run.session.expunge(member)
    else:
        flush_all(run.session, Member, renewed, "paid_until", "fee_recorded_on")
