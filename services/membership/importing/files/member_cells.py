"""Reads a row's cells, one at a time. A cell that cannot be read is left out, and reported."""

import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from datetime import date
from typing import Any

from marshmallow import ValidationError

from infra import clock
from infra.spreadsheets.cells import restore
from infra.spreadsheets.fields import convert
from infra.validation.partial_dates import first_day, with_precision
from infra.validation.schema import schema_of
from services.membership.importing.files import spellings
from services.membership.importing.files.days import Day, Days
from services.membership.importing.files.findings import SKIP, Finding, ask
from services.membership.importing.files.spellings import WORDS, fold_words
from services.membership.importing.rows.schemas import FIELD_TYPES, RegisterRow
from services.membership.member_details.schemas import UnionRequest

FIELDS = schema_of(RegisterRow).fields | {
    f"union.{name}": field for name, field in schema_of(UnionRequest).fields.items()
}
FIELDS |= dict.fromkeys(("first_name", "last_name", "care_of"), FIELDS["name"])

OFTEN_EMPTY = ("left_on", "reason", "union.organisation", "care_of", "affiliations")
"""The columns in which a dash or a "no" is read as an empty cell, without a warning."""

SEVERAL = {
    "email": re.compile(r"[^\s,;/<>:()]+@[^\s,;/<>()]*\w"),
    "phone": re.compile(r"\+?\d[-\d ()]{5,}\d"),
}
"""Patterns that extract the values from a cell with extra text, such as a second phone number."""

POSTAL_LINE = re.compile(r"(\d[\d ]{2,6}\d) (\D{3,})")
WHOLE_ADDRESS = re.compile(rf"(.+), ?{POSTAL_LINE.pattern}")
YEARS = re.compile(r"\b20\d\d\b")
MAX_YEARS_PAID = 10
MIN_ABBREVIATION = 3

EPOCH = date(1970, 1, 1)
"""The date that many programs write in place of an unknown date."""


