"""Works out the last day that is paid, from a row's cells about fees."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from enum import Enum, auto
from typing import Any

from infra.localisation import clock
from services.membership.importing.files.days import Days
from services.membership.importing.files.spellings import WORDS, fold_header
from services.membership.importing.findings import SKIP, Finding
from services.membership.member_details.fee_status import MAX_YEARS_PAID, check_paid_until

YEARS = re.compile(r"\b20\d\d\b")
READINGS = ("until", "year_end", "twelve_months")
"""The date is the last day that is paid, or the day of a payment for one of the two periods."""


def last_paid_day(day: date, reading: str) -> date:
    """Return the last day that is paid, if `day` is read in one of the READINGS."""
    if reading == "year_end":
        return date(day.year, 12, 31)
    if reading == "twelve_months":
        # Count from the first of the month, because next year may have no 29 February.
        return date(day.year + 1, day.month, 1) + timedelta(days=day.day - 2)
    return day


class CellKind(Enum):
    """What a cell about a paid fee states."""

    PERIOD_END = auto()
    """As under "Paid until", or in a cell that has a period's first and last days."""
    PAYMENT_FOR_YEAR = auto()
    """As under "Fee 2025", where a date is only the day of that year's payment."""
    UNSPECIFIED = auto()


def _kind_of_fee_cell(text: str, header: str) -> CellKind:
    if WORDS["until"].search(fold_header(header)) or end_of_period(text):
        return CellKind.PERIOD_END
    return CellKind.PAYMENT_FOR_YEAR if YEARS.search(header) else CellKind.UNSPECIFIED


def end_of_period(text: str) -> str | None:
    """Return the second date of a text such as "2026-07-01 - 2027-06-30", or else None."""
    parts = WORDS["between_days"].split(text)
    are_dates = (len(YEARS.findall(part)) == 1 and not part.isdecimal() for part in parts)
    return parts[1] if len(parts) == 2 and all(are_dates) else None


def _latest_in(text: str, kind: CellKind) -> str:
    """Shorten a period to its end, and a list of years to the latest."""
    years: list[str] = YEARS.findall(text)
    if len(years) <= 1:
        return text
    if end := end_of_period(text):
        return end
    if kind is not CellKind.PAYMENT_FOR_YEAR and re.search(r"\d+[-/.]\d\d?[-/.]\d+", text):
        raise ValueError("several dates, which need not end with a year")
    return max(years)


def _is_positive(amount: str) -> bool:
    return bool(re.search("[1-9]", amount)) and not WORDS["negative"].search(amount)


def _year_in(header: str) -> str:
    return max(YEARS.findall(header), default="")


def _is_short_year(text: str) -> bool:
    return text.isdecimal() and len(text) == 2 and int(text) <= clock.today().year % 100 + 2


