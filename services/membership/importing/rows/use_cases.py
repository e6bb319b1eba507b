"""Imports rows from an external member register."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session, undefer

from infra.core.errors import Forbidden, Problem
from infra.core.ids import new_id
from infra.database.bulk import flush_all
from infra.database.idempotent_create import CreateResult
from infra.database.queries import is_among
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.partial_dates import first_day, last_day
from services.membership.importing.files.findings import SKIP, Finding, Rejected, ask
from services.membership.importing.rows.changes import (
    apply_row,
    check_applicable,
    differences,
    is_rejoin,
)
from services.membership.importing.rows.first_chair import awaits_import, is_first_row
from services.membership.importing.rows.matching import (
    Ambiguous,
    Lookup,
    derive_id,
    find_members,
    find_namesakes,
)
from services.membership.importing.rows.new_members import NewMembers
from services.membership.importing.rows.roles import RowRoles
from services.membership.importing.rows.schemas import DEPARTURE_FIELDS, RegisterRow
from services.membership.importing.rows.stale_cells import StaleCells
from services.membership.importing.rows.wishes import store_wishes
from services.membership.member_details.fee_status import record_payment
from services.membership.member_details.identities import (
    Duplicate,
    Erased,
    ErasedPeople,
    Indexes,
    caller_unit,
    identifying_indexes,
    lock_identities,
)
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.changes import PLAIN_FIELDS, delete_changes
from services.membership.register.new_memberships import find_earlier_ids
from services.membership.register.notices import with_notice
from services.membership.register.updates import GUARDED_FIELDS

MEMBERSHIP_FIELDS = ("unit", "joined_on", "source", "left_on", "reason")
LEAVING = ("departures", "no_leaving_day", "no_reason")
"""The kinds of question and warning that concern a member's departure from the party."""

PAYMENT_COLUMNS = ("paid_until", "fee_recorded_on")
GUESSED_REASONS = ("own_request", "unpaid")


