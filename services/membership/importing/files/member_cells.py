"""Reads a row's cells, one at a time. A cell that cannot be read is left out, and reported.

`Cells.read` takes each cell along one of three paths:

- A status or an opt-out goes to `meanings.interpret`. That returns a `Reading`: the likeliest
  meaning, such as "left" or "no_mail", and how certain it is. Unless it is certain, the uploader
  is asked. `EFFECTS` has the values that each meaning gives the row, such as `{"has_left": True}`.
- A fee goes to `FeeCells`.
- Any other cell goes to its field's method in `READERS`, or else to `read_plain`.

After the last cell, `Cells.combine` applies the rules that need several cells.
"""

import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from datetime import date
from functools import lru_cache, partial
from typing import Any

from marshmallow import ValidationError

from infra.core.errors import Invalid
from infra.localisation import clock
from infra.localisation.country.countries import find_country
from infra.validation.partial_dates import first_day, with_precision
from infra.validation.schema import schema_of
from services.membership.importing.files import meanings, spellings
from services.membership.importing.files.days import Day, Days
from services.membership.importing.files.fee_cells import FeeCells
from services.membership.importing.files.meanings import (
    DEPARTURES,
    EFFECTS,
    MEANING_FIELDS,
    NOTHING,
    Polarity,
    Reading,
)
from services.membership.importing.files.spellings import WORDS, fold_words
from services.membership.importing.findings import SKIP, Finding, ask_and_record
from services.membership.importing.register_row import DEPARTURE_FIELDS, FIELD_TYPES, RegisterRow
from services.membership.importing.spreadsheets.cells import restore
from services.membership.importing.spreadsheets.fields import convert
from services.membership.member_details.schemas import UnionRequest

FIELDS = schema_of(RegisterRow).fields | {
    f"union.{name}": field for name, field in schema_of(UnionRequest).fields.items()
}
FIELDS |= dict.fromkeys(("first_name", "last_name", "care_of", "house_number"), FIELDS["name"])

OFTEN_EMPTY = (
    "left_on",
    "union.organisation",
    "care_of",
    "house_number",
    "affiliations",
    "recruited_by",
)
"""The columns in which a dash or a "no" is read as an empty cell, without a warning."""

SEVERAL = {
    "email": re.compile(r"[^\s,;/<>:()]+@[^\s,;/<>()]*\w"),
    "phone": re.compile(r"\+?\d[-\d ()]{5,}\d"),
}
"""Patterns that extract the values from a cell with extra text, such as a second phone number."""

POSTAL_LINE = re.compile(r"(\d[\d ]{2,6}\d) (\D{3,})")
WHOLE_ADDRESS = re.compile(rf"(.+), ?{POSTAL_LINE.pattern}")

EPOCH = date(1970, 1, 1)
"""The date that many programs write in place of an unknown date."""


@lru_cache(maxsize=8192)
def _parse_plain(field: str, text: str) -> object:
    """Validate a cell. The cache saves time, since names, postcodes and towns recur in a file."""
    if FIELD_TYPES.get(field) != "boolean" and WORDS["nothing"].fullmatch(text):
        raise ValueError("a placeholder")
    return FIELDS[field].deserialize(convert(text, FIELD_TYPES.get(field, "string"), None))


