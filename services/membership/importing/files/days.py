"""Parses the dates in an imported file, which come in many formats and are often incomplete."""

import re
from calendar import monthrange
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import date, timedelta
from typing import Literal, NamedTuple

from infra.localisation import clock
from infra.localisation.texts import CATALOGUES
from services.membership.importing.findings import Finding, ask
from services.membership.importing.spreadsheets.cells import (
    ISO_DAY,
    SERIAL_DAY,
    TIME,
    iso_day,
    plain_number,
)

FIRST_YEAR = 1900
SERIAL_ZERO = date(1899, 12, 30)
"""The day from which spreadsheets count their serial dates."""

ENGLISH_MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec"
MONTHS = {
    name[:3].casefold(): number
    for names in (
        ENGLISH_MONTHS,
        *(catalogue["mail_phrases"]["months"] for catalogue in CATALOGUES.values()),
    )
    for number, name in enumerate(names.split(), start=1)
}

THREE_NUMBERS = re.compile(rf"(\d\d?)([-/.]) ?(\d\d?)[-/. ]+(\d\d|\d{{4}}){TIME}")
SIX_DIGITS = re.compile(r"(\d\d)()(\d\d)(\d\d)")
YEAR_MONTH = re.compile(r"(?P<year>(?:19|20)\d\d)[-/. ]?(?P<month>0[1-9]|1[0-2])(?:-?00)?")
MONTH_YEAR = re.compile(r"(?P<month>\d\d?)[-/. ](?P<year>\d{4})")
YEAR = re.compile(r"(?:[QK][1-4] )?\D*(\d{4})(?:-00-00)?\D*")
SHORT_YEAR = re.compile(r"[-'](\d\d)")


class Day(NamedTuple):
    """A parsed date. If only its month or year is known, `first` is that period's first day."""

    first: date
    precision: Literal["day", "month", "year"] = "day"

    @property
    def last(self) -> date:
        if self.precision == "day":
            return self.first
        month = self.first.month if self.precision == "month" else 12
        return date(self.first.year, month, monthrange(self.first.year, month)[1])


class Days:
    """Parses one file's dates. It infers the order of day, month and year from all the dates."""

    def __init__(self, texts: Iterable[str], answers: Mapping[str, str]) -> None:
        fits: dict[str, Counter[str]] = defaultdict(Counter)
        counts = Counter[str]()
        digits = Counter[int]()
        for text in texts:
            digits[len(text)] += text.isdecimal()
            if readings := _read_in_each_order(text, 0):
                fits[_shape(text)].update(readings.keys())
                counts[_shape(text)] += 1
        # If most dates have six digits, five digits mean a lost zero, and not a serial date.
        self._lacks_zeros = digits[6] > digits[5]
        self._orders: dict[str, str] = {}
        self._questions: dict[str, Finding] = {}
        for shape, orders in fits.items():
            choices = [order for order, _ in orders.most_common()]
            question = ask(answers, Finding(shape, choices=choices, is_open=True))
            self._orders[shape] = str(question.answer)
            if list(orders.values()).count(counts[shape]) != 1:
                self._questions[shape] = question

    def read(
        self,
        text: str,
        findings: list[Finding],
        years_ahead: int = 0,
        *,
        must_be_exact: bool = False,
    ) -> Day:
        """Parse a date, or raise ValueError.

        A two-digit year is read as a year that is at most `years_ahead` years in the future. If the
        order of day and month is unclear in a date that `must_be_exact`, the uploader must choose.
        """
        if self._lacks_zeros and re.fullmatch(r"\d{5}", text):
            text = f"0{text}"
        if ISO_DAY.fullmatch(text) and not text.endswith("-00"):
            day = Day(date.fromisoformat(text))
        elif readings := _read_in_each_order(text, years_ahead):
            if question := self._questions.get(_shape(text)):
                is_open = must_be_exact and question.is_open
                findings.append(Finding(**vars(question) | {"detail": text, "is_open": is_open}))
            if (order := self._orders.get(_shape(text), "")) not in readings:
                raise ValueError("another order")
            day = Day(readings[order])
        else:
            day = _read_other(plain_number(text), years_ahead)
        if day.first.year < FIRST_YEAR or day.first == date(FIRST_YEAR, 1, 1):
            raise ValueError("a placeholder")
        return day


def _shape(text: str) -> str:
    return "date_order" if re.search(r"\D\d{4}| -\d\d$", text) else "short_date_order"


def _read_in_each_order(text: str, years_ahead: int) -> dict[str, date]:
    """Parse a date in each possible order of day, month and year. The likeliest comes first."""
    if not (match := THREE_NUMBERS.fullmatch(text) or SIX_DIGITS.fullmatch(text)):
        return {}
    first, separator, second, third = match.groups()
    orders = ["dmy"] if separator == "." else ["dmy", "mdy"]
    if _shape(text) == "short_date_order":
        orders = ["ymd", *orders] if separator in ("", "-") else [*orders, "ymd"]
    if not separator and YEAR_MONTH.fullmatch(text):
        orders = ["ymd"]
    days = {}
    for order in orders:
        parts = dict(zip(order, (first, second, third), strict=True))
        with suppress(ValueError):
            days[order] = date(_year(parts["y"], years_ahead), int(parts["m"]), int(parts["d"]))
    return days


def _year(digits: str, years_ahead: int) -> int:
    latest = clock.today().year + years_ahead
    return int(digits) if int(digits) >= 100 else latest - (latest - int(digits)) % 100


def _read_other(text: str, years_ahead: int) -> Day:
    if SERIAL_DAY.fullmatch(text):
        return Day(SERIAL_ZERO + timedelta(days=int(text[:5])))
    if match := YEAR_MONTH.fullmatch(text) or MONTH_YEAR.fullmatch(text):
        return Day(date(int(match["year"]), int(match["month"]), 1), "month")
    words = re.findall(r"[^\W\d]{3,}", text.casefold())
    month = next((MONTHS[word[:3]] for word in words if word[:3] in MONTHS), None)
    numbers = sorted(re.findall(r"\d+", text), key=len)
    if month and len(numbers) == 1:
        return Day(date(_year(numbers[0], years_ahead), month, 1), "month")
    if month and numbers[1:] and not numbers[2:]:
        return Day(date(_year(numbers[1], years_ahead), month, int(numbers[0])))
    if match := YEAR.fullmatch(text) or SHORT_YEAR.fullmatch(text):
        return Day(date(_year(match[1], years_ahead), 1, 1), "year")
    return Day(date.fromisoformat(iso_day(text)))
