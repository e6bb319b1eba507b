"""Compares an imported row with the stored member, and rejects invalid changes."""

from typing import Any

from infra.errors import invalid
from infra.validation.date_checks import check_not_before
from services.membership.members.field_rules import PERSONAL_FIELDS
from services.membership.members.models import Member
from services.membership.members.personal_details import personal_part
from services.membership.personal_data.normalisation import birth_date_of, fold_name
from services.membership.personal_data.vault import PersonalData
from services.membership.register.schemas import RegisterRow


def differences(member: Member, personal: PersonalData, row: RegisterRow) -> list[str]:
    """Return the names of the fields in which the imported row differs from the member.

    The result includes "left_on" if the member has left the party but the row does not say so.
    """
    encrypted: dict[str, Any] = dict(personal_part(row))
    fields = []
    for name, value in row.stated.items():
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


def is_return(member: Member, row: RegisterRow) -> bool:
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
    if member.protected and row.protected is False:
        raise invalid("protected", "An import removes no protection. Change the member instead.")
    if row.joined_on and row.joined_on != member.joined_on:
        birth_date = row.birth_date or personal.get("birth_date")
        number = row.personal_number or personal.get("personal_number")
        if born := birth_date_of(birth_date, number):
            check_not_before("joined_on", row.joined_on, born, "the member was born")
    if member.left_on is None or is_return(member, row):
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
    if is_return(member, row):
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
