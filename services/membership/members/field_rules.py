"""Declares how each field of a member is updated, merged, hidden, exported and erased."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from operator import or_
from typing import Any

from services.membership.members.models import Member

WELCOME, WRITE = "membership:welcome", "membership:write"


def combine(value: Any, other: Any) -> Any:
    """Return the union of two lists, or else the first value that is not None."""
    if isinstance(value, list) and isinstance(other, list):
        return value + [word for word in other if word not in value]
    return other if value is None else value


def latest(value: Any, other: Any) -> Any:
    return max((day for day in (value, other) if day is not None), default=None)


@dataclass(frozen=True, kw_only=True)
class Column:
    """A column of `Member`."""

    update: str | None = None
    """The scope needed to change the column with PATCH, or None if PATCH cannot change it.

    Every column that PATCH can change can also be set when the member is registered.
    """

    merge: Callable[[Any, Any], Any] | None = None
    """The function that combines two members' values in a merge.

    If it is None, the column is not merged.
    """

    hidden: bool = False
    """Whether the value is hidden from other units if the member has a protected identity."""

    exported: bool = True

    erased: bool = False
    """Whether to reset the column to `empty()` when the member is erased.

    The same reset applies to a duplicate that is merged into another member.
    """

    empty: Callable[[], Any] = lambda: None


@dataclass(frozen=True, kw_only=True)
class Encrypted:
    """The rules for a field in the encrypted `Member.personal` column.

    All such fields are merged with `combine`, hidden for protected members, exported and erased.
    """

    in_requests: bool = True
    """Whether the field appears in registration requests, PATCH requests and responses."""


FIELDS: Mapping[str, Column | Encrypted] = {
    "name": Encrypted(),
    "email": Encrypted(),
    "phone": Encrypted(),
    "street": Encrypted(),
    "postal_code": Encrypted(),
    "city": Encrypted(),
    "language": Encrypted(),
    "personal_number": Encrypted(),
    "birth_date": Encrypted(),
    "union": Encrypted(),
    "affiliations": Encrypted(),
    "member_number": Encrypted(),
    "gender": Encrypted(in_requests=False),
    "interests": Column(update=WELCOME, merge=combine, hidden=True, erased=True, empty=list),
    "competences": Column(update=WELCOME, merge=combine, hidden=True, erased=True, empty=list),
    "recruited_by": Column(update=WRITE, merge=combine, hidden=True, erased=True),
    "paid_until": Column(update=WRITE, merge=latest, erased=True),
    "protected": Column(update=WRITE, merge=or_),
    "prospect_id": Column(merge=combine, erased=True),
    "personal": Column(exported=False, erased=True, empty=bytes),
    "digest": Column(exported=False, erased=True),
    # These columns are kept after erasure, because the membership statistics need them.
    "id": Column(),
    "unit": Column(),
    "joined_unit": Column(),
    "status": Column(),
    "joined_on": Column(),
    "source": Column(),
    "identified_by": Column(),
    "registered_by": Column(),
    "moved_on": Column(),
    "left_on": Column(),
    "leave_reason": Column(),
    "previous_left_on": Column(),
    "merged_into": Column(),
    "revision": Column(),
    "unpublished_until": Column(),
    "imported_on": Column(),
    # `identity_indexes.py` derives the blind indexes from the encrypted fields, and erases them.
    "personal_number_mark": Column(exported=False),
    "name_email_mark": Column(exported=False),
    "name_phone_mark": Column(exported=False),
    "email_mark": Column(exported=False),
    "phone_mark": Column(exported=False),
    "name_birth_mark": Column(exported=False),
    "member_number_mark": Column(exported=False),
}

COLUMNS = {name: rule for name, rule in FIELDS.items() if isinstance(rule, Column)}
ENCRYPTED = {name: rule for name, rule in FIELDS.items() if isinstance(rule, Encrypted)}
PERSONAL_FIELDS = tuple(name for name, rule in ENCRYPTED.items() if rule.in_requests)
UPDATABLE_COLUMNS = tuple(name for name, rule in COLUMNS.items() if rule.update)


def scope_to_update(name: str) -> str:
    """Return the scope needed to change a field with PATCH.

    Encrypted fields also need `membership:personal`.
    """
    return (COLUMNS[name].update if name in COLUMNS else None) or WRITE


def mergeable_values(member: Member) -> dict[str, Any]:
    return {name: getattr(member, name) for name, rule in COLUMNS.items() if rule.merge}


def merged_values(target: Mapping[str, Any], member: Mapping[str, Any]) -> dict[str, Any]:
    """Return the column values that the target member will have after a merge."""
    return {
        name: rule.merge(target[name], member[name]) for name, rule in COLUMNS.items() if rule.merge
    }


def hidden_values() -> dict[str, Any]:
    return {name: rule.empty() for name, rule in COLUMNS.items() if rule.hidden}


def erase_columns(member: Member, *, keep: str | None = None) -> None:
    for name, rule in COLUMNS.items():
        if rule.erased and name != keep:
            setattr(member, name, rule.empty())
