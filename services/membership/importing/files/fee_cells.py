"""Works out the last day that is paid (`paid_until`), from a row's cells about fees.

Registers record fees in many ways, so a cell is read together with its header:

    header        cell          result
    Paid until    2026-06-30    paid until 30 June 2026
    Fee 2026      x             paid until 31 December 2026
    Paid          yes           the uploader is asked for which year
    Paid on       2026-03-01    the uploader is asked which period that payment covers
    Fee 2026      300           the uploader is asked whether the amounts are payments
    Paid 2026     no            a debt for 2026
    Unpaid 2026   no            paid until 31 December 2026

A debt is never stored. It only raises a question if another cell says that the fee is paid.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date, timedelta
from enum import Enum, auto
from typing import Any, Literal

from infra.localisation import clock
from services.membership.importing.files.days import Days
from services.membership.importing.files.spellings import WORDS, fold_header
from services.membership.importing.findings import SKIP, Finding
from services.membership.member_details.fee_status import MAX_YEARS_PAID, check_paid_until

YEARS = re.compile(r"\b20\d\d\b")
DATE_READINGS = ("until", "year_end", "twelve_months")
"""What a date can mean: the last day that is paid, or the day of a payment that covers either the
rest of the calendar year or twelve months."""

UNNAMED_YEAR = ""
"""Stands for the year of a cell whose header has none, such as "Paid"."""


def last_paid_day(day: date, reading: str) -> date:
    """Return the last day that is paid, if `day` is read in one of the DATE_READINGS."""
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
    is_period = len(parts) == 2 and all(are_dates)
    return parts[1] if is_period else None


def _latest_in(text: str, kind: CellKind) -> str:
    """Shorten a period to its end, and a list of years such as "2024, 2025" to the latest."""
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
    return max(YEARS.findall(header), default=UNNAMED_YEAR)


def _is_short_year(text: str) -> bool:
    """Return whether two digits can be a fee's year. In 2026, "28" can, but "50" is an amount."""
    is_two_digits = text.isdecimal() and len(text) == 2
    return is_two_digits and int(text) <= clock.today().year % 100 + 2


def _is_amount(text: str, kind: CellKind) -> bool:
    # Five digits can be a spreadsheet's serial date. Under "Fee 2025" they are read as cents.
    is_cents = kind is CellKind.PAYMENT_FOR_YEAR and re.fullmatch(r"\d{5}", text)
    return bool(is_cents or WORDS["money"].fullmatch(text))


def _is_debt_column(header: str) -> bool:
    """Return whether the header is about what is owed, such as "Unpaid" or "Balance"."""
    return bool(WORDS["unpaid_header"].search(fold_header(header)))


def _paid_or_unpaid(text: str, header: str) -> Literal["paid", "unpaid", "unknown"]:
    """Return what a cell says about the fee, leaving aside for which period."""
    is_no_or_zero = WORDS["fee_not_paid"].fullmatch(text)  # Such as "no", "0", "-" or "unpaid".
    if _is_debt_column(header):
        # Under "Unpaid", a "no" denies the debt, but the word "unpaid" confirms it.
        denies_debt = is_no_or_zero and not WORDS["unpaid"].fullmatch(text)
        return "paid" if denies_debt else "unpaid"
    if is_no_or_zero:
        # A word such as "no" states a debt. A dash or a zero may only fill an empty cell.
        return "unpaid" if text[0].isalpha() else "unknown"
    if WORDS["money"].fullmatch(text) and not _is_positive(text):
        return "unknown"
    return "paid"


