"""Creates members for the imported rows that match no existing member.

An import passes its rows through several stages, and this module is one of them. A newcomer is the
person of a row that the earlier stages matched with nobody. `check_newcomers` decides which of them
may join, by the register's ordinary rules, and `create_members` then stores those.

- The run is what all stages share, such as the session and the uploader's answers to questions. In
  a preview, the run only finds out what the import would do, and its changes are not kept.
- A row's indexes are keyed hashes of the details that identify a person, such as the e-mail
  address. `matches` holds the records in the register that have the same indexes.
- A row is accepted until a stage rejects it, and is linked once it has been given its member.

If the rules refuse only a cell, such as an impossible joining day, that cell is dropped and the
row is tried again.
"""

from uuid import UUID

from infra.core.errors import Problem
from infra.database import insert_ignore
from infra.localisation import clock
from services.membership.importing.findings import SKIP, Finding, Rejected
from services.membership.importing.rows.repairs import complete_departure, drop_faulty_cells
from services.membership.importing.rows.working_row import Run, WorkingRow, accepted
from services.membership.member_details.identities import caller_unit, identity_indexes_of
from services.membership.member_details.matches import Matches
from services.membership.member_details.member import Member
from services.membership.member_details.request_details import personal_part
from services.membership.register.new_memberships import (
    NewMembershipRules,
    prepare_new_memberships,
    store_new_memberships,
)


def check_newcomers(run: Run, rows: list[WorkingRow], matches: Matches) -> None:
    """Decide which rows become new members. A row that repeats a registration gets that member."""
    for row in rows:
        try:
            question = run.newcomer_question
            if question and row.values.name and row.ask(run, question) == SKIP:
                raise Rejected.as_no_member(row.findings)
            row.values.check_can_join()
            complete_departure(run, row, None)
        except Rejected as problem:
            row.reject(problem)
    while rows := accepted(rows):
        rows = _apply_rules(run, rows, matches)


def _apply_rules(run: Run, rows: list[WorkingRow], matches: Matches) -> list[WorkingRow]:
    """Ask the register about the rows. Returns those to ask about again, with fewer cells."""
    requests = [row.values.as_member_request() for row in rows]
    indexes = [row.indexes for row in rows]
    memberships = prepare_new_memberships(run.session, run.vault, requests, indexes)
    rules = NewMembershipRules(run.session, run.tree, memberships, caller_unit(), matches=matches)
    refused = []
    linked = dict[UUID, Member]()
    for row, new in zip(rows, memberships, strict=True):
        # Rows with only a name can derive the same id. The pipeline then rejects the repeat.
        if new.member.id in linked:
            row.link(linked[new.member.id])
            continue
        try:
            accepted = rules.accept(new)
        except Problem as problem:
            drop_faulty_cells(row, problem, problem.errors.keys() - {"unit", "id"})
            row.indexes = identity_indexes_of(run.vault, personal_part(row.values))
            refused.append(row)
            continue
        member = accepted.value
        row.link(linked.setdefault(member.id, member))
        if accepted.is_new:
            row.status = "created"
            row.new_membership = new
            member.imported_on = clock.today()
            if not row.values.joined_on:
                row.findings.append(Finding("no_joining_day", "joined_on"))
    return refused


def create_members(run: Run, rows: list[WorkingRow]) -> None:
    memberships = [row.new_membership for row in rows if row.new_membership]
    if run.is_preview:
        insert_ignore(run.session, Member, _needed_in_preview(rows))
    elif memberships:
        store_new_memberships(run.session, run.vault, memberships)
        for row in rows:
            row.member_id = row.member.id


def _needed_in_preview(rows: list[WorkingRow]) -> list[Member]:
    """Return the new members that the later stages must find in the database.

    Those are the members who get more than a record, such as a role. But if a row changes an
    existing member, the register looks for a duplicate among all of them.
    """
    has_changes = any(row.fields for row in rows)
    return [
        row.member
        for row in rows
        if row.new_membership and (has_changes or row.values.has_row_only_fields)
    ]
