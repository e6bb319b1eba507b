"""Applies an imported row to a member, publishing the same events as the regular API."""

from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Invalid, invalid
from infra.organisation.tree import Tree
from services.membership.checks import Reaches
from services.membership.lifecycle.corrections import correct_membership
from services.membership.lifecycle.updates import update_member
from services.membership.lifecycle.use_cases import end_membership, rejoin_member, transfer_member
from services.membership.members.field_rules import PERSONAL_FIELDS, UPDATABLE_COLUMNS
from services.membership.members.models import Member
from services.membership.members.schemas import (
    CorrectionRequest,
    LeaveRequest,
    MemberPatch,
    RejoinRequest,
    TransferRequest,
)
from services.membership.personal_data.vault import Vault
from services.membership.register.differences import differences, is_return
from services.membership.register.first_chair import is_first_row
from services.membership.register.schemas import RegisterRow


def apply_row(
    session: Session, tree: Tree, vault: Vault, reaches: Reaches, member: Member, row: RegisterRow
) -> None:
    """Update a member to match the imported row.

    The caller must hold the lock on the member. Raises a Problem if the row cannot be applied. The
    caller must then roll back the transaction.
    """
    if row.joined_on and is_return(member, row):
        unit, source = row.unit or member.unit, row.source or "import"
        request = RejoinRequest(unit=unit, joined_on=row.joined_on, source=source)
        rejoin_member(session, tree, member.id, request, imported=True)
    else:
        is_first = is_first_row(vault, member, row)
        if is_first:
            member.recruited_by = None
        _correct(session, tree, reaches, member, row, is_first=is_first)
    if member.status == "member":
        _move_and_leave(session, tree, member, row)
    fields = differences(member, vault.decrypt(member.personal), row)
    updatable = (*PERSONAL_FIELDS, *UPDATABLE_COLUMNS)
    details = {name: getattr(row, name) for name in fields if name in updatable}
    if remaining := [name for name in fields if name not in details]:
        text = "An import cannot change this field of the member. Correct the row, or the member."
        raise Invalid("Some fields cannot be changed.", {name: [text] for name in remaining})
    if details:
        update_member(session, member.id, MemberPatch(**details), vault, "import")


def _correct(
    session: Session,
    tree: Tree,
    reaches: Reaches,
    member: Member,
    row: RegisterRow,
    *,
    is_first: bool,
) -> None:
    names = ["joined_on", "source"]
    if is_first and not member.moved_on:
        names.append("unit")
    if member.status == "left":
        # A correction changes the member's original unit, so correct `unit` only if the member was
        # never transferred.
        names += ["left_on", "reason"] if member.moved_on else ["left_on", "reason", "unit"]
    wrong = {
        name: value
        for name, value in row.stated.items()
        if name in names and value != getattr(member, name)
    }
    if not wrong:
        return
    if not reaches(member.joined_unit):
        text = "The token does not reach the unit that the member joined. Use one of a unit above."
        raise invalid(next(iter(wrong)), text)
    correct_membership(session, tree, member, CorrectionRequest(**wrong))


def _move_and_leave(session: Session, tree: Tree, member: Member, row: RegisterRow) -> None:
    """Transfer the member and end their membership, if the imported row says so.

    Imported rows have no transfer date. The transfer uses the row's leaving date, or today if there
    is none.
    """
    if row.left_on:
        member.check_leave_day(row.left_on)
    if row.unit and row.unit != member.unit:
        transfer = TransferRequest(unit=row.unit, on=row.left_on or clock.today())
        _, is_new = transfer_member(session, tree, member.id, transfer)
        if not is_new:
            raise invalid("unit", "The member moved there and back today. Try again tomorrow.")
    if row.left_on and row.reason:
        end_membership(session, member.id, LeaveRequest(left_on=row.left_on, reason=row.reason))