class Cells:
    """Parses one imported row's cells into member fields (`values`) and warnings (`findings`)."""

    def __init__(self, days: Days, answers: Mapping[str, str]) -> None:
        self.values: dict[str, Any] = {}
        self.findings: list[Finding] = []
        self._days = days
        self._ask = partial(ask_and_record, answers, self.findings)
        self.fee = FeeCells(days, self.values, self.findings, self._ask)
        self._consents: dict[str, Reading] = {}
        """The cells under headers such as "Newsletter", which are judged together at the end."""

    def read(self, field: str, text: str, header: str) -> None:
        """Parse a cell into `values`. If several columns have a plain field, the first one wins."""
        if field in MEANING_FIELDS:
            self._read_meaning(field, text, header)
        elif field == "left_on" and WORDS["marked"].fullmatch(text):
            # A mark in place of a leaving date says only that the person has left.
            self._read_meaning("reason", text, header)
        elif field.endswith("name"):
            self._parse_or_warn(field, self._tidy_name(text, header), header)
        else:
            self._parse_or_warn(field, text, header)

    def _tidy_name(self, text: str, header: str) -> str:
        """Handle "Ada Ek †" (a death), "Ada Ek (resigned)" (a remark) and "ADA EK" (capitals)."""
        if WORDS["dead"].search(text):
            self.values["reason"] = "death"
            text = WORDS["dead"].sub("", text).strip()
        if "(" in text:
            self.read_free_text(text.partition("(")[2], header)
        if text.isupper() and re.search(r"\w\w", text):
            question = Finding("capitals", "name", text, choices=["mend", "keep"])
            if self._ask(question) == "mend":
                return text.title()
        return text

    def _parse_or_warn(self, field: str, text: str, header: str) -> None:
        if field in OFTEN_EMPTY and WORDS["nothing"].fullmatch(text):
            return
        try:
            # Undo what spreadsheets do to a value, such as dropping a phone number's first zero.
            text = restore("name" if field.endswith("_name") else field, text)
            if field == "paid_until":
                self.fee.read(text, header)
            elif field not in self.values:
                read_field = READERS.get(field, Cells.read_plain)
                read_field(self, field, text)
        except (ValueError, OverflowError, ValidationError, Invalid):
            self.findings.append(Finding("unreadable", field, text))
            if field == "left_on":
                # The cell is no date, but may still say that the person has left, so ask.
                words = fold_words(text)[: meanings.MAX_VALUE_CHARACTERS]
                self._settle("meaning", "reason", header, Reading(words, "left", "doubtful"))

    def read_free_text(self, text: str, header: str) -> None:
        """Ask about each phrase in a note that could change the person's standing."""
        for remark in meanings.find_remarks(text):
            self._settle("remark", "reason", header, remark, text)

    def read_left_out(self, field: str, text: str, header: str) -> None:
        """Ask about a cell that matters, in a left-out column that seems to hold `field`."""
        if field == "paid_until":
            matters = bool(text)
        else:
            matters = self._matters(meanings.interpret(field, header, text))
        if matters:
            self._ask(Finding("left_out", field, text, header, ["ignore", "read"], is_open=True))

    def combine(self) -> None:
        """Join the cells that form one field, and resolve those that contradict each other."""
        self._join_name()
        self._drop_future_departure()
        self._drop_departure_before_joining()
        self._settle_consents()
        self.fee.ask_if_owed()
        if "house_number" in self.values:
            self._add_house_number()
        self._add_care_of()
        self._join_union()

    def _join_name(self) -> None:
        parts = [
            self.values.pop(part) for part in ("first_name", "last_name") if part in self.values
        ]
        if parts:
            self.read("name", " ".join(parts), header="")
        if len(parts) == 1 and "name" in self.values:
            self.values["is_name_partial"] = True

    def _drop_departure_before_joining(self) -> None:
        """Ignore a leaving date before the joining date, as the person has since rejoined.

        It is kept if a reason or a status also says that the person has left.
        """
        values = self.values
        if "left_on" not in values or "reason" in values or "has_left" in values:
            return
        if values["left_on"] < first_day(values.get("joined_on")):
            left_on = values.pop("left_on")
            self.findings.append(Finding("impossible", "left_on", str(left_on)))

    def _add_care_of(self) -> None:
        """Put the c/o name in front of the street, as in "c/o Berg, Storgatan 1"."""
        if care_of := self.values.pop("care_of", None):
            street = self.values.pop("street", "")
            care_of = WORDS["care_of"].sub("", care_of).strip()
            self.read("street", ", ".join(filter(None, [f"c/o {care_of}", street])), header="")

    def _join_union(self) -> None:
        """Gather the `union.…` values into `union`, which is kept only with the member's consent.

        If the row has no date of consent, the uploader is asked whether the members have consented.
        """
        names = [name for name in self.values if name.startswith("union.")]
        union = {name.removeprefix("union."): self.values.pop(name) for name in names}
        if "organisation" not in union:
            return
        if "consent_at" not in union:
            question = Finding("union", "union.organisation", choices=[SKIP, "consented"])
            if self._ask(question) == SKIP:
                return
            union["consent_at"] = clock.now()
        self.values["union"] = union

    def _drop_future_departure(self) -> None:
        """Warn about a leaving day in the future, and ignore all that the row says about leaving.

        A reason or a status that remained without the day would end the membership today. That is
        right only for a death, which nobody announces in advance, so then only the day is ignored.
        """
        left_on = self.values.get("left_on")
        if not left_on or left_on <= clock.today():
            return
        is_dead = self.values.get("reason") == "death"
        cause = "impossible" if is_dead else "future_departure"
        self.findings.append(Finding(cause, "left_on", str(left_on)))
        for field in ("left_on",) if is_dead else DEPARTURE_FIELDS:
            self.values.pop(field, None)

    def _add_house_number(self) -> None:
        """Join the street and its number in the order of their columns, which varies by country."""
        # `values` was filled from left to right, so it has the order of the columns.
        parts = [text for name, text in self.values.items() if name in ("street", "house_number")]
        number = self.values.pop("house_number")
        street = self.values.get("street")
        if not street:
            self.findings.append(Finding("unreadable", "house_number", number))
        elif f" {fold_words(number)} " not in f" {fold_words(street)} ":
            del self.values["street"]
            self.read("street", " ".join(parts), "")

    def _settle_consents(self) -> None:
        """Store a refusal of mail, but ask first if the row's cells disagree.

        With "Newsletter: no" and "Announcements: yes", the no may concern only one kind of mail,
        and an opt-out is hard to undo.
        """
        said_yes = meanings.HARMLESS
        has_any_yes = said_yes in self._consents.values()
        for header, reading in self._consents.items():
            if reading != said_yes:
                refusal = reading._replace(certainty="doubtful") if has_any_yes else reading
                self._settle("meaning", "refuses_mail", header, refusal)

    def _read_meaning(self, field: str, text: str, header: str) -> None:
        reading = meanings.interpret(field, header, text)
        _, polarity = meanings.read_header(field, header)
        if field == "refuses_mail" and polarity is Polarity.OPPOSITE:
            # Under a header such as "Newsletter", wait until the row's other consents are known.
            self._consents[header] = reading
            return
        if reading == meanings.HARMLESS:
            if WORDS["unpaid"].fullmatch(text):
                self.fee.add_debt()
            return
        if field == "reason" and "left_on" in self.values and reading.certainty == "doubtful":
            # The leaving date shows that the person has left, so only the reason is unknown.
            is_column_of_reasons = polarity is Polarity.SAME
            if is_column_of_reasons and reading.meaning == NOTHING:
                self.findings.append(Finding("unreadable", field, text))
            return
        meaning = self._settle("meaning", field, header, reading)
        if meaning in DEPARTURES and reading.value == meanings.ANY_DATE:
            # A date under a header such as "Deceased" is also the leaving date.
            self.read("left_on", text, header)

    def _matters(self, reading: Reading) -> bool:
        """Return whether a cell may say something that the row's other cells have not said."""
        if reading.meaning in DEPARTURES and reading.meaning != "death":
            return self.values.keys().isdisjoint(DEPARTURE_FIELDS)
        effect = EFFECTS[reading.meaning]
        if not effect:
            # The likeliest meaning changes nothing, but the uploader may choose another.
            return reading.certainty != "certain"
        is_already_said = effect.items() <= self.values.items()
        return not is_already_said

    def _settle(self, cause: str, field: str, header: str, reading: Reading, text: str = "") -> str:
        """Store and return what a cell means, after asking the uploader unless it is certain."""
        meaning = reading.meaning
        if reading.certainty == "doubtful" and not self._matters(reading):
            return NOTHING
        if reading.certainty != "certain":
            # Offer every meaning once. The likeliest comes first, which makes it the default.
            choices = [*dict.fromkeys((meaning, NOTHING, MEANING_FIELDS[field], *EFFECTS))]
            subject = f"{header}: {reading.value}"
            is_open = reading.certainty == "doubtful"
            meaning = self._ask(Finding(cause, field, text, subject, choices, is_open=is_open))
        self._store_meaning(meaning)
        return meaning

    def _store_meaning(self, meaning: str) -> None:
        if meaning == "paid":
            self.values.setdefault("paid_until", date(clock.today().year, 12, 31))
        effect = EFFECTS[meaning]
        # The first reason for leaving is kept, unless another column says that the person is dead.
        is_second_reason = "reason" in effect and "reason" in self.values
        if meaning == "death" or not is_second_reason:
            self.values |= effect

    def _store(self, field: str, value: object) -> None:
        self.values[field] = FIELDS[field].deserialize(value)

    def read_plain(self, field: str, text: str) -> None:
        self.values[field] = _parse_plain(field, text)

    def read_name(self, field: str, text: str) -> None:
        """Turn "Ek, Ada" into "Ada Ek", but not "Ada Ek, Jr.". Split off any "c/o Berg"."""
        name, *care_of = WORDS["care_of"].split(text, maxsplit=1)
        if care_of:
            self.values.setdefault("care_of", care_of[0])
        last, _, first = name.strip(" ,").partition(", ")
        is_surname_first = first and "," not in first and not first.endswith(".")
        self.read_plain(field, f"{first} {last}" if is_surname_first else name.strip(" ,"))

    def read_number(self, field: str, text: str) -> None:
        # Refuse a word such as "new", or all rows with that word would match the same member.
        if not re.search("[1-9]", text):
            raise ValueError("no number")
        self._store(field, text)

    def read_recruiter(self, _field: str, text: str) -> None:
        self._store("recruiter_number", text)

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
            self.read_plain(field, text)

    def read_day(self, field: str, text: str) -> None:
        years_ahead = 1 if field in ("joined_on", "left_on") else 0
        day = self._days.read(text, self.findings, years_ahead)
        if field == "joined_on" and day == Day(EPOCH):
            raise ValueError("a placeholder")
        if field == "left_on":
            # A month or year counts as its last day. If it has not ended, its first day is used,
            # since a departure in the future would be ignored.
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

    def read_gender(self, field: str, text: str) -> None:
        known = (gender for gender in ("woman", "man", "other") if WORDS[gender].fullmatch(text))
        self._store(field, next(known, text.lower()))

    def read_country(self, field: str, text: str) -> None:
        self._store(field, find_country(text) or text)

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
    "recruited_by": Cells.read_recruiter,
    "union.consent_at": Cells.read_consent,
    "gender": Cells.read_gender,
    "country": Cells.read_country,
    "language": Cells.read_language,
}
