"""Parses and validates a cell that holds one of a member's details, such as a name or a date."""

import re
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from marshmallow import ValidationError

from infra.localisation import clock
from infra.localisation.country.countries import find_country
from infra.tables.cells import restore
from infra.tables.fields import convert
from infra.validation.partial_dates import with_precision
from infra.validation.schema import schema_of
from services.membership.importing.field_types import FIELD_TYPES
from services.membership.importing.files import spellings
from services.membership.importing.files.days import Days
from services.membership.importing.files.spellings import WORDS, fold_words
from services.membership.importing.findings import Finding
from services.membership.importing.register_row import RegisterRow
from services.membership.member_details.schemas import UnionRequest

FIELDS = schema_of(RegisterRow).fields | {
    f"union.{name}": field for name, field in schema_of(UnionRequest).fields.items()
}
FIELDS |= dict.fromkeys(("first_name", "last_name", "care_of", "house_number"), FIELDS["name"])

SEVERAL = {
    "email": re.compile(r"[^\s,;/<>:()]+@[^\s,;/<>()]*\w"),
    "phone": re.compile(r"\+?\d[-\d ()]{5,}\d"),
}
"""Patterns that extract the values from a cell with extra text, such as a second phone number."""

POSTAL_LINE = re.compile(r"(\d[\d ]{2,6}\d) (\D{3,})")
WHOLE_ADDRESS = re.compile(rf"(.+), ?{POSTAL_LINE.pattern}")


@lru_cache(maxsize=8192)
def _parse_plain(field: str, text: str) -> object:
    """Validate a cell. The cache saves time, since names, postcodes and towns recur in a file."""
    if FIELD_TYPES.get(field) != "boolean" and WORDS["nothing"].fullmatch(text):
        raise ValueError("a placeholder")
    return FIELDS[field].deserialize(convert(text, FIELD_TYPES.get(field, "string")))


@dataclass
class FieldCells:
    """Reads a row's ordinary cells into the row's `values` and `findings`."""

    days: Days
    values: dict[str, Any]
    findings: list[Finding]

    def read(self, field: str, text: str) -> None:
        """Store the cell's value. Raises ValueError or ValidationError if it is unreadable."""
        match field:
            case "name":
                self._read_name(field, text)
            case "member_number":
                self._read_number(field, text)
            case "recruited_by":
                self._store("recruiter_number", text)
            case "email" | "phone":
                self._read_contact(field, text)
            case "street" | "postal_code" | "city":
                self._read_address(field, text)
            case "interests" | "competences" | "affiliations":
                self._read_words(field, text)
            case "union.consent_at":
                self._read_consent(field, text)
            case "gender" | "country" | "language":
                self._store(field, _as_code(field, text))
            case _ if FIELD_TYPES.get(field) == "date":
                self._read_day(field, text)
            case _:
                self._read_plain(field, text)

    def _store(self, field: str, value: object) -> None:
        self.values[field] = FIELDS[field].deserialize(value)

    def _read_plain(self, field: str, text: str) -> None:
        self.values[field] = _parse_plain(field, text)

    def _read_name(self, field: str, text: str) -> None:
        """Turn "Ek, Ada" into "Ada Ek", but not "Ada Ek, Jr.". Split off any "c/o Berg"."""
        name, *care_of = WORDS["care_of"].split(text, maxsplit=1)
        if care_of:
            self.values.setdefault("care_of", care_of[0])
        last, _, first = name.strip(" ,").partition(", ")
        is_surname_first = first and "," not in first and not first.endswith(".")
        self._read_plain(field, f"{first} {last}" if is_surname_first else name.strip(" ,"))

    def _read_number(self, field: str, text: str) -> None:
        # Refuse a word such as "new", or all rows with that word would match the same member.
        if not re.search("[1-9]", text):
            raise ValueError("no number")
        self._store(field, text)

    def _read_contact(self, field: str, text: str) -> None:
        """Store the whole cell if it is valid, and otherwise the first value that occurs in it."""
        with suppress(ValidationError):
            self._store(field, text)
            return
        first, *others = SEVERAL[field].findall(text) or [text]
        # "anna ek@example.org" may lack a full stop, and "ek@example.org" is somebody else.
        if field == "email" and re.search(rf"\w {re.escape(first)}", text):
            raise ValueError("a space in the address")
        self._store(field, restore(field, first))
        if others:
            self.findings.append(Finding("several", field))

    def _read_address(self, field: str, text: str) -> None:
        """Read a part of an address, or split a cell such as "Storgatan 1, 222 22 Lund"."""
        if field == "street":
            match = WHOLE_ADDRESS.fullmatch(text)
            names = ["street", "postal_code", "city"]
        else:
            match = POSTAL_LINE.fullmatch(text)
            names = ["postal_code", "city"]
        if match:
            for name, part in zip(names, match.groups(), strict=True):
                self._store(name, part)
        elif field == "postal_code" and not re.search(r"\d", text):
            raise ValueError("no postcode")
        else:
            self._read_plain(field, text)

    def _read_day(self, field: str, text: str) -> None:
        years_ahead = 1 if field in ("joined_on", "left_on") else 0
        day = self.days.read(text, self.findings, years_ahead, is_birth=field == "birth_date")
        if field == "left_on":
            # A month or year counts as its last day. If it has not ended, its first day is used,
            # since a departure in the future would be ignored.
            self.values[field] = day.last if day.last <= clock.today() else day.first
        elif field == "union.consent_at":
            self._store(field, f"{day.first}T00:00:00Z")
        else:
            is_partial = field in ("joined_on", "birth_date")
            self.values[field] = with_precision(*day) if is_partial else day.first

    def _read_consent(self, field: str, text: str) -> None:
        """Read the time of a consent, or else its day."""
        try:
            self._store(field, text)
        except ValidationError:
            self._read_day(field, text)

    def _read_words(self, field: str, text: str) -> None:
        known = spellings.SIDE_ORGANISATIONS if field == "affiliations" else spellings.VOCABULARY
        parts = filter(None, map(str.strip, re.split("[|,;]", text)))
        words = [known.get(fold_words(part), part.lower()) for part in parts]
        self._store(field, list(dict.fromkeys(words)))


def _as_code(field: str, text: str) -> str:
    """Translate a country, language or gender to its code, such as "Sweden" to "SE"."""
    if field == "country":
        return find_country(text) or text
    if field == "language":
        return spellings.LANGUAGES.get(fold_words(text), text)
    known = (gender for gender in ("woman", "man", "other") if WORDS[gender].fullmatch(text))
    return next(known, text.lower())