class Cells:
    """Parses one imported row's cells into member fields (`values`) and warnings (`findings`)."""

    def __init__(self, days: Days, answers: Mapping[str, str]) -> None:
        self.values: dict[str, Any] = {}
        self.findings: list[Finding] = []
        self._days, self._answers = days, answers

    def read(self, field: str, text: str, header: str) -> None:
        if field == "reason" and self._read_status(text, header):
            return
        if field.endswith("name") and WORDS["dead"].search(text):
            self.values["reason"], text = "death", WORDS["dead"].sub("", text).strip()
        if field in OFTEN_EMPTY and WORDS["nothing"].fullmatch(text):
            return
        try:
            text = restore("name" if field.endswith("_name") else field, text)
            if field == "paid_until":
                self.read_paid(text, header)
            elif field not in self.values:
                READERS.get(field, Cells.read_plain)(self, field, text)
        except (ValueError, OverflowError, ValidationError):
            self.findings.append(Finding("unreadable", field, text))

    def combine(self) -> None:
        """Combine the cells that form one field, such as the first and the last name."""
        values = self.values
        parts = [values.pop(part) for part in ("first_name", "last_name") if part in values]
        if parts:
            self.read("name", " ".join(parts), "")
        if len(parts) == 1 and "name" in values:
            values["is_name_partial"] = True
        is_plain_departure = "left_on" in values and not values.keys() & {"reason", "has_left"}
        # A departure before the joining date means that the person has since rejoined.
        if is_plain_departure and values["left_on"] < first_day(values.get("joined_on")):
            self.findings.append(Finding("impossible", "left_on", str(values.pop("left_on"))))
        if care_of := values.pop("care_of", None):
            street = values.pop("street", "")
            care_of = WORDS["care_of"].sub("", care_of).strip()
            self.read("street", ", ".join(filter(None, [f"c/o {care_of}", street])), "")
        union = {name[6:]: values.pop(name) for name in list(values) if name.startswith("union.")}
        if "organisation" in union and "consent_at" not in union:
            choices = [SKIP, "consented"]
            if self._ask(Finding("union", "union.organisation", choices=choices)) != SKIP:
                union["consent_at"] = clock.now()
        if {"organisation", "consent_at"} <= union.keys():
            values["union"] = union

    def _read_status(self, text: str, header: str) -> bool:
        """Read a yes or no that says whether the person is a member. Returns True if handled."""
        if WORDS["still_member"].fullmatch(fold_words(header)):
            if WORDS["denial"].search(text):
                self.values["has_left"] = True
                return True
            return bool(WORDS["yes"].fullmatch(text))
        # The status "unpaid" means that the fee is late, and not that the member has left.
        return bool(WORDS["status"].search(header) and WORDS["no"].fullmatch(text))

    def _ask(self, question: Finding) -> str | None:
        self.findings.append(ask(self._answers, question))
        return self.findings[-1].answer

    def _store(self, field: str, value: object) -> None:
        self.values[field] = FIELDS[field].deserialize(value)

    def read_plain(self, field: str, text: str) -> None:
        if FIELD_TYPES.get(field) != "boolean" and WORDS["nothing"].fullmatch(text):
            raise ValueError("a placeholder")
        self._store(field, convert(text, FIELD_TYPES.get(field, "string"), None))

    def read_name(self, field: str, text: str) -> None:
        name, *care_of = WORDS["care_of"].split(text, maxsplit=1)
        if care_of:
            self.values.setdefault("care_of", care_of[0])
        last, _, first = name.strip(" ,").partition(", ")
        is_turned = first and "," not in first and not first.endswith(".")
        self.read_plain(field, f"{first} {last}" if is_turned else name.strip(" ,"))

    def read_number(self, field: str, text: str) -> None:
        # Refuse a word such as "new", or all rows with that word would match the same member.
        if not re.search("[1-9]", text):
            raise ValueError("no number")
        self._store(field, text)

    def read_contact(self, field: str, text: str) -> None:
        with suppress(ValidationError):
            return self._store(field, text)
        first, *others = SEVERAL[field].findall(text) or [text]
        # "anna ek@example.org" may lack a full stop, and "ek@example.org" is somebody else.
        if field == "email" and re.search(rf"\w {re.escape(first)}", text):
            raise ValueError("a space in the address")
        self._store(field, restore(field, first))
        if others:
            self.findings.append(Finding("several", field))
        return None

    def read_address(self, field: str, text: str) -> None:
        pattern = WHOLE_ADDRESS if field == "street" else POSTAL_LINE
        match = pattern.fullmatch(text)
        if match:
            names = ("street", "postal_code", "city")[-pattern.groups :]
            for name, part in zip(names, match.groups(), strict=True):
                self._store(name, part)
        elif field == "postal_code" and not re.search(r"\d", text):
            raise ValueError("no postcode")
        else:
            self.read_plain(field, text)

    def read_day(self, field: str, text: str) -> None:
        day = self._days.read(text, self.findings)
        if field == "joined_on" and day == Day(EPOCH):
            raise ValueError("a placeholder")
        if field == "left_on":
            self.values[field] = day.last if day.last <= clock.today() else day.first
        elif field == "union.consent_at":
            self._store(field, f"{day.first}T00:00:00Z")
        else:
            is_partial = field in ("joined_on", "birth_date")
            self.values[field] = with_precision(*day) if is_partial else day.first

    def read_consent(self, field: str, text: str) -> None:
        try:
            self._store(field, text)
        except ValidationError:
            self.read_day(field, text)

    def read_paid(self, text: str, header: str) -> None:
        """Parse a cell about a paid fee into `paid_until`. With several cells, the latest wins."""
        if WORDS["no"].fullmatch(text):
            return
        years, this_year = YEARS.findall(header), clock.today().year
        if len(listed := YEARS.findall(text)) > 1:
            text = max(listed)
        # Unless the header names a year, 25 means the year 2025 and not an amount.
        if not years and re.fullmatch(r"\d\d", text) and int(text) <= this_year % 100 + 2:
            text = f"20{text}"
        day: date | None
        if WORDS["yes"].fullmatch(text):
            choices = [*map(str, (this_year, this_year - 1, this_year + 1)), SKIP]
            question = Finding("paid_mark", "paid_until", text, choices=choices)
            year = max(years) if years else self._ask(question)
            day = None if year == SKIP else date(int(str(year)), 12, 31)
        else:
            read = self._days.read(text, self.findings, MAX_YEARS_PAID)
            # If the header names a year, a date in the cell is the day of that year's payment.
            day = date(int(max(years)), 12, 31) if years else read.last
            question = Finding("paid_year", "paid_until", text, choices=["year_end", SKIP])
            if read.precision == "year" and self._ask(question) == SKIP:
                day = None
        if day:
            self.values["paid_until"] = max(day, self.values.get("paid_until", day))

    def read_reason(self, field: str, text: str) -> None:
        if WORDS["member"].fullmatch(text):
            return
        words = fold_words(text)
        if words in spellings.REASONS:
            self.values[field] = spellings.REASONS[words]
        elif WORDS["left"].fullmatch(text):
            self.values["has_left"] = True
        elif len(short := re.split(r" \d", words)[0]) >= MIN_ABBREVIATION:
            self._store(field, spellings.expand(short, spellings.REASONS) or text)
        else:
            raise ValueError("no reason")

    def read_gender(self, field: str, text: str) -> None:
        known = (gender for gender in ("woman", "man", "other") if WORDS[gender].fullmatch(text))
        self._store(field, next(known, text.lower()))

    def read_language(self, field: str, text: str) -> None:
        self._store(field, spellings.LANGUAGES.get(fold_words(text), text))

    def read_words(self, field: str, text: str) -> None:
        known = spellings.SIDE_ORGANISATIONS if field == "affiliations" else spellings.VOCABULARY
        parts = filter(None, map(str.strip, re.split("[|,;]", text)))
        words = [known.get(fold_words(part), part.lower()) for part in parts]
        self._store(field, list(dict.fromkeys(words)))


READERS: dict[str, Callable[[Cells, str, str], None]] = {
    **{name: Cells.read_day for name, kind in FIELD_TYPES.items() if kind == "date"},
    **dict.fromkeys(("email", "phone"), Cells.read_contact),
    **dict.fromkeys(("street", "postal_code", "city"), Cells.read_address),
    **dict.fromkeys(("interests", "competences", "affiliations"), Cells.read_words),
    "name": Cells.read_name,
    "member_number": Cells.read_number,
    "union.consent_at": Cells.read_consent,
    "reason": Cells.read_reason,
    "gender": Cells.read_gender,
    "language": Cells.read_language,
}
