"""Imports a treasurer's file, which changes only fees and fills in missing member numbers.

A treasurer may not search by contact details or national id number, so rows are never matched by
those. Former members and other units' members are rejected like unknown people, so that the error
does not reveal their membership. The exception is a late payment by somebody ended as unpaid.
"""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import undefer

from infra.database.queries import among_condition
from infra.security import context
from infra.validation.schema import UNSET
from services.membership.importing.findings import Finding, Rejected
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import remaining_record
from services.membership.member_details.name_words import fold_name, typed_words
from services.membership.member_details.same_person import share_a_name
from services.membership.register.lists.search import possible_name_conditions


def match_payers(run: Run, rows: list[WorkingRow]) -> None:
    """Link each row to its member or reject it, and keep only what a treasurer may set."""
    blind_indexes = [run.vault.index("member_number", r.values.member_number or "") for r in rows]
    ids = [row.values.id for row in rows if row.values.id]
    number_condition = among_condition(run.session, Member.member_number_index, blind_indexes)
    query = select(Member).where(number_condition | among_condition(run.session, Member.id, ids))
    query = query.options(undefer(Member.member_number_index))
    by_id: dict[UUID | None, Member] = {}
    by_number: dict[bytes | None, Member] = {}
    # Several records can have one number. Merged records sort first and current members last, and
    # the last one remains in `by_number`.
    query = query.order_by(Member.current_condition(), Member.status != "merged")
    for candidate in run.session.scalars(query).all():
        if run.can_access(remaining_record(run.session, candidate).unit):
            by_id[candidate.id] = candidate
            by_number[candidate.member_number_index] = candidate
    for row, blind_index in zip(rows, blind_indexes, strict=True):
        values = row.values
        member = by_number.get(blind_index) or by_id.get(values.id) or _find_by_name(run, values)
        if member is None or not _may_pay(remaining_record(run.session, member), values):
            text = "No current member matches this row. Ask a registrar to import it."
            row.reject(Rejected("no_current_member", "member_number", text))
        else:
            row.link(member)
            if member.status != "merged":
                _keep_only_fee(run, row)


def _may_pay(member: Member, row: RegisterRow) -> bool:
    """Accept a current member, or one who was ended as unpaid if the row has a payment."""
    if member.has_code_name or not member.may_pay:
        return False
    is_current = member.left_on is None
    return is_current or bool(row.paid_until)


def _find_by_name(run: Run, row: RegisterRow) -> Member | None:
    """Return the member with the row's name, if they lack a member number.

    The row's unit must match too or, if it has none, its joining date. Returns None if the row
    could mean several members, because anybody can join under a paying member's name.
    """
    if not row.name:
        return None
    query = select(Member).where(
        Member.current_condition(),
        *possible_name_conditions(run.vault, Member, typed_words(row.name)),
    )
    if row.member_number:
        query = query.where(Member.member_number_index.is_(None))
    namesakes = [
        member
        for member in run.session.scalars(query)
        if run.can_access(member.unit)
        and _has_same_unit_or_start(run, member, row)
        and fold_name(run.decrypt(member.personal)["name"]) == fold_name(row.name)
    ]
    if len(namesakes) != 1 or namesakes[0].member_number_index is not None:
        return None
    return namesakes[0]


def _has_same_unit_or_start(run: Run, member: Member, row: RegisterRow) -> bool:
    if row.unit:
        return run.tree.within(member.unit, row.unit)
    return bool(row.joined_on) and member.joined == row.joined_on


def _keep_only_fee(run: Run, row: WorkingRow) -> None:
    """Reduce the row to its fee. Its name only verifies the member, and renames nobody."""
    member = row.member
    values = row.values
    personal = run.decrypt(member.personal)
    number = personal.get("member_number")
    is_other_number = number and values.member_number and values.member_number != number
    is_other_name = values.name and not share_a_name(values.name, personal["name"])
    if is_other_number or is_other_name or values.id not in (None, member.id):
        text = "The member with this id or number seems to be another person. Correct the row."
        row.reject(Rejected("other_person", "name", text))
        return
    new_number = UNSET if number else values.member_number
    # Nobody may set their own number, or a later import would give them another's details.
    if new_number and context.current().caller == str(member.id):
        row.findings.append(Finding("guarded", "member_number"))
        new_number = UNSET
    row.values = RegisterRow(
        id=member.id,
        paid_until=values.paid_until,
        member_number=new_number,
        left_on=member.left_on,
        exemption=values.exemption,
    )
