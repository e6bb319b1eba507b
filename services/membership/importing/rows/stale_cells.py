"""Keeps an outdated file from undoing changes made in Samtal, or from shortening a paid period."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.partial_dates import first_day, includes, last_day
from services.membership.importing.files.findings import SKIP, Finding, ask
from services.membership.importing.rows.changes import differences, is_rejoin
from services.membership.importing.rows.schemas import RegisterRow
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import personal_part
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.fee_system.changes import (
    PLAIN_FIELDS,
    Replaced,
    blind_index_of,
    read_replaced,
)
from services.membership.register.merges import POSTAL_ADDRESS


@dataclass(frozen=True)
class StaleCells:
    """Drops imported values that are older than the register's. Call `load` before `remove`."""

    session: Session
    tree: Tree
    vault: Vault
    replaced: dict[UUID, Replaced] = field(default_factory=dict)

    def load(self, members: Iterable[object]) -> None:
        ids = [each.id for each in members if isinstance(each, Member)]
        self.replaced.update(read_replaced(self.session, ids))

    def remove(
        self, member: Member, row: RegisterRow, answers: Mapping[str, str]
    ) -> tuple[RegisterRow, list[Finding]]:
        """Return the row without its outdated cells, and a warning for each removed cell."""
        findings = []
        if _has_paid_late(member, row) and not (row.left_on or row.reason):
            row = replace(row, left_on=member.left_on, reason=member.reason, unit=member.unit)
        if replaced := self.replaced.get(member.id, {}):
            personal = self.vault.decrypt(member.personal)
            before = differences(member, personal, row)
            row = row.without(*self._stale_details(member, personal, row, replaced))
            row = replace(row, **self._current_membership(member, row, replaced))
            after = differences(member, personal, row)
            findings = [
                Finding("newer_here", name)
                for name in before
                if name not in after and name != "reason"
            ]
        if row.paid_until and not includes(row.paid_until, member.paid_until):
            day = last_day(row.paid_until)
            if member.paid_until and day < (member.own_paid_until or member.paid_until):
                return row.without("paid_until"), [*findings, Finding("older_fee", "paid_until")]
            if day > (member.paid_until or date.min) and str(day) in replaced.get("paid_until", ()):
                # The file may repeat a corrected mistake, or the member may have paid since.
                question = Finding("corrected_fee", "paid_until", str(day), choices=[SKIP, "until"])
                findings.append(ask(answers, replace(question, is_open=True)))
                if findings[-1].answer == SKIP:
                    return row.without("paid_until"), findings
            if day.year > clock.today().year + 1:
                findings.append(Finding("distant_fee", "paid_until"))
        return row, findings

    def _stale_details(
        self, member: Member, personal: PersonalData, row: RegisterRow, replaced: Replaced
    ) -> set[str]:
        values = row.member_fields | personal_part(row)
        address = row.fields_as_stored(personal)
        values |= {name: address[name] for name in POSTAL_ADDRESS if name in address}
        stale = {
            name
            for name in (replaced.keys() & row.member_fields.keys()) - set(PLAIN_FIELDS)
            if blind_index_of(self.vault, member.id, name, values[name]) in replaced[name]
        }
        if stale.isdisjoint(POSTAL_ADDRESS):
            return stale
        # If part of the postal address is new, keep all of it, so that two are never mixed.
        others = row.member_fields.keys() - stale
        has_moved = any(
            values[name] != personal.get(name) for name in POSTAL_ADDRESS if name in others
        )
        return stale.difference(POSTAL_ADDRESS) if has_moved else stale

    def _current_membership(
        self, member: Member, row: RegisterRow, replaced: Replaced
    ) -> dict[str, Any]:
        """Return current values to replace the imported row's outdated unit and membership dates.

        A value is outdated if it is in `replaced`, which has each field's earlier values in Samtal.
        """
        cells: dict[str, Any] = {}
        former_units = replaced.get("unit", ())
        if any(self.tree.within(unit, row.unit or "") for unit in former_units):
            cells["unit"] = member.unit
        if row.joined_on and str(first_day(row.joined_on)) in replaced.get("joined_on", ()):
            cells |= {"joined_on": None, "source": None}
        if _is_stale_departure(member, row, replaced.get("left_on", ())):
            cells |= {
                "left_on": member.left_on,
                "reason": member.departure_reason,
                "has_left": False,
            }
            if member.left_on:
                cells["unit"] = member.unit
        return cells


def _is_stale_departure(member: Member, row: RegisterRow, formers: Collection[str]) -> bool:
    """Return whether the row's leaving date is an old value that was later changed in Samtal.

    `formers` has the member's earlier values of `left_on`. An empty string means "had not left".
    """
    if row.left_on:
        return str(row.left_on) in formers
    if row.reason or row.has_left:
        return member.left_on is None and any(formers)
    return "" in formers and not is_rejoin(member, row)


def _has_paid_late(member: Member, row: RegisterRow) -> bool:
    """Return whether the row has a new or current payment, for a membership ended as unpaid."""
    day = last_day(row.paid_until) if row.paid_until else date.min
    is_payment = day >= clock.today() or day > (member.paid_until or date.min)
    return is_payment and member.reason == "unpaid" and not is_rejoin(member, row)
