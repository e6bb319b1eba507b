"""Imports a treasurer's file, which changes only fees and fills in missing member numbers.

A treasurer may not search by contact details or national id number, so rows are never matched by
those. Former members and other units' members are rejected like unknown people, so that the error
does not reveal their membership. The exception is a late payment by somebody ended as unpaid.
"""

from collections.abc import Sequence
from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import undefer

from infra.core.ids import new_id
from infra.database.idempotent_create import CreateResult
from infra.security import context
from infra.validation.schema import UNSET
from services.membership.importing.files.findings import Finding, Rejected
from services.membership.importing.rows.schemas import RegisterRow
from services.membership.importing.rows.use_cases import RegisterImport
from services.membership.member_details.audit_log import record
from services.membership.member_details.formats import fold_name, typed_words
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member
from services.membership.register.lists.search import may_have_name


class FeesImport(RegisterImport):
    """Imports fee payments. A row's name only finds or verifies the member, and renames nobody."""

    def store(self, rows: Sequence[RegisterRow]) -> list[CreateResult[Member]]:
        lock_identities(self.session)
        members = self._find_known(rows)
        self._prepare(members, rows)
        outcomes = [self._store_fee(n, members[n], row) for n, row in enumerate(rows)]
        return self._finish_fees(rows, outcomes)

    def _find_known(self, rows: Sequence[RegisterRow]) -> list[Member | None]:
        blind_indexes = [self.vault.index("member_number", row.member_number or "") for row in rows]
        ids = [row.id for row in rows if row.id]
        query = (
            select(Member)
            .options(undefer(Member.member_number_index))
            .where(Member.member_number_index.in_(blind_indexes) | Member.id.in_(ids))
        )
        members: dict[object, Member] = {}
        # Sort current members last, so that they replace former members with the same number.
        for member in self.session.scalars(query.order_by(Member.is_current())):
            if self.can_access(member.unit):
                members[member.id] = members[member.member_number_index] = member
        return [
            members.get(blind_index) or (row.id and members.get(row.id)) or self._find_by_name(row)
            for row, blind_index in zip(rows, blind_indexes, strict=True)
        ]

    def _find_by_name(self, row: RegisterRow) -> Member | None:
        """Return the member with the row's name, if they lack a member number.

        The row's unit must match too, or else its joining date. Returns None if the row could mean
        several members, because anybody can join under a paying member's name.
        """
        if not row.name:
            return None
        query = select(Member).where(
            Member.is_current(), *may_have_name(self.vault, Member, typed_words(row.name))
        )
        if row.member_number:
            query = query.where(Member.member_number_index.is_(None))
        namesakes = [
            member
            for member in self.session.scalars(query)
            if self.can_access(member.unit)
            and (
                self.tree.within(member.unit, row.unit)
                if row.unit
                else row.joined_on and member.joined == row.joined_on
            )
            and fold_name(self.vault.decrypt(member.personal)["name"]) == fold_name(row.name)
        ]
        if len(namesakes) != 1 or namesakes[0].member_number_index is not None:
            return None
        return namesakes[0]

    def _store_fee(self, n: int, member: Member | None, row: RegisterRow) -> CreateResult[Member]:
        may_pay = member and member.may_pay and (row.paid_until or not member.left_on)
        if member is None or not may_pay or member.has_code_name:
            text = "No current member matches this row. Ask a registrar to import it."
            return CreateResult(
                new_id(), problem=Rejected("no_current_member", "member_number", text)
            )
        personal = self.vault.decrypt(member.personal)
        number, words = personal.get("member_number"), fold_name(personal["name"]).split()
        is_other_number = number and row.member_number and row.member_number != number
        is_other_name = row.name and set(fold_name(row.name).split()).isdisjoint(words)
        if is_other_number or is_other_name or row.id not in (None, member.id):
            text = "The member with this id or number seems to be another person. Correct the row."
            return CreateResult(member.id, member, problem=Rejected("other_person", "name", text))
        new_number = UNSET if number else row.member_number
        # Nobody may set their own number, or a later import would give them another's details.
        if new_number and context.current().caller == str(member.id):
            self.findings[n].append(Finding("guarded", "member_number"))
            new_number = UNSET
        was_confirmed = member.confirmed_at is not None
        fee = RegisterRow(id=member.id, paid_until=row.paid_until, member_number=new_number)
        outcome = self._reconcile(n, member, replace(fee, left_on=member.left_on))
        if not was_confirmed and member.confirmed_at is not None:
            record(self.session, "member_confirmed", member.unit, [member.id])
        return outcome
