"""Turns a row's cells into member fields. A cell that cannot be read is left out, with a warning.

`Cells.read` hands each cell to one of three readers, which fill the same `values` and `findings`:

- `StatusCells` reads a status or an opt-out, such as "deceased" or "Newsletter: no".
- `FeeCells` reads a cell about the fee.
- `FieldCells` reads any other cell, such as a name or a date.

After the last cell, `Cells.combine` applies the rules that need several cells.
"""

import re
from collections.abc import Mapping
from functools import partial
from typing import Any

from marshmallow import ValidationError

from infra.core.errors import Invalid
from infra.localisation import clock
from infra.tables.cells import restore
from infra.validation.partial_dates import first_day
from services.membership.importing.files.days import Days
from services.membership.importing.files.fee_cells import FeeCells
from services.membership.importing.files.field_cells import FieldCells
from services.membership.importing.files.meanings import (
    DEPARTURES,
    MEANING_FIELDS,
)
from services.membership.importing.files.spellings import WORDS, fold_words
from services.membership.importing.files.status_cells import StatusCells
from services.membership.importing.findings import SKIP, Finding, ask_and_record
from services.membership.importing.register_row import DEPARTURE_FIELDS

OFTEN_EMPTY = (
    "left_on",
    "union.organisation",
    "care_of",
    "house_number",
    "affiliations",
    "recruited_by",
)
"""The columns in which a dash or a "no" is read as an empty cell, without a warning."""


class Cells:
    """Parses one imported row's cells into member fields (`values`) and warnings (`findings`).

    `is_comma_rare` says that few of the file's names have a comma.
    """

    def __init__(
        self, days: Days, answers: Mapping[str, str], *, is_comma_rare: bool = False
    ) -> None:
        self._is_comma_rare = is_comma_rare
        self.values: dict[str, Any] = {}
        self.findings: list[Finding] = []
        self._ask = partial(ask_and_record, answers, self.findings)
        self.fee = FeeCells(days, self.values, self.findings, self._ask)
        self.statuses = StatusCells(self.values, self.findings, self._ask, self.fee)
        self._fields = FieldCells(days, self.values, self.findings)

    def read(self, field: str, text: str, header: str = "") -> None:
        """Parse a cell into `values`. If several columns have a plain field, the first one wins."""
        if field in MEANING_FIELDS:
            self._read_status(field, text, header)
        elif field == "left_on" and WORDS["marked"].fullmatch(text):
            # A mark in place of a leaving date says only that the person has left.
            self._read_status("reason", text, header)
        elif field.endswith("name"):
            self._parse_or_warn(field, self._tidy_name(text, header), header)
        else:
            self._parse_or_warn(field, text, header)

    def _read_status(self, field: str, text: str, header: str) -> None:
        meaning = self.statuses.read(field, text, header)
        # A date under a header such as "Deceased" is also the leaving date.
        if meaning in DEPARTURES and WORDS["date"].fullmatch(text):
            self.read("left_on", text, header)

    def _tidy_name(self, text: str, header: str) -> str:
        """Handle "Ada Ek †" (a death), "Ada Ek (resigned)" (a remark) and "ADA EK" (capitals)."""
        if WORDS["dead"].search(text):
            self.values["reason"] = "death"
            text = WORDS["dead"].sub("", text).strip()
        if "(" in text:
            self.statuses.read_free_text(text.partition("(")[2], header)
        if self._has_remark(text):
            text, _, remark = text.partition(", ")
            self.statuses.read_free_text(remark, header)
        if text.isupper() and re.search(r"\w\w", text):
            question = Finding("capitals", "name", text, choices=["mend", "keep"])
            if self._ask(question) == "mend":
                return text.title()
        return text

    def _has_remark(self, text: str) -> bool:
        """Tell "Ada Ek, treasurer" from "von Ek, Ada", "Ada Ek, Jr." and "Ada Ek, c/o Berg"."""
        before, _, after = text.partition(", ")
        is_plain = "(" not in before and not WORDS["care_of"].search(text)
        if not (is_plain and " " in before and after) or re.fullmatch(r"\w+\.", after):
            return False
        if after.islower() and not before.islower():
            self.findings.append(Finding("name_remark", "name", text))
            return True
        if not self._is_comma_rare:
            return False
        choices = ["surname_first", "remark"]
        question = Finding("name_comma", "name", text, choices=choices, is_open=True)
        return self._ask(question) == "remark"

    def _parse_or_warn(self, field: str, text: str, header: str) -> None:
        if field in OFTEN_EMPTY and WORDS["nothing"].fullmatch(text):
            return
        try:
            # Undo what spreadsheets do to a value, such as dropping a phone number's first zero.
            text = restore("name" if field.endswith("_name") else field, text)
            if field == "paid_until":
                self.fee.read(text, header)
            elif field not in self.values:
                self._fields.read(field, text)
        except (ValueError, OverflowError, ValidationError, Invalid):
            self.findings.append(Finding("unreadable", field, text))
            if field == "left_on":
                self.statuses.ask_if_left(text, header)

    def combine(self) -> None:
        """Join the cells that form one field, and resolve those that contradict each other."""
        self._join_name()
        self._drop_future_departure()
        self._drop_departure_before_joining()
        self.statuses.store_consents()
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
            self.read("name", " ".join(parts))
        if len(parts) == 1 and "name" in self.values:
            self.values["is_name_partial"] = True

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

    def _add_house_number(self) -> None:
        """Join the street and its number in the order of their columns, which varies by country."""
        # `values` was filled from left to right, so it has the order of the columns.
        parts = [text for name, text in self.values.items() if name in ("street", "house_number")]
        number = self.values.pop("house_number")
        street = self.values.get("street")
        if not street:
            self.findings.append(Finding("unreadable", "house_number", number))
            return
        street_has_number = f" {fold_words(number)} " in f" {fold_words(street)} "
        if not street_has_number:
            del self.values["street"]
            self.read("street", " ".join(parts))

    def _add_care_of(self) -> None:
        """Put the c/o name in front of the street, as in "c/o Berg, Storgatan 1"."""
        if care_of := self.values.pop("care_of", None):
            street = self.values.pop("street", "")
            care_of = WORDS["care_of"].sub("", care_of).strip()
            self.read("street", ", ".join(filter(None, [f"c/o {care_of}", street])))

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
