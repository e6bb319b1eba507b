"""Says whether two sets of details are one person, be they a member's, a prospect's or a form's.

They must have the same e-mail address or telephone number, and the same first name:

    Karin Berg, 070-123 45 67    "Lind, Karin", 070-123 45 67    the same person
    Karin Berg, 070-123 45 67    "Berg, Erik", 070-123 45 67     two people
    Karin Berg, 070-123 45 67    no name, 070-123 45 67          the same person

The surname is not compared, because people leave it out or change it. A public form is matched by
its e-mail address and never by its telephone number, because only a mailbox can be confirmed.

The import goes by numbers (`identities.py`), and checks a match with the last three functions here.
"""

import re
from collections.abc import Mapping
from typing import Any, Protocol

from sqlalchemy import ColumnElement, false, or_, true

from services.membership.member_details.name_words import (
    first_name_of,
    name_parts,
    typed_words,
    words_of_name,
)

SAME_SOUNDS = (
    ("ch|c|q", "k"),
    ("ph", "f"),
    ("th", "t"),
    ("w", "v"),
    ("z", "s"),
    ("(?<=[ao])e", ""),
    (r"(.)\1", r"\1"),
)


class Sender(Protocol):
    """A row with the blind indexes of an e-mail address and a first name."""

    email_index: Any
    first_name_index: Any


class Person(Sender, Protocol):
    phone_index: Any


def same_person_condition(table: type[Person], other: Person) -> ColumnElement[bool]:
    """SQL condition: the table's row and `other` are one person."""
    return or_(*same_person_conditions(table, other))


def same_person_conditions(
    table: type[Person], other: Person | type[Person]
) -> list[ColumnElement[bool]]:
    """The two ways to be one person, for a query in which each needs its own index."""
    name_condition = same_first_name_condition(table, other.first_name_index)
    return [
        _equal(table.email_index, other.email_index) & name_condition,
        _equal(table.phone_index, other.phone_index) & name_condition,
    ]


def same_first_name_condition(table: type[Sender], first_name_index: Any) -> ColumnElement[bool]:
    """SQL condition: the table's row has this first name, or one of the two names is unknown."""
    if first_name_index is None:
        return true()
    # The comparison is NULL if a name is unknown.
    return _equal(table.first_name_index, first_name_index).is_not(False)


def same_sender_condition(forms: type[Sender], person: Sender) -> ColumnElement[bool]:
    """SQL condition: the form is the person's. Without a name, it could be any relative's."""
    name_condition = _equal(forms.first_name_index, person.first_name_index)
    return _equal(forms.email_index, person.email_index) & name_condition


def _equal(column: ColumnElement[bytes], other: Any) -> ColumnElement[bool]:
    return false() if other is None else column == other


def is_same_sender(form: Mapping[str, Any], person: Mapping[str, Any]) -> bool:
    """Like `same_sender_condition`, for decrypted details."""
    # The blind index would make two mailboxes equal if one has "ß" where the other has "ss".
    email = (form.get("email") or "").lower()
    has_email = bool(email) and email == (person.get("email") or "").lower()
    return has_email and first_name_of(form.get("name")) == first_name_of(person.get("name"))


def is_same_name(name: str, other: str) -> bool:
    """Return whether two names are the same apart from spelling, word order or extra names.

    A family may share an e-mail address, so a common surname or a similar first name is not enough.
    """
    shorter, longer = sorted((_sounds(name), _sounds(other)), key=len)
    return shorter <= longer and len(shorter) >= min(2, len(longer))


def _sounds(name: str) -> set[str]:
    text = " ".join(typed_words(name))
    for pattern, replacement in SAME_SOUNDS:
        text = re.sub(pattern, replacement, text)
    return set(text.split())


def is_part_of_name(name: str, full_name: str) -> bool:
    """Return whether `name` has at least two words, and all of them occur in `full_name`.

    For example, "Annakarin Berg" is part of "Anna-Karin Maria Berg".
    """
    words = typed_words(name)
    return len(words) > 1 and words <= words_of_name(full_name)


def share_a_name(name: str, other: str) -> bool:
    """Return whether a first, middle or last name is in both, as after a change of surname."""
    parts = {first_name_of(part) for part in name_parts(name)} - {""}
    return not parts.isdisjoint(map(first_name_of, name_parts(other)))
