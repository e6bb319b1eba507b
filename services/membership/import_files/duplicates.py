"""Detects duplicate people or conversation reports within an imported file."""

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from infra.errors import invalid
from infra.organisation.tree import ROOT
from services.membership.personal_data.normalisation import fold_name, normalise_personal_number

NOT_NATIONAL_DIGIT = re.compile(r"^(?:\+|00)46|[^0-9]")

CONTACT_FIELDS: dict[str, Callable[[str], str]] = {
    "email": str.casefold,
    # Parsing each number with the phone number library would double the time to read a member file.
    "phone": lambda text: NOT_NATIONAL_DIGIT.sub("", text).lstrip("0"),
}
"""Functions that normalise each contact field for comparison.

Two rows are duplicates if they have the same name and share an e-mail address or phone number.
"""


class FirstRow(NamedTuple):
    number: int
    personal_number: str | None


class Duplicates:
    """Detects duplicate rows within one file.

    The service would not reject a duplicate. It would treat the row as a record that already
    exists, and might overwrite that record.
    """

    def __init__(self) -> None:
        self._first_rows: dict[tuple[str, str], FirstRow] = {}

    def check(self, number: int, body: Mapping[str, Any]) -> None:
        """Raise Invalid if an earlier row describes the same person or record."""
        identities = dict(_identities(body))
        row = FirstRow(number, identities.get("personal_number"))
        for field, value in identities.items():
            first = self._first_rows.get((field, value), row)
            # A father and son may share a name and a phone number.
            are_namesakes = len({first.personal_number, row.personal_number} - {None}) > 1
            if first.number < number and not (field in CONTACT_FIELDS and are_namesakes):
                what = "name and value" if field in CONTACT_FIELDS else "value"
                raise invalid(field, f"Row {first.number} has the same {what}. Keep one of them.")
        for identity in identities.items():
            self._first_rows.setdefault(identity, row)


def _identities(body: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    if "id" in body:
        yield "id", body["id"].lower()
    if "member_id" in body:
        completion = (body["member_id"], body.get("session_id"), body.get("completed_on"))
        yield "member_id", str(completion).lower()
    if number := _normalised(normalise_personal_number, body.get("personal_number")):
        yield "personal_number", number
    if "member_number" in body:
        yield "member_number", body["member_number"]
    # Each unit below the party has only one welcome officer.
    unit = body.get("post_unit") or body.get("unit")
    if "welcome_officer" in body.get("posts", ()) and unit and unit != ROOT:
        yield "posts", unit
    for field, normalise in CONTACT_FIELDS.items():
        if "name" in body and (value := _normalised(normalise, body.get(field))):
            yield field, f"{fold_name(body['name'])} {value}"


def _normalised(normalise: Callable[[str], str], text: str | None) -> str | None:
    """Return the normalised value, or None if it is empty or invalid.

    The service rejects invalid values later, with a better error message.
    """
    try:
        return normalise(text) if text else None
    except ValueError:
        return None
