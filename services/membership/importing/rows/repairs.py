"""Repairs a row that the register would refuse, by filling in cells or by leaving cells out."""

from collections.abc import Iterable
from dataclasses import replace

from infra.core.errors import Forbidden, Problem
from infra.localisation import clock
from infra.validation.partial_dates import first_day
from services.membership.importing.findings import SKIP, Finding, Rejected
from services.membership.importing.register_row import DEPARTURE_FIELDS
from services.membership.importing.rows.changes import is_rejoin
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.matches import Duplicate, Erased
from services.membership.member_details.member import Member

GUESSED_REASONS = ("own_request", "unpaid")
LEAVING = ("departures", "no_leaving_day", "no_reason")
"""The kinds of question and warning that concern a member's departure from the party."""


def complete_departure(run: Run, row: WorkingRow, member: Member | None) -> None:
    """Fill in a missing leaving day or reason from the existing member, or else with defaults.

    The uploader is asked before an existing member leaves, and can have the departure ignored.
    """
    left_on = row.values.left_on
    reason = row.values.reason
    if not (left_on or reason or row.values.has_left):
        return
    if member and member.left_on and not is_rejoin(member, row.values):
        left_on = left_on or member.left_on
        reason = reason or member.departure_reason
    elif member and row.ask(run, Finding("departures", "left_on", choices=["end", SKIP])) == SKIP:
        row.values = row.values.without(*DEPARTURE_FIELDS)
        return
    if not left_on:
        row.findings.append(Finding("no_leaving_day", "left_on"))
    reason = reason or row.ask(run, Finding("no_reason", "reason", choices=GUESSED_REASONS))
    row.values = replace(row.values, left_on=left_on or clock.today(), reason=reason)


def drop_faulty_cells(row: WorkingRow, problem: Problem, fields: Iterable[str]) -> None:
    """Leave out the cells in `fields`, which caused `problem`. If that cannot help, reject."""
    values = row.values
    named = {name.partition(".")[0] for name in fields}
    if "left_on" in named and values.left_on and values.left_on < first_day(values.joined_on):
        named = {"joined_on"}
    faults = sorted(named & values.member_fields.keys())
    if not faults or isinstance(problem, Rejected | Duplicate | Erased):
        row.reject(problem)
        return
    cause = "guarded" if isinstance(problem, Forbidden) else "impossible"
    row.findings += [Finding(cause, name) for name in faults]
    if not set(faults).isdisjoint(DEPARTURE_FIELDS):
        row.findings = [finding for finding in row.findings if finding.cause not in LEAVING]
        faults += DEPARTURE_FIELDS
    row.values = values.without(*faults)
