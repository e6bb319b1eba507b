"""Compares an imported row with its member, and applies it with the same events as the API."""

from collections.abc import Sequence
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock, context
from infra.errors import Invalid, Problem, invalid
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_before
from infra.validation.partial_dates import first_day
from services.membership.importing.rows.first_chair import is_first_row
from services.membership.importing.rows.schemas import RegisterRow
from services.membership.member_details.formats import birth_date_of, fold_name
from services.membership.member_details.member import (
    PERSONAL_FIELDS,
    UPDATABLE_COLUMNS,
    Member,
    MemberPatch,
    personal_part,
)
from services.membership.member_details.permissions import Reaches
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.posts.assignments import AssignmentRequest, start_assignment
from services.membership.posts.holders import APPOINT_SCOPE
from services.membership.posts.models import Assignment
from services.membership.register.corrections import CorrectionRequest, correct_membership
from services.membership.register.memberships import (
    LeaveRequest,
    RejoinRequest,
    TransferRequest,
    end_membership,
    rejoin_member,
    transfer_member,
)
from services.membership.register.updates import update_member


def differences(member: Member, personal: PersonalData, row: RegisterRow) -> list[str]:
    """Return the names of the fields in which the imported row differs from the member.

    The result includes "left_on" if the member has left the party but the row does not say so.
    """
    encrypted: dict[str, Any] = dict(personal_part(row))
    fields = []
    for name, value in row.member_fields.items():
        if name in PERSONAL_FIELDS:
            is_same = _is_same(encrypted[name], personal.get(name))
        else:
            is_same = _is_same(value, getattr(member, name))
        if not is_same:
            fields.append(name)
    if member.left_on and not (row.left_on or row.reason):
        fields.append("left_on")
    return fields


def _is_same(value: Any, stored: Any) -> bool:
    return set(value) == set(stored or ()) if isinstance(value, list) else bool(value == stored)


def is_rejoin(member: Member, row: RegisterRow) -> bool:
    """Return whether the row describes a new membership that began after the member left."""
    if member.left_on is None or row.joined_on is None:
        return False
    return row.joined_on >= member.left_on and row.joined_on != member.joined_on


def check_applicable(
    member: Member, personal: PersonalData, row: RegisterRow, *, is_identified: bool
) -> None:
    """Raise Invalid if the imported row cannot be applied to this member.

    For example, the row may be outdated or describe another person.
    """
    if row.id not in (None, member.id):
        raise invalid("id", "This person is registered with another id. Correct or remove the id.")
    if not is_identified:
        _check_same_person(member, personal, row)
    _check_not_outdated(member, row)
    if row.joined_on and row.joined_on != member.joined_on:
        birth_date = row.birth_date or personal.get("birth_date")
        number = row.personal_number or personal.get("personal_number")
        if born := birth_date_of(birth_date, number):
            check_not_before("joined_on", row.joined_on, first_day(born), "the member was born")
    if member.left_on is None or is_rejoin(member, row):
        if row.left_on and not row.reason:
            raise invalid("reason", "A leave needs a reason. Add it.")
        if row.reason and not row.left_on:
            raise invalid("left_on", "A leave needs a day. Add it.")


def _check_same_person(member: Member, personal: PersonalData, row: RegisterRow) -> None:
    if _seems_another_person(member, personal, row):
        raise invalid(
            "personal_number" if row.personal_number else "name",
            "The member with this id or member number seems to be another person. "
            "Correct the row, or change the member.",
        )


def _seems_another_person(member: Member, personal: PersonalData, row: RegisterRow) -> bool:
    """Return whether the imported row appears to describe a different person.

    A matching member number is not proof, because two source registers can assign the same number
    to different people.
    """
    name, stored_name = fold_name(row.name or ""), fold_name(personal["name"])
    is_other_join = row.joined_on not in (None, member.joined_on)
    if row.personal_number and personal.get("personal_number"):
        is_other_number = row.personal_number != personal["personal_number"]
        return is_other_number and (name != stored_name or is_other_join)
    if row.id or name in ("", stored_name):
        return False
    return is_other_join or set(name.split()).isdisjoint(stored_name.split())


def _check_not_outdated(member: Member, row: RegisterRow) -> None:
    if is_rejoin(member, row):
        if member.leave_reason == "death":
            raise invalid("joined_on", "The member has died. If that is wrong, void the leave.")
    elif member.left_on and not (row.left_on or row.reason):
        raise invalid(
            "left_on",
            f"The member left on {member.left_on}, but the row has no leave. Add it, or use the "
            "day of their return as `joined_on`. If the leave was a mistake, void it.",
        )
    elif ended_on := member.previous_left_on:
        is_earlier_join = row.joined_on and row.joined_on < ended_on
        if is_earlier_join or (row.left_on and row.left_on <= ended_on):
            raise invalid(
                "joined_on" if is_earlier_join else "left_on",
                f"The row is about an earlier membership. The member joined again on "
                f"{member.joined_on}. Use the days of the latest membership.",
            )


def apply_row(
    session: Session, tree: Tree, vault: Vault, reaches: Reaches, member: Member, row: RegisterRow
) -> None:
    """Update a member to match the imported row.

    The caller must hold the lock on the member. Raises a Problem if the row cannot be applied. The
    caller must then roll back the transaction.
    """
    if row.joined_on and is_rejoin(member, row):
        unit, source = row.unit or member.unit, row.source or "import"
        request = RejoinRequest(unit=unit, joined_on=row.joined_on, source=source)
        rejoin_member(session, tree, member, request, imported=True)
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
        update_member(session, member, MemberPatch(**details), vault, "import")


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
        for name, value in row.member_fields.items()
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
        _, is_new = transfer_member(session, tree, member, transfer)
        if not is_new:
            raise invalid("unit", "The member moved there and back today. Try again tomorrow.")
    if row.left_on and row.reason:
        end_membership(session, member, LeaveRequest(left_on=row.left_on, reason=row.reason))


def missing_posts(
    session: Session, tree: Tree, member: Member, row: RegisterRow
) -> list[AssignmentRequest]:
    """Return the row's posts that the member does not hold.

    Raises Invalid for a post that has ended, so that an old file gives nobody their rights back.
    """
    branches = [code for code in tree.path(member.unit) if tree.check_known(code).kind == "branch"]
    unit = row.post_unit or next(iter(branches), member.unit)
    requests = []
    for role in dict.fromkeys(row.posts or ()):
        query = select(Assignment.ended_on).filter_by(member_id=member.id, unit=unit, role=role)
        ends = session.scalars(query).all()
        if None in ends:
            continue
        if any(end and (row.post_started_on or end) <= end for end in ends):
            text = "The member's post has ended. Remove it, or give a later `post_started_on`."
            raise invalid("posts", text)
        day = row.post_started_on or clock.today()
        requests.append(
            AssignmentRequest(member_id=member.id, unit=unit, role=role, started_on=day)
        )
    return requests


def start_posts(
    session: Session, tree: Tree, reaches: Reaches, requests: Sequence[AssignmentRequest]
) -> None:
    """Start the posts, by the rules of an appointment. Raises Invalid if one is refused."""
    about = context.current()
    for request in requests:
        if about.unit is not None and not (APPOINT_SCOPE in about.scopes and reaches(request.unit)):
            text = "Only a chair of the post's unit, or above it, can give it. Leave it out."
            raise invalid("posts", text)
        try:
            start_assignment(session, tree, request, imported=True)
        except Problem as problem:
            raise invalid("posts", problem.detail) from problem
