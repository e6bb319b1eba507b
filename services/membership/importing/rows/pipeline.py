"""The order of the stages that import a chunk of rows, for a preview and for real alike."""

from datetime import date
from uuid import UUID

from infra.validation.partial_dates import last_day, updated
from services.membership.importing.findings import Rejected
from services.membership.importing.rows.appointments import start_roles
from services.membership.importing.rows.fees_only import match_payers
from services.membership.importing.rows.matching import match_members
from services.membership.importing.rows.new_members import check_newcomers, create_members
from services.membership.importing.rows.retired_rows import import_retired_row
from services.membership.importing.rows.updates import compare_members, flush_renewals, write_row
from services.membership.importing.rows.weights import CHUNK_WEIGHT, count_fitting, weight_of
from services.membership.importing.rows.wishes import grant_exemption, store_wishes
from services.membership.importing.rows.working_row import Run, WorkingRow, accepted
from services.membership.member_details.identities import lock_identities
from services.membership.register.merging.payments import store_own_payments


def import_rows(run: Run, rows: list[WorkingRow]) -> list[WorkingRow]:
    """Import the rows, and return them with their results. After a preview, roll back.

    A preview learns only here how heavy the rows are, and returns as many as fit in a chunk.
    """
    lock_identities(run.session)
    if run.is_fees_only:
        match_payers(run, accepted(rows))
    else:
        matches = match_members(run, accepted(rows))
        check_newcomers(run, [row for row in accepted(rows) if not row.member_id], matches)
    unmerged_rows = [row for row in accepted(rows) if not _is_retired(row)]
    paid_days = _paid_days(unmerged_rows)
    compare_members(run, [row for row in unmerged_rows if row.member_id])
    _reject_repeats(run, accepted(unmerged_rows))
    if run.is_preview:
        rows = rows[: count_fitting(map(_weight_of_row, rows), CHUNK_WEIGHT)]

    # The stages above write nothing, and from here on no two rows have the same member.
    _write_rows(run, rows, paid_days)
    return rows


def _weight_of_row(row: WorkingRow) -> int:
    return 1 if row.status == "rejected" else weight_of(vars(row.values), row.fields)


def _write_rows(run: Run, all_rows: list[WorkingRow], paid_days: dict[UUID, date]) -> None:
    retired_rows = [row for row in accepted(all_rows) if _is_retired(row)]
    rows = [row for row in all_rows if not _is_retired(row)]
    create_members(run, accepted(rows))
    for row in accepted(rows):
        write_row(run, row)
        start_roles(run, row)
    flush_renewals(run, accepted(all_rows))
    for row in accepted(rows):
        grant_exemption(run, row)
    store_wishes(run, accepted(rows))
    _store_payments(run, accepted(rows), paid_days)
    for row in retired_rows:
        import_retired_row(run, row)


def _is_retired(row: WorkingRow) -> bool:
    return row.member_id is not None and row.member.status == "merged"


def _paid_days(rows: list[WorkingRow]) -> dict[UUID, date]:
    """Read the cells before those that would not extend the paid period are dropped."""
    return {
        row.member_id: last_day(updated(row.member.paid_until, row.values.paid_until))
        for row in rows
        if row.member_id and row.values.paid_until
    }


def _store_payments(run: Run, rows: list[WorkingRow], paid_days: dict[UUID, date]) -> None:
    """Keep each payment with its record, also if a merged duplicate had paid for the period."""
    payments = {
        row.member.id: day
        for row in rows
        if (day := paid_days.get(row.member.id)) and day <= (row.member.paid_until or date.min)
    }
    store_own_payments(run.session, run.vault, payments, is_imported=True)


def _reject_repeats(run: Run, rows: list[WorkingRow]) -> None:
    """Reject each row that has the same member as an earlier row of the file.

    Rows with equal identifying cells never get here. The file's reader rejects those, because a
    preview has rolled back the members that its earlier chunks created.
    """
    first_rows = run.find_earlier_rows({row.member_id for row in rows if row.member_id})
    for row in rows:
        first = first_rows.setdefault(row.member.id, row.number)
        if first != row.number:
            text = f"Row {first} is the same member. Keep one of them."
            row.reject(Rejected("same_person", "", text, example=str(first)))
