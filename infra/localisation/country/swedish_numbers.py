"""Validates and normalises Swedish personal numbers.

python-stdnum is not used, because it rejects coordination numbers, and keeps a number with or
without its century. Numbers are looked up by their hash, so each needs a single spelling.
"""

import re
from calendar import monthrange
from datetime import date

from stdnum import luhn

from infra.localisation import clock

MODULE = "se.personnummer"
PATTERN = r"[0-9]{6,8}[\s\u2010-\u2015\u2212\-+]{0,3}[0-9]{4}\Z"
ADVICE = "Write it as YYYYMMDD-NNNN or YYMMDD-NNNN, with a real birth date and check digit."
MONTH_AND_DAY = r"(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])"
COORDINATION_MONTH_AND_DAY = r"(?:0\d|1[0-2])(?:[678]\d|9[01])"
"""In a coordination number, an unknown month is 00, and an unknown day is 60."""

IN_TEXT = re.compile(
    rf"(?<!\d)(?:\d\d)?(\d\d(?:{MONTH_AND_DAY}|{COORDINATION_MONTH_AND_DAY}))[ +-]?(\d{{4}})(?!\d)"
)
PERSONAL_NUMBER = re.compile(r"([0-9]{2})?([0-9]{6})([-+]?)([0-9]{4})")
DASHES = re.compile("[\u2010-\u2015\u2212]")
"""The characters that word processors put in place of a hyphen."""


COORDINATION_DAY_OFFSET = 60
"""Added to the day of birth in a coordination number, the Swedish id number for non-residents."""


MAX_DAY = 31


def normalise(text: str) -> str:
    """Normalise a Swedish personal number to `YYYYMMDDNNNN`.

    If the century is omitted, a plus sign as separator means that the person is 100 or older.
    Raises ValueError if the number is invalid.
    """
    match = PERSONAL_NUMBER.fullmatch(DASHES.sub("-", "".join(text.split())))
    if match is None:
        raise ValueError("no personal number")
    century, born, sign, last = match.groups()
    if not luhn.is_valid(born + last):
        raise ValueError("no personal number")
    digits = f"{century or _century(born, sign)}{born}{last}"
    try:
        born_on = birth_date(digits)
    except ValueError:
        raise ValueError("no personal number") from None
    today = clock.today()
    if int(digits[:4]) > today.year or (born_on is not None and born_on > today):
        raise ValueError("not born yet")
    return digits


def is_in(text: str) -> bool:
    """Return whether a free text contains a personal number with a correct check digit."""
    return any(luhn.is_valid(born + last) for born, last in IN_TEXT.findall(text))


def restore_zeros(cell: str) -> str:
    """Restore the leading zeros that a spreadsheet drops for people born from 2000 to 2009."""
    return cell.zfill(10) if re.fullmatch("[0-9]{7,9}", cell) else cell


def birth_date(personal_number: str) -> date | None:
    """Return the birth date, or None if the number has none, as in some non-residents' numbers."""
    year, month, day = (int(personal_number[a:b]) for a, b in ((0, 4), (4, 6), (6, 8)))
    if day < COORDINATION_DAY_OFFSET:
        return date(year, month, day)
    day -= COORDINATION_DAY_OFFSET
    # The Tax Agency also issues numbers with month 0, day 0 or an impossible date such as 31 April.
    days_in_month = monthrange(year, month)[1] if month else 0
    if day > MAX_DAY:
        raise ValueError("no such day")
    return date(year, month, day) if 1 <= day <= days_in_month else None


def _century(born: str, sign: str) -> int:
    """Return the first two digits of the birth year, for a birth date given as `YYMMDD`.

    The latest century that does not put the date in the future is chosen. If `sign` is "+", the
    person is 100 or older, so the century before that is chosen.
    """
    today = clock.today()
    day = int(born[4:]) % COORDINATION_DAY_OFFSET
    is_future = (int(born[:2]), int(born[2:4]), day) > (today.year % 100, today.month, today.day)
    return today.year // 100 - is_future - (sign == "+")