@dataclass
class FeeCells:
    """Reads one row's cells about fees into the row's `values` and `findings`.

    Call `read` for each fee column, then `read_balance`, and `ask_if_owed` last. `ask` records a
    question, and returns the uploader's answer, or until then the first choice. The methods that
    work out a day return None if that answer is to skip the cell.
    """

    days: Days
    values: dict[str, Any]
    findings: list[Finding]
    ask: Callable[[Finding], str]
    _unpaid_years: set[str] = field(default_factory=set)
    """The years for which a cell shows a debt, such as "2026" or UNNAMED_YEAR."""
    _has_period_end: bool = False
    """Whether a column such as "Paid until" has given a day. Such columns must be read first."""
    _has_amount: bool = False
    """Whether an amount, such as 300, has been taken for the payment of a year's fee."""

    def read(self, text: str, header: str) -> None:
        """Parse a cell in a fee column into `paid_until`. With several cells, the latest wins."""
        match _paid_or_unpaid(text, header):
            case "paid":
                self._store_payment(text, header)
            case "unpaid":
                self.add_debt(_year_in(header))

    def add_debt(self, year: str = UNNAMED_YEAR) -> None:
        self._unpaid_years.add(year)

    def _store_payment(self, text: str, header: str) -> None:
        kind = _kind_of_fee_cell(text, header)
        if self._has_period_end and kind is CellKind.UNSPECIFIED:
            return  # After "Paid until: 2026-06-30", a vague "Paid: yes" adds nothing.
        day = self._find_paid_until(text, header, kind)
        if day is None:
            return
        check_paid_until(day)
        if kind is CellKind.PERIOD_END:
            self._has_period_end = True
        self.values["paid_until"] = max(day, self.values.get("paid_until", day))

    def _find_paid_until(self, text: str, header: str, kind: CellKind) -> date | None:
        """Read a denied debt, a short year such as "26", an amount, a "yes", or else a date."""
        if _is_debt_column(header):
            if WORDS["money"].fullmatch(text):
                return self._read_amount(text, header, must_ask=True)
            return self._end_of_paid_year(text, header)
        if _year_in(header) == UNNAMED_YEAR and _is_short_year(text):
            return self._confirm_year(f"20{text}", 2000 + int(text), header, may_be_amount=True)
        if _is_amount(text, kind):
            # Under "Paid", 300 is a payment. Under "Fee", it may be only what was invoiced.
            header_says_paid = WORDS["paid_header"].search(fold_header(header))
            return self._read_amount(text, header, must_ask=not header_says_paid)
        if WORDS["fee_paid"].fullmatch(text):
            return self._end_of_paid_year(text, header)
        return self._read_fee_date(_latest_in(text, kind), header, kind)

    def _read_amount(self, text: str, header: str, *, must_ask: bool) -> date | None:
        """Read an amount as the payment of a year's fee. If `must_ask`, the uploader must agree."""
        question = Finding("paid_amount", "paid_until", text, header, [SKIP, "paid"], is_open=True)
        if must_ask and self.ask(question) == SKIP:
            return None
        self._has_amount = True
        return self._end_of_paid_year(text, header)

    def _end_of_paid_year(self, text: str, header: str) -> date | None:
        """Return 31 December of the header's year, or else of a year that the uploader chooses."""
        year = _year_in(header)
        if year == UNNAMED_YEAR:
            this_year = clock.today().year
            choices = [str(this_year), str(this_year - 1), str(this_year + 1), SKIP]
            year = self.ask(Finding("paid_mark", "paid_until", text, choices=choices, is_open=True))
        return None if year == SKIP else date(int(year), 12, 31)

    def _confirm_year(
        self, text: str, year: int, header: str, *, may_be_amount: bool
    ) -> date | None:
        """Ask whether a bare year means 31 December. If it `may_be_amount`, require an answer."""
        choices = ["year_end", SKIP]
        if may_be_amount:
            question = Finding("year_or_amount", "paid_until", text, header, choices, is_open=True)
        else:
            question = Finding("paid_year", "paid_until", text, choices=choices)
        return None if self.ask(question) == SKIP else date(year, 12, 31)

    def _read_fee_date(self, text: str, header: str, kind: CellKind) -> date | None:
        """Return the last day that is paid, for a cell that has a date, a month or a year."""
        header_decides = kind is CellKind.PAYMENT_FOR_YEAR
        day = self.days.read(text, self.findings, MAX_YEARS_PAID, must_be_exact=not header_decides)
        # Under "Fee 2026", any date means that 2026 is paid. Otherwise the cell's last day counts.
        end = date(int(_year_in(header)), 12, 31) if header_decides else day.last
        if day.precision == "year":
            # "2000" under "Fee 2026" is not the header's year, so it may be an amount.
            is_other_year = end.year != day.last.year
            return self._confirm_year(text, end.year, header, may_be_amount=is_other_year)
        if kind is CellKind.UNSPECIFIED:
            return self._ask_about_day(end, header)
        return end

    def _ask_about_day(self, day: date, header: str) -> date | None:
        """Return the last day that is paid, for a date whose header does not say that it is so.

        Under a header that does not mention payment, such as "End date", the uploader can also
        answer that it is the day on which the member left.
        """
        is_payment = WORDS["payment"].search(fold_header(header))
        # Nobody has paid on a future day, and 31 December ends the period in either reading.
        if is_payment and (day > clock.today() or (day.month, day.day) == (12, 31)):
            return day
        choices = [*DATE_READINGS, SKIP] if is_payment else ["until", "left", SKIP]
        answer = self.ask(
            Finding("paid_day", "paid_until", str(day), header, choices, is_open=True)
        )
        if answer == "left":
            self.values.setdefault("left_on", day)
        return last_paid_day(day, answer) if answer in DATE_READINGS else None

    def read_balance(self, text: str, header: str) -> None:
        """Note an amount that is still owed, or a payment of nothing, even in a left-out column.

        For example, 300 under "Balance" is a debt, and so is 0 or an empty cell under "Paid".
        """
        is_blank_payment = (
            not text and not self._has_period_end and WORDS["paid_header"].fullmatch(header)
        )
        if not (is_blank_payment or WORDS["money"].fullmatch(text)):
            return
        if _is_debt_column(header):
            # Systems differ in the sign that they give a debt, so any amount but zero counts.
            is_owed = bool(re.search("[1-9]", text))
        else:
            is_owed = not _is_positive(text)
        if is_owed:
            self.add_debt(_year_in(header))

    def ask_if_owed(self) -> None:
        """Ask whether the fee is paid, if one cell says so and another shows a debt."""
        day = self.values.get("paid_until")
        is_date_undecided = any(
            finding.cause == "paid_day" and finding.is_open for finding in self.findings
        )
        if not day or is_date_undecided or not self._is_contradicted_by_debt(day):
            return
        question = Finding(
            "unpaid_period", "paid_until", str(day), choices=[SKIP, "until"], is_open=True
        )
        if self.ask(question) == SKIP:
            del self.values["paid_until"]

    def _is_contradicted_by_debt(self, paid_until: date) -> bool:
        if str(paid_until.year) in self._unpaid_years:
            return True
        # A debt without a year fits a period that has ended, as the next fee is then due. It does
        # not fit a current period, and beside an amount it suggests that only a part was paid.
        is_current = paid_until >= clock.today()
        return UNNAMED_YEAR in self._unpaid_years and (is_current or self._has_amount)