@dataclass
class FeeCells:
    """Reads one row's cells about fees into the row's `values` and `findings`."""

    days: Days
    values: dict[str, Any]
    findings: list[Finding]
    ask: Callable[[Finding], str]
    unpaid_years: set[str] = field(default_factory=set)
    """The years for which a cell shows a debt. An empty string stands for an unnamed year."""
    _has_fee_end: bool = False
    _has_amount: bool = False

    def read(self, text: str, header: str) -> None:
        """Parse a cell about a paid fee into `paid_until`. With several cells, the latest wins.

        A mark or a day of payment is ignored if an earlier cell has said when the period ends.
        """
        header_year = _year_in(header)
        words = fold_header(header)
        cell = text
        is_amount = bool(WORDS["money"].fullmatch(text))
        is_debt = WORDS["unpaid_header"].search(words)
        if is_debt:
            is_denied = WORDS["fee_not_paid"].fullmatch(text)
            text = "paid" if is_denied and not WORDS["unpaid"].fullmatch(text) else "unpaid"
        if WORDS["fee_not_paid"].fullmatch(text):
            if text[0].isalpha():
                self.unpaid_years.add(header_year)
            return
        if is_amount and not is_debt and not _is_positive(text):
            return
        kind = _kind_of_fee_cell(text, header)
        if self._has_fee_end and kind is CellKind.UNSPECIFIED:
            return
        # Five digits are a spreadsheet's date, or an amount in cents.
        is_amount |= kind is CellKind.PAYMENT_FOR_YEAR and bool(re.fullmatch(r"\d{5}", text))
        # Unless the header names a year, 25 means the year 2025 and not an amount.
        if not header_year and _is_short_year(text):
            day = self._confirm_year(f"20{text}", date(2000 + int(text), 12, 31), header)
        elif is_amount or WORDS["fee_paid"].fullmatch(text):
            is_doubtful = is_amount and (is_debt or not WORDS["paid_header"].search(words))
            question = Finding("paid_amount", "paid_until", cell, header, [SKIP, "paid"])
            if is_doubtful and self.ask(replace(question, is_open=True)) == SKIP:
                return
            self._has_amount |= is_amount
            year = header_year or self._ask_for_year(cell)
            day = None if year == SKIP else date(int(year), 12, 31)
        else:
            day = self._read_fee_date(_latest_in(text, kind), header, kind)
        if day:
            check_paid_until(day)
            self._has_fee_end |= kind is CellKind.PERIOD_END
            self.values["paid_until"] = max(day, self.values.get("paid_until", day))

    def _ask_for_year(self, mark: str) -> str:
        year = clock.today().year
        choices = [*map(str, (year, year - 1, year + 1)), SKIP]
        return self.ask(Finding("paid_mark", "paid_until", mark, choices=choices, is_open=True))

    def _confirm_year(self, text: str, end: date, doubted_header: str) -> date | None:
        """Ask about a year. With a `doubted_header`, it may be an amount, and needs an answer."""
        question = Finding("paid_year", "paid_until", text, doubted_header, ["year_end", SKIP])
        if doubted_header:
            question = replace(question, cause="year_or_amount", is_open=True)
        return None if self.ask(question) == SKIP else end

    def _read_fee_date(self, text: str, header: str, kind: CellKind) -> date | None:
        """Return the last day that is paid, or None if the uploader says to skip the cell."""
        cell_decides = kind is not CellKind.PAYMENT_FOR_YEAR
        day = self.days.read(text, self.findings, MAX_YEARS_PAID, must_be_exact=cell_decides)
        end = day.last if cell_decides else date(int(_year_in(header)), 12, 31)
        if day.precision == "year":
            return self._confirm_year(text, end, "" if end == day.last else header)
        return self._ask_about_day(end, header) if kind is CellKind.UNSPECIFIED else end

    def _ask_about_day(self, day: date, header: str) -> date | None:
        """Return the last day that is paid, for a date whose header does not say that it is so."""
        is_payment = WORDS["payment"].search(fold_header(header))
        # Nobody has paid on a future day, and 31 December ends the period in either reading.
        if is_payment and (day > clock.today() or (day.month, day.day) == (12, 31)):
            return day
        choices = [*READINGS, SKIP] if is_payment else ["until", "left", SKIP]
        answer = self.ask(
            Finding("paid_day", "paid_until", str(day), header, choices, is_open=True)
        )
        if answer == "left":
            self.values.setdefault("left_on", day)
        return last_paid_day(day, answer) if answer in READINGS else None

    def note_debt(self, text: str, header: str) -> None:
        """Note an amount that is still owed, or a payment of nothing, even in a left-out column."""
        is_blank = not (text or self._has_fee_end) and WORDS["paid_header"].fullmatch(header)
        if not (is_blank or WORDS["money"].fullmatch(text)):
            return
        # Systems differ in the sign that they give a debt.
        is_balance = WORDS["unpaid_header"].search(fold_header(header))
        if re.search("[1-9]", text) if is_balance else not _is_positive(text):
            self.unpaid_years.add(_year_in(header))

    def ask_if_owed(self) -> None:
        """Ask whether the fee is paid, if one cell says so and another shows a debt."""
        is_undecided = any(
            finding.cause == "paid_day" and finding.is_open for finding in self.findings
        )
        if is_undecided or not (day := self.values.get("paid_until")):
            return
        may_be_owed = "" in self.unpaid_years and (self._has_amount or day >= clock.today())
        if may_be_owed or str(day.year) in self.unpaid_years:
            question = Finding(
                "unpaid_period", "paid_until", str(day), choices=[SKIP, "until"], is_open=True
            )
            if self.ask(question) == SKIP:
                del self.values["paid_until"]
