"""Imports a row about a merged duplicate. Only its payment reaches the record that remains.

An old register may mark its duplicate as having left, so every other cell is ignored. The row stays
linked to the duplicate, because the file may also have a row for the remaining record.
"""

from datetime import date

from infra.core.errors import Problem
from infra.validation.partial_dates import last_day, updated
from services.membership.importing.findings import Finding, Rejected
from services.membership.importing.rows.stale_fees import drop_stale_fee
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.audit_log import record
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import remaining_record
from services.membership.member_details.same_person import share_a_name
from services.membership.register.fee_system.changes import read_replaced
from services.membership.register.merging.payments import record_retired_payment


def import_retired_row(run: Run, row: WorkingRow) -> None:
    """Record the row's payment for the remaining record, or reject the row."""
    remaining = remaining_record(run.session, row.member, lock=True)
    try:
        _check_is_payment(run, row, remaining)
        row.revealed_ids.add(remaining.id)
        _check_same_person(run, row, remaining)
        _record_payment(run, row, remaining)
    except Problem as problem:
        row.reject(problem)


def _check_is_payment(run: Run, row: WorkingRow, remaining: Member) -> None:
    number_index = run.vault.index("member_number", row.values.member_number or "")
    is_named = row.values.id == row.member.id or number_index == row.member.member_number_index
    may_pay = run.can_access(remaining.unit) and remaining.may_pay and not remaining.has_code_name
    if not (row.values.paid_until and is_named and may_pay):
        raise Rejected(
            "removed", "body", "This member was merged into another one. Remove the row."
        )


def _check_same_person(run: Run, row: WorkingRow, remaining: Member) -> None:
    """Raise Rejected if the row seems to be about somebody else, such as after a typing error."""
    values = row.values
    name = run.decrypt(remaining.personal)["name"]
    is_other_name = values.name and not share_a_name(values.name, name)
    numbers = {row.member.personal_number_index, remaining.personal_number_index} - {None}
    number = row.indexes.get("personal_number_index")
    is_other_number = number and numbers and number not in numbers
    if is_other_name or is_other_number or values.id not in (None, row.member.id, remaining.id):
        text = "The member with this id or number seems to be another person. Correct the row."
        raise Rejected("other_person", "name", text)


def _record_payment(run: Run, row: WorkingRow, remaining: Member) -> None:
    row.findings.append(Finding("retired_number", "paid_until"))
    paid_until = last_day(updated(remaining.paid_until, row.values.paid_until))
    if paid_until > (remaining.paid_until or date.min):
        replaced = read_replaced(run.session, [remaining.id]).get(remaining.id, {})
        drop_stale_fee(run, row, remaining, replaced.get("paid_until", ()))
    if not row.values.paid_until:
        return
    was_confirmed = remaining.confirmed_at is not None
    if record_retired_payment(
        run.session, run.vault, row.member, remaining, paid_until, is_imported=True
    ):
        row.note_changes("paid_until")
    if run.is_fees_only and remaining.confirmed_at and not was_confirmed:
        record(run.session, "member_confirmed", remaining.unit, [remaining.id])
    if remaining.awaits_reinstatement:
        row.findings.append(Finding("awaits_reinstatement", "paid_until"))
