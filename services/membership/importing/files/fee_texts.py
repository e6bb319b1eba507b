"""Classifies one cell about a fee, with its header, as a date, an amount, a payment or a debt.

`fee_cells.py` combines a row's cells, and asks the uploader about those that remain unclear.
"""

import re
from enum import Enum, auto
from functools import lru_cache
from typing import Literal

from infra.localisation import clock
from services.membership.importing.files.spellings import WORDS, fold_header

YEARS = re.compile(r"\b20\d\d\b")

UNNAMED_YEAR = ""
"""Stands for the year of a cell whose header has none, such as "Paid"."""


class CellKind(Enum):
    """What a cell about a paid fee states."""

    PERIOD_END = auto()
    """As under "Paid until", or in a cell that has a period's first and last days."""
    PAYMENT_FOR_YEAR = auto()
    """As under "Fee 2025", where a date is only the day of that year's payment."""
    UNSPECIFIED = auto()


@lru_cache(maxsize=1024)
def kind_of_fee_cell(text: str, header: str) -> CellKind:
    if WORDS["until"].search(fold_header(header)) or end_of_period(text):
        return CellKind.PERIOD_END
    return CellKind.PAYMENT_FOR_YEAR if YEARS.search(header) else CellKind.UNSPECIFIED


def end_of_period(text: str) -> str | None:
    """Return the second date of a text such as "2026-07-01 - 2027-06-30", or else None."""
    parts = WORDS["between_days"].split(text)
    are_dates = (len(YEARS.findall(part)) == 1 and not part.isdecimal() for part in parts)
    is_period = len(parts) == 2 and all(are_dates)
    return parts[1] if is_period else None


@lru_cache(maxsize=1024)
def latest_in(text: str, kind: CellKind) -> str:
    """Shorten a period to its end, and a list of years such as "2024, 2025" to the latest."""
    years: list[str] = YEARS.findall(text)
    if len(years) <= 1:
        return text
    if end := end_of_period(text):
        return end
    if kind is not CellKind.PAYMENT_FOR_YEAR and re.search(r"\d+[-/.]\d\d?[-/.]\d+", text):
        raise ValueError("several dates, which need not end with a year")
    return max(years)


def is_positive(amount: str) -> bool:
    return bool(re.search("[1-9]", amount)) and not WORDS["negative"].search(amount)


@lru_cache(maxsize=1024)
def year_in(header: str) -> str:
    return max(YEARS.findall(header), default=UNNAMED_YEAR)


def is_short_year(text: str) -> bool:
    """Return whether two digits can be a fee's year. In 2026, "28" can, but "50" is an amount."""
    is_two_digits = text.isdecimal() and len(text) == 2
    return is_two_digits and int(text) <= clock.today().year % 100 + 2


def is_amount(text: str, kind: CellKind) -> bool:
    # Five digits can be a spreadsheet's serial date. Under "Fee 2025" they are read as cents.
    is_cents = kind is CellKind.PAYMENT_FOR_YEAR and re.fullmatch(r"\d{5}", text)
    return bool(is_cents or WORDS["money"].fullmatch(text))


@lru_cache(maxsize=1024)
def is_debt_column(header: str) -> bool:
    """Return whether the header is about what is owed, such as "Unpaid" or "Balance"."""
    return bool(WORDS["unpaid_header"].search(fold_header(header)))


@lru_cache(maxsize=1024)
def paid_or_unpaid(text: str, header: str) -> Literal["paid", "unpaid", "unknown"]:
    """Return what a cell says about the fee, leaving aside for which period."""
    is_no_or_zero = WORDS["fee_not_paid"].fullmatch(text)  # Such as "no", "0", "-" or "unpaid".
    if is_debt_column(header):
        # Under "Unpaid", a "no" denies the debt, but the word "unpaid" confirms it.
        denies_debt = is_no_or_zero and not WORDS["unpaid"].fullmatch(text)
        return "paid" if denies_debt else "unpaid"
    if is_no_or_zero:
        # A word such as "no" states a debt. A dash or a zero may only fill an empty cell.
        return "unpaid" if text[0].isalpha() else "unknown"
    if WORDS["money"].fullmatch(text) and not is_positive(text):
        return "unknown"
    return "paid"