@dataclass(frozen=True)
class RegisterImport:
    """Creates or updates a member for each row of a batch. Invalid cells are skipped.

    If `preview` is set, the caller must roll the transaction back.
    """

    session: Session
    tree: Tree
    vault: Vault
    can_access: UnitAccessCheck
    preview: bool = False
    answers: Mapping[str, str] = field(default_factory=dict)
    newcomer_question: Finding | None = None
    """A question that the uploader is asked about each person who would be added."""
    findings: dict[int, list[Finding]] = field(default_factory=lambda: defaultdict(list))
    """The questions and warnings about each imported row, by the row's index."""
    changed_fields: dict[UUID, list[str]] = field(default_factory=dict)
    """The fields that the rows have changed, by member id."""
    ended: set[UUID] = field(default_factory=set)
    """The members whose membership the rows have ended."""
    mailed: set[UUID] = field(default_factory=set)
    """The members who are told by mail that the rows have changed their membership."""
    payers: set[Member] = field(default_factory=set)
    """The members for whom a row has another paid day. They are locked."""

    row_indexes: list[Indexes] = field(default_factory=list)
    """The blind indexes of each row that was passed to `store`, in order."""

    @cached_property
    def stale_cells(self) -> StaleCells:
        return StaleCells(self.session, self.tree, self.vault)

    def store(self, rows: Sequence[RegisterRow]) -> list[CreateResult[Member]]:
        """Store the rows and return one outcome per row, in order."""
        lock_identities(self.session)
        lookup = Lookup(self.session, self.vault, rows)
        self.row_indexes[:] = lookup.row_indexes
        members = dict(enumerate(self._find(rows, lookup)))
        outcomes = self._join(
            {n: rows[n] for n, member in members.items() if member is None}, lookup
        )
        others = [n for n, outcome in outcomes.items() if not outcome.created]
        # The rows that created no member may match a member that this batch just created.
        if 0 < len(others) < len(outcomes):
            members.update(zip(others, self._find([rows[n] for n in others]), strict=True))
        self._prepare(list(members.values()), rows)
        for n, row in enumerate(rows):
            member = members[n] or outcomes[n].value
            if isinstance(member, Ambiguous):
                outcomes[n] = CreateResult(new_id(), problem=member)
            elif member is not None:
                if not (n in outcomes and outcomes[n].created):
                    self.findings.pop(n, None)
                    outcomes[n] = self._reconcile(n, member, row)
                if row.roles and outcomes[n].problem is None and not member.has_code_name:
                    outcomes[n] = self._appoint(n, outcomes[n], row)
        ordered = [outcomes[n] for n in range(len(rows))]
        return self._with_wishes(rows, self._finish_fees(rows, ordered))

    def _prepare(self, members: Sequence[object], rows: Sequence[RegisterRow]) -> None:
        """Lock and reload the payers at once, so that a renewal needs no statement of its own."""
        ids = [
            member.id
            for member, row in zip(members, rows, strict=True)
            if isinstance(member, Member) and row.paid_until and row.paid_until != member.paid_until
        ]
        query = select(Member).where(is_among(self.session, Member.id, ids)).order_by(Member.id)
        query = query.options(undefer("*")).execution_options(populate_existing=True)
        self.payers.update(self.session.scalars(query.with_for_update()))
        self.stale_cells.load(members)

    def _finish_fees(
        self, rows: Sequence[RegisterRow], outcomes: list[CreateResult[Member]]
    ) -> list[CreateResult[Member]]:
        """Write the renewals in one statement, which a flush would not, and grant exemptions."""
        renewed = self.payers.intersection(self.session.dirty)
        flush_all(self.session, Member, renewed, *PAYMENT_COLUMNS)
        return [self._exempt(n, outcomes[n], row) for n, row in enumerate(rows)]

    def _exempt(
        self, n: int, outcome: CreateResult[Member], row: RegisterRow
    ) -> CreateResult[Member]:
        if outcome.problem or not row.exemption or row.left_on or row.reason or row.has_left:
            return outcome
        # A preview may not have stored a new member.
        member = self.session.get(Member, outcome.id, with_for_update=True, populate_existing=True)
        if member and (member.is_fee_exempt or member.has_code_name or member.status != "member"):
            return outcome
        choices = ["exempt", SKIP]
        question = Finding("exemption", "paid_until", "", row.exemption, choices, is_open=True)
        if self._ask(n, question) == SKIP or not member:
            return outcome
        member.is_fee_exempt = True
        self.changed_fields.setdefault(member.id, []).append("is_fee_exempt")
        return replace(outcome, changed=not outcome.created)

    def _with_wishes(
        self, rows: Sequence[RegisterRow], outcomes: list[CreateResult[Member]]
    ) -> list[CreateResult[Member]]:
        """Record the rows' opt-outs and bounces, in the transaction that stores their members."""
        wishes = {
            outcome.id: row
            for row, outcome in zip(rows, outcomes, strict=True)
            if (row.refuses_mail or row.refuses_calls or row.has_bounced)
            and not (outcome.problem or (self.preview and outcome.created))
            and not (outcome.value and outcome.value.has_code_name)
        }
        changed = store_wishes(self.session, self.vault, wishes)
        for member_id, fields in changed.items():
            self.changed_fields.setdefault(member_id, []).extend(fields)
        return [
            replace(each, changed=True) if each.id in changed and not each.created else each
            for each in outcomes
        ]

    def _find(
        self, rows: Sequence[RegisterRow], lookup: Lookup | None = None
    ) -> list[Member | Ambiguous | None]:
        arguments = (self.session, self.tree, self.vault, self.can_access)
        members = find_members(*arguments, [self._with_derived_id(row) for row in rows], lookup)
        for n, row in enumerate(rows):
            is_new_name = members[n] is None and row.name and not row.has_key
            if is_new_name and (namesakes := find_namesakes(*arguments, row)):
                members[n] = Ambiguous(["name"], namesakes)
        return members

    def _with_derived_id(self, row: RegisterRow) -> RegisterRow:
        if row.has_key:
            return row
        derive = partial(derive_id, self.tree)
        earlier = find_earlier_ids(self.session, self.vault, [row], derive)
        return replace(row, id=earlier.get(0) or derive(self.vault, row))

    def _join(
        self, rows: dict[int, RegisterRow], lookup: Lookup | None = None
    ) -> dict[int, CreateResult[Member]]:
        """Create a member for each row, and retry a refused row without its faulty cells."""
        outcomes: dict[int, CreateResult[Member]] = {}
        requests = {}
        for n, row in rows.items():
            try:
                if (
                    self.newcomer_question
                    and row.name
                    and self._ask(n, self.newcomer_question) == SKIP
                ):
                    raise Rejected.as_no_member(self.findings[n])
                with_id = self._with_derived_id(row)
                with_departure = self._with_departure(n, with_id, None)
                requests[n] = with_departure.as_member_request()
            except Rejected as problem:
                outcomes[n] = CreateResult(new_id(), problem=problem)
        if not requests:
            return outcomes
        newcomers = NewMembers(self.session, self.tree, self.vault, self.can_access, lookup)
        holders = {n for n, row in rows.items() if row.roles}
        results = (
            newcomers.preview(requests, holders) if self.preview else newcomers.store(requests)
        )
        again = {}
        for n, outcome in results.items():
            outcomes[n] = outcome
            if outcome.problem and (rest := self._without_faults(n, rows[n], outcome.problem)):
                again[n] = rest
            elif outcome.created and not rows[n].joined_on:
                self.findings[n].append(Finding("no_joining_day", "joined_on"))
        return outcomes | self._join(again)

    def _with_departure(self, n: int, row: RegisterRow, member: Member | None) -> RegisterRow:
        """Fill in row `n`'s missing leaving date or reason from the member, or else with defaults.

        The uploader is asked before an existing member leaves, and can have the departure ignored.
        """
        if not (row.left_on or row.reason or row.has_left):
            return row
        left_on, reason = row.left_on, row.reason
        if member and member.left_on and not is_rejoin(member, row):
            left_on, reason = left_on or member.left_on, reason or member.departure_reason
        elif (
            member and self._ask(n, Finding("departures", "left_on", choices=["end", SKIP])) == SKIP
        ):
            return row.without(*DEPARTURE_FIELDS)
        if not left_on:
            self.findings[n].append(Finding("no_leaving_day", "left_on"))
        reason = reason or self._ask(n, Finding("no_reason", "reason", choices=GUESSED_REASONS))
        return replace(row, left_on=left_on or clock.today(), reason=reason)

    def _ask(self, n: int, question: Finding) -> str | None:
        self.findings[n].append(ask(self.answers, question))
        return self.findings[n][-1].answer

    def _without_faults(
        self, n: int, row: RegisterRow, problem: Problem, member: Member | None = None
    ) -> RegisterRow | None:
        """Return row `n` without the cells that caused `problem`, or None to reject the row."""
        if isinstance(problem, Rejected | Duplicate | Erased):
            return None
        named = {name.partition(".")[0] for name in problem.errors}
        is_guarded = isinstance(problem, Forbidden)
        if member and not named:
            differing = differences(member, self.vault.decrypt(member.personal), row)
            named = {name for name in differing if name in MEMBERSHIP_FIELDS + GUARDED_FIELDS}
        if "left_on" in named and row.left_on and row.left_on < first_day(row.joined_on):
            named = {"joined_on"}
        faults = sorted(named & row.member_fields.keys() - (set() if member else {"unit", "id"}))
        if not faults:
            return None
        cause = "guarded" if is_guarded else "impossible"
        self.findings[n] += [Finding(cause, name) for name in faults]
        if not set(faults).isdisjoint(DEPARTURE_FIELDS):
            self.findings[n] = [each for each in self.findings[n] if each.cause not in LEAVING]
            faults += DEPARTURE_FIELDS
        return row.without(*faults)

    def _reconcile(self, n: int, member: Member, row: RegisterRow) -> CreateResult[Member]:
        if self._is_own_branch(member, row):
            row = replace(row, unit=member.unit)
        row, warnings = self.stale_cells.remove(member, row, self.answers)
        self.findings[n] += warnings
        had_number = member.member_number_index is not None
        trimmed: RegisterRow | None = self._with_departure(n, row, member)
        while trimmed:
            try:
                fields = self._checked_differences(member, trimmed)
                is_changed = bool(fields) and self._apply(member, trimmed, fields)
                break
            except Problem as problem:
                if not (trimmed := self._without_faults(n, trimmed, problem, member)):
                    return CreateResult(member.id, member, problem=problem)
        if row.paid_until and member.awaits_reinstatement:
            self.findings[n].append(Finding("awaits_reinstatement", "paid_until"))
        if row.is_name_partial:
            self.findings[n].append(Finding("half_name", "name"))
        if is_changed:
            self._warn_of_replacements(n, member, had_number)
        return CreateResult(member.id, member, changed=is_changed)

    def _warn_of_replacements(self, n: int, member: Member, had_number: bool) -> None:
        """Warn, because a wrongly mapped column would pass as a valid name or number."""
        for name in self.changed_fields[member.id]:
            if name == "name" or (name == "member_number" and had_number):
                self.findings[n].append(Finding("replaced", name))

    def _appoint(
        self, n: int, outcome: CreateResult[Member], row: RegisterRow
    ) -> CreateResult[Member]:
        member = self.session.get_one(Member, outcome.id)
        roles = RowRoles(self.session, self.tree, self.can_access, self.answers)
        findings = list(roles.start(member, row))
        self.findings[n] += findings
        if outcome.created or all(each.answer in (None, SKIP) for each in findings):
            return outcome
        self.changed_fields.setdefault(member.id, []).append("roles")
        return replace(outcome, changed=True)

    def _is_own_branch(self, member: Member, row: RegisterRow) -> bool:
        """Return whether the row's unit is the branch that the member already belongs to.

        Files from the party's national register name only branches, not the associations inside
        them. Such a row must therefore not move the member out of their association.
        """
        unit = self.tree.get(row.unit or "")
        return (
            unit is not None and unit.kind == "branch" and self.tree.within(member.unit, unit.code)
        )

    def _checked_differences(self, member: Member, row: RegisterRow) -> list[str]:
        """Return the fields that the row would change. Raises a Problem for a forbidden change."""
        if member.status == "erased":
            text = "This member was erased. Remove the row. A new join needs a new id."
            raise Rejected("removed", "id", text)
        if member.status == "merged":
            text = "This member was merged into another one. Remove the row."
            raise Rejected("removed", "body", text)
        if not self.can_access(member.unit):
            # This only happens when the caller replays their own earlier request.
            text = "The member has moved to another unit. Remove the row."
            raise Rejected("other_unit", "unit", text)
        if member.has_code_name:
            return []
        personal = self.vault.decrypt(member.personal)
        fields = differences(member, personal, row)
        is_first_chair = is_first_row(self.vault, member, row)
        if fields:
            check_applicable(member, personal, row, is_identified=is_first_chair)
            self._check_not_erased(member, row)
        return fields

    def _check_not_erased(self, member: Member, row: RegisterRow) -> None:
        """Raise Erased if the row backdates joining into an earlier membership that was erased."""
        if last_day(row.joined_on) < member.joined_on:
            erased = ErasedPeople(self.session, [identifying_indexes(member)])
            if erased.includes(self.tree, member, first_day(row.joined_on), caller_unit()):
                raise Erased

    def _apply(self, member: Member, row: RegisterRow, fields: list[str]) -> bool:
        if fields == ["paid_until"] and member in self.payers and not awaits_import(member):
            record_payment(self.session, member, last_day(row.paid_until))
            self.changed_fields[member.id] = fields
            return True
        with self.session.begin_nested():
            # Another request may have changed the member since the comparison.
            self.session.refresh(member, with_for_update=True)
            if not (fields := self._checked_differences(member, row)):
                return False
            was_member = member.status == "member"
            with with_notice(self.session, member, self.mailed):
                apply_row(self.session, self.tree, self.vault, self.can_access, member, row)
            if not set(fields).isdisjoint(MEMBERSHIP_FIELDS):
                # These changes came from the fee system, so they need not be sent to it.
                delete_changes(self.session, member.id, fields if was_member else PLAIN_FIELDS)
        self.changed_fields[member.id] = fields
        if was_member and member.status == "left":
            self.ended.add(member.id)
        return True


def matched_ids(outcomes: Sequence[CreateResult[Member]]) -> set[UUID]:
    """Return the existing members that rows matched, for the access log.

    Rejected rows count too, because their errors also reveal something about the member.
    """
    matched = {each.id for each in outcomes if each.value is not None}
    for each in outcomes:
        if isinstance(each.problem, Ambiguous):
            matched |= each.problem.member_ids
    return matched - {each.id for each in outcomes if each.created}
