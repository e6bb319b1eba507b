"""Detects when two rows of an imported file describe the same person.

Two rows are compared if they share a key: an id, a personal number, a member number, or a name
together with an e-mail address or a phone number. Suppose that row 2 has Ada Ek, with the member
number 17 and ada@example.org:

    a later row has                what happens to it
    Ada Ek, 17                     It is rejected, as the same person.
    Bo Berg, 17                    It is another person, so it loses the number, with a warning.
    Ada Ek, 18, ada@example.org    The preview rejects it, unless 17 and 18 have been merged.
"""

from typing import Any, NamedTuple

from infra.validation.partial_dates import PartialDate, agree
from services.membership.importing.files.member_cells import Cells
from services.membership.importing.findings import Finding, Rejected
from services.membership.importing.register_row import MEMBER_KEYS
from services.membership.member_details.name_words import fold_name

CONTACT_FIELDS = ("email", "phone")

REPEATS = "repeats"
"""A key in a row's values that is no field, but a note which the preview reads and removes.

It names the earlier row that has the same person under another member number.
"""

Key = tuple[str, str]
"""A field and a value that identify a person, such as ("member_number", "17")."""


class Person(NamedTuple):
    row: int
    words: list[str]
    personal_number: str | None
    born: PartialDate | None
    member_number: str | None

    def has_other_member_number(self, other: "Person") -> bool:
        return bool(self.member_number) and other.member_number not in (None, self.member_number)

    def differs(self, other: "Person") -> bool:
        if self.personal_number and other.personal_number not in (None, self.personal_number):
            return True
        if not agree(self.born, other.born):
            return True
        if not (self.words and other.words):
            return False
        # Surnames can change, so only require that a first name occurs in the other name.
        return self.words[0] not in other.words and other.words[0] not in self.words


class People:
    """The people in the rows that have been read so far."""

    def __init__(self) -> None:
        self._first_by_key: dict[Key, Person] = {}

    def add(self, number: int, cells: Cells) -> None:
        """Reject a repeated person's row, and drop the values that identify an earlier person."""
        values = cells.values
        name = fold_name(values.get("name", ""))
        person = Person(
            number,
            name.split(),
            values.get("personal_number"),
            values.get("birth_date"),
            values.get("member_number"),
        )
        new_keys = []
        for key in _keys_of(name, values):
            field, _ = key
            if first := self._first_by_key.get(key):
                _resolve_shared_key(field, first, person, cells)
            else:
                new_keys.append(key)
        self._first_by_key |= dict.fromkeys(new_keys, person)


def _keys_of(name: str, values: dict[str, Any]) -> list[Key]:
    keys = []
    for field in MEMBER_KEYS:
        if field not in values:
            continue
        if field in CONTACT_FIELDS:
            keys.append((field, f"{name} {values[field]}".casefold()))
        else:
            keys.append((field, str(values[field])))
    return keys


def _resolve_shared_key(field: str, first: Person, person: Person, cells: Cells) -> None:
    """Handle the row of `person`, which has the same value in `field` as the row of `first`."""
    if field == "id":
        raise Rejected.as_repeat(field, first.row)
    if person.differs(first):
        # A father and son may share a name and a phone. Personal numbers keep them apart.
        may_share = field in CONTACT_FIELDS and person.personal_number and first.personal_number
        if not may_share:
            cells.findings.append(Finding("repeated", field))
            del cells.values[field]
    elif person.has_other_member_number(first):
        # The two numbers may belong to merged records, which only the register knows.
        note = {"row": first.row, "field": field, "member_number": first.member_number}
        cells.values.setdefault(REPEATS, note)
    else:
        raise Rejected.as_repeat(field, first.row)
