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
from typing import Any

from infra.localisation import clock
from services.membership.importing.files.days import Days
from services.membership.importing.files.fee_texts import (
    UNNAMED_YEAR,
    CellKind,
    is_amount,
    is_debt_column,
    is_positive,
    is_short_year,
    kind_of_fee_cell,
    latest_in,
    paid_or_unpaid,
    year_in,
)
from services.membership.importing.files.spellings import WORDS, fold_header
from services.membership.importing.findings import SKIP, Finding
from services.membership.member_details.fee_payments import MAX_YEARS_PAID, check_paid_until

DATE_READINGS = ("until", "year_end", "twelve_months")
"""What a date can mean: the last day that is paid, or the day of a payment that covers either the
rest of the calendar year or twelve months."""


def last_paid_day(day: date, reading: str) -> date:
    """Return the last day that is paid, if `day` is read in one of the DATE_READINGS."""
    if reading == "year_end":
        return date(day.year, 12, 31)
    if reading == "twelve_months":
        # Count from the first of the month, because next year may have no 29 February.
        return date(day.year + 1, day.month, 1) + timedelta(days=day.day - 2)
    return day


@dataclass
class FeeCells:
    """Reads one row's cells about fees into the row's `values` and `findings`.

    The caller takes three steps, in this order:

    1. `read` each fee column. "Paid until" must come first, because it overrules "Paid: yes".
    2. `read_balance` each column that may show a debt.
    3. `ask_if_owed`, which compares the payments with the debts.

    `ask` records a question, and returns the uploader's answer, or until then the first choice. The
    methods that work out a day return None if that answer is to skip the cell.
    """

    days: Days
    values: dict[str, Any]
    findings: list[Finding]
    ask: Callable[[Finding], str]
    _unpaid_years: set[str] = field(default_factory=set)
    """The years for which a cell shows a debt, such as "2026" or UNNAMED_YEAR."""
    _has_period_end: bool = False
    """Whether a column such as "Paid until" has given a day."""
    _has_amount: bool = False
    """Whether an amount, such as 300, has been taken for the payment of a year's fee."""

    def read(self, text: str, header: str) -> None:
        """Parse a cell in a fee column into `paid_until`. With several cells, the latest wins."""
        match paid_or_unpaid(text, header):
            case "paid":
                self._store_payment(text, header)
            case "unpaid":
                self.add_debt(year_in(header))

    def add_debt(self, year: str = UNNAMED_YEAR) -> None:
        self._unpaid_years.add(year)

    def _store_payment(self, text: str, header: str) -> None:
        kind = kind_of_fee_cell(text, header)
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
        if is_debt_column(header):
            if WORDS["money"].fullmatch(text):
                return self._read_amount(text, header, must_ask=True)
            return self._end_of_paid_year(text, header)
        if year_in(header) == UNNAMED_YEAR and is_short_year(text):
            return self._confirm_year(f"20{text}", 2000 + int(text), header, may_be_amount=True)
        if is_amount(text, kind):
            # Under "Paid", 300 is a payment. Under "Fee", it may be only what was invoiced.
            header_says_paid = WORDS["paid_header"].search(fold_header(header))
            return self._read_amount(text, header, must_ask=not header_says_paid)
        if WORDS["fee_paid"].fullmatch(text):
            return self._end_of_paid_year(text, header)
        return self._read_fee_date(latest_in(text, kind), header, kind)

    def _read_amount(self, text: str, header: str, *, must_ask: bool) -> date | None:
        """Read an amount as the payment of a year's fee. If `must_ask`, the uploader must agree."""
        question = Finding("paid_amount", "paid_until", text, header, [SKIP, "paid"], is_open=True)
        if must_ask and self.ask(question) == SKIP:
            return None
        self._has_amount = True
        return self._end_of_paid_year(text, header)

    def _end_of_paid_year(self, text: str, header: str) -> date | None:
        """Return 31 December of the header's year, or else of a year that the uploader chooses."""
        year = year_in(header)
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
        end = date(int(year_in(header)), 12, 31) if header_decides else day.last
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
        if is_debt_column(header):
            # Systems differ in the sign that they give a debt, so any amount but zero counts.
            is_owed = bool(re.search("[1-9]", text))
        else:
            is_owed = not is_positive(text)
        if is_owed:
            self.add_debt(year_in(header))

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
