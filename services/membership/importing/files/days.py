"""Parses the dates in an imported file, which come in many formats and are often incomplete.

A date such as 03/04/2020 can be read in several orders, here "dmy" and "mdy". If the file also has
25/04/2020, only "dmy" fits both, so that order is used. If several orders fit all dates, or none
does, the uploader is asked, and the order that fits most dates is the default.
"""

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
"""Such as "3/4/2020". The groups are a number, the separator, and the two other numbers."""
SIX_DIGITS = re.compile(r"(\d\d)()(\d\d)(\d\d)")
"""Such as "200403". The empty group is the separator, so the groups are those of THREE_NUMBERS."""
YEAR_MONTH = re.compile(r"(?P<year>(?:19|20)\d\d)[-/. ]?(?P<month>0[1-9]|1[0-2])(?:-?00)?")
MONTH_YEAR = re.compile(r"(?P<month>\d\d?)[-/. ](?P<year>\d{4})")
YEAR = re.compile(r"(?:[QK][1-4] )?\D*(\d{4})(?:-00-00)?\D*")
"""Such as "1998", "ca 1998", "Q3 1998" or "1998-00-00"."""
SHORT_YEAR = re.compile(r"[-'](\d\d)")
"""Such as "-98"."""

# The order is inferred separately for two shapes of date. Each value is also its question's cause.
YEAR_IS_LAST = "date_order"
YEAR_IS_UNCLEAR = "short_date_order"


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
        texts = list(texts)
        # If most dates have six digits, five digits mean a lost zero, and not a serial date.
        lengths = Counter(len(text) for text in texts if text.isdecimal())
        self._lacks_zeros = lengths[6] > lengths[5]
        self._orders: dict[str, str] = {}
        """The order in which the dates of each shape are read."""
        self._questions: dict[str, Finding] = {}
        """The question to the uploader, for each shape whose order the dates do not settle."""

        possible_orders: dict[str, list[list[str]]] = defaultdict(list)
        for text in texts:
            if readings := _read_in_each_order(text, years_ahead=0):
                possible_orders[_shape(text)].append(list(readings))
        for shape, orders_of_each_date in possible_orders.items():
            self._choose_order(shape, orders_of_each_date, answers)

    def _choose_order(
        self, shape: str, orders_of_each_date: list[list[str]], answers: Mapping[str, str]
    ) -> None:
        dates_by_order = Counter(order for orders in orders_of_each_date for order in orders)
        choices = [order for order, _ in dates_by_order.most_common()]
        question = ask(answers, Finding(shape, choices=choices, is_open=True))
        self._orders[shape] = str(question.answer)
        date_count = len(orders_of_each_date)
        fitting_all = [order for order in choices if dates_by_order[order] == date_count]
        if len(fitting_all) != 1:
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
            order = self._orders.get(_shape(text), "")
            if order not in readings:
                raise ValueError("another order")
            day = Day(readings[order])
        else:
            day = _read_other(plain_number(text), years_ahead)
        if day.first.year < FIRST_YEAR or day.first == date(FIRST_YEAR, 1, 1):
            raise ValueError("a placeholder")
        return day


def _shape(text: str) -> str:
    """The year is last in "3/4/2020" and "3/4 -20", but could also be first in "20-04-03"."""
    return YEAR_IS_LAST if re.search(r"\D\d{4}| -\d\d$", text) else YEAR_IS_UNCLEAR


def _read_in_each_order(text: str, years_ahead: int) -> dict[str, date]:
    """Parse a date in each possible order of day, month and year. The likeliest comes first."""
    if not (match := THREE_NUMBERS.fullmatch(text) or SIX_DIGITS.fullmatch(text)):
        return {}
    first, separator, second, third = match.groups()
    # Those who write the month first don't use full stops.
    orders = ["dmy"] if separator == "." else ["dmy", "mdy"]
    if _shape(text) == YEAR_IS_UNCLEAR:
        orders = ["ymd", *orders] if separator in ("", "-") else [*orders, "ymd"]
    if not separator and YEAR_MONTH.fullmatch(text):
        # "201105" may be November 2020 or May 2011, but its 20 is not taken for a day.
        orders = ["ymd"]
    days = {}
    for order in orders:
        parts = dict(zip(order, (first, second, third), strict=True))
        with suppress(ValueError):
            days[order] = date(_year(parts["y"], years_ahead), int(parts["m"]), int(parts["d"]))
    return days


def _year(digits: str, years_ahead: int) -> int:
    """Give a two-digit year its century. In 2026, "26" is 2026, and "27" is 1927 unless ahead."""
    year = int(digits)
    if year >= 100:
        return year
    latest = clock.today().year + years_ahead
    return latest - (latest - year) % 100


def _read_other(text: str, years_ahead: int) -> Day:
    """Parse a serial date ("43924"), "2020-04", "April 2020", "3 April 2020" or a year."""
    if SERIAL_DAY.fullmatch(text):
        return Day(SERIAL_ZERO + timedelta(days=int(text[:5])))
    if match := YEAR_MONTH.fullmatch(text) or MONTH_YEAR.fullmatch(text):
        return Day(date(int(match["year"]), int(match["month"]), 1), "month")
    words = re.findall(r"[^\W\d]{3,}", text.casefold())
    month = next((MONTHS[word[:3]] for word in words if word[:3] in MONTHS), None)
    numbers = sorted(re.findall(r"\d+", text), key=len)
    if month and len(numbers) == 1:
        return Day(date(_year(numbers[0], years_ahead), month, 1), "month")
    if month and len(numbers) == 2:
        day, year = numbers
        return Day(date(_year(year, years_ahead), month, int(day)))
    if match := YEAR.fullmatch(text) or SHORT_YEAR.fullmatch(text):
        return Day(date(_year(match[1], years_ahead), 1, 1), "year")
    return Day(date.fromisoformat(iso_day(text)))
