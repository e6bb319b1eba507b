"""Parses one date from a cell, in any of the formats that people and spreadsheets write.

An *order* says where the day, the month and the year are. "03/04/2020" is 3 April in the order
"dmy", and 4 March in "mdy". This module returns every possible reading, and `days.py` chooses one
by looking at all of the file's dates.
"""

import re
from calendar import monthrange
from contextlib import suppress
from datetime import date, datetime, timedelta
from typing import Literal, NamedTuple

from infra.localisation import clock
from infra.localisation.texts import CATALOGUES

SERIAL_ZERO = date(1899, 12, 30)
"""The day from which spreadsheets count their serial dates."""

FIRST_YEAR = 1900

ENGLISH_MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec"
MONTHS = {
    name[:3].casefold(): number
    for names in (
        ENGLISH_MONTHS,
        *(catalogue["mail_phrases"]["months"] for catalogue in CATALOGUES.values()),
    )
    for number, name in enumerate(names.split(), start=1)
}

TIME = r"(?:[ T][0-9]{1,2}[:.][0-9:.]+(?: ?[AP]M)?)?"
YEAR_FIRST = re.compile(rf"([0-9]{{4}})[-/.]([0-9]{{1,2}})[-/.]([0-9]{{1,2}}){TIME}")
COMPACT_DAY = re.compile(r"([0-9]{4})([0-9]{2})([0-9]{2})")
SERIAL_DAY = re.compile(r"[0-9]{5}(?:[.,][0-9]+)?")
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

# The order is inferred separately for two shapes of date. Each value also names a question.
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


def shape_of(text: str) -> str:
    """The year is last in "3/4/2020" and "3/4 -20", but could also be first in "20-04-03"."""
    return YEAR_IS_LAST if re.search(r"\D\d{4}| -\d\d$", text) else YEAR_IS_UNCLEAR


def read_in_each_order(text: str, years_ahead: int) -> dict[str, date]:
    """Parse a date in each possible order of day, month and year. The likeliest comes first."""
    if not (match := THREE_NUMBERS.fullmatch(text) or SIX_DIGITS.fullmatch(text)):
        return {}
    first, separator, second, third = match.groups()
    # Those who write the month first don't use full stops.
    orders = ["dmy"] if separator == "." else ["dmy", "mdy"]
    if shape_of(text) == YEAR_IS_UNCLEAR:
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
    """Give a two-digit year its century. In 2026, "26" is 2026, and "27" is 1927 unless ahead.

    Raises ValueError for a year that cannot be real, such as "0019" or "5".
    """
    year = int(digits)
    if len(digits) != 2:
        if year < FIRST_YEAR:
            raise ValueError("no real year")
        return year
    latest = clock.today().year + years_ahead
    return latest - (latest - year) % 100


def read_unambiguous(text: str, years_ahead: int) -> Day:
    """Parse a serial date ("43924"), "2020-04", "April 2020", "3 April 2020" or a year.

    Raises ValueError or OverflowError if the text is no date.
    """
    if SERIAL_DAY.fullmatch(text):
        return Day(SERIAL_ZERO + timedelta(days=int(text[:5])))
    if match := YEAR_MONTH.fullmatch(text) or MONTH_YEAR.fullmatch(text):
        return Day(date(int(match["year"]), int(match["month"]), 1), "month")
    words = re.findall(r"[^\W\d]{3,}", text.casefold())
    month = next((MONTHS[word[:3]] for word in words if word[:3] in MONTHS), None)
    numbers = sorted(re.findall(r"\d+", text), key=len)
    if month and len(numbers) == 1:
        if re.match(r"\d\d?\D", text):
            raise ValueError("a day without a year")  # Such as "25-mar".
        return Day(date(_year(numbers[0], years_ahead), month, 1), "month")
    if month and len(numbers) == 2:
        day, year = numbers
        return Day(date(_year(year, years_ahead), month, int(day)))
    if match := YEAR.fullmatch(text) or SHORT_YEAR.fullmatch(text):
        return Day(date(_year(match[1], years_ahead), 1, 1), "year")
    if match := YEAR_FIRST.fullmatch(text) or COMPACT_DAY.fullmatch(text):
        return Day(date(*map(int, match.groups())))
    return Day(_day_of_instant(text))


def _day_of_instant(text: str) -> date:
    """Return the installation's day at an instant with a time zone, such as 2020-04-02T23:00Z."""
    instant = datetime.fromisoformat(text)
    if instant.tzinfo is None:
        raise ValueError("no time zone")
    return clock.day_of(instant)
