"""Dates of which only the year or the month may be known: `1998`, `1998-05` or `1998-05-03`.

A whole day is a `date`. A year or a month stays text, so that no code mistakes it for a day.
"""

import re
from calendar import monthrange
from datetime import date
from typing import Annotated, Any

from marshmallow import ValidationError, fields

from infra.validation.fields import IsoDate

LONG_AGO = date(1900, 1, 1)
"""The earliest day that an unknown date can mean. It is used in comparisons, and never shown."""

PATTERN = r"^[0-9]{4}(-[0-9]{2}){0,2}$"
EXAMPLES = ["2026-05-01", "2026-05", "2026"]
LENGTHS = {"year": 4, "month": 7, "day": 10}


class PartialDay(fields.Field[date | str]):
    """A day, a month or a year, such as `2026-11-23`, `2026-11` or `2026`."""

    _day = IsoDate(LONG_AGO)

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(metadata={"pattern": PATTERN, "examples": EXAMPLES}, **kwargs)

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> date | str:
        if not isinstance(value, str) or not re.fullmatch(PATTERN, value):
            raise ValidationError("Not a date in the form YYYY-MM-DD, YYYY-MM or YYYY.")
        day = self._day.deserialize(f"{value}-01-01"[:10])
        return day if len(value) == LENGTHS["day"] else value


PartialDate = Annotated[date | str, PartialDay()]


def precision_of(value: PartialDate | None) -> str:
    """Return `year`, `month`, `day` or `unknown`."""
    if value is None:
        return "unknown"
    return next(name for name, length in LENGTHS.items() if length == len(str(value)))


def with_precision(day: date, precision: str) -> PartialDate | None:
    if precision == "day":
        return day
    return None if precision == "unknown" else day.isoformat()[: LENGTHS[precision]]


def first_day(value: PartialDate | None) -> date:
    """Return the earliest day that the value may mean."""
    if isinstance(value, str):
        return date.fromisoformat(f"{value}-01-01"[:10])
    return value or LONG_AGO


def last_day(value: PartialDate | None) -> date:
    """Return the latest day that the value may mean."""
    if not isinstance(value, str):
        return value or date.max
    year, month, day = map(int, f"{value}-12-31"[:10].split("-"))
    if precision_of(value) == "month":
        day = monthrange(year, month)[1]
    return date(year, month, day)


def includes(period: PartialDate | None, value: PartialDate | None) -> bool:
    """Return whether the partial date `value` lies within `period`. None contains every date."""
    return str(value or "").startswith(str(period or ""))


def agree(one: PartialDate | None, other: PartialDate | None) -> bool:
    """Return whether two partial dates can mean the same day, such as `1998` and `1998-05`."""
    return includes(one, other) or includes(other, one)


def updated(stored: PartialDate | None, new: PartialDate | None) -> PartialDate | None:
    """Return the date to store: `new`, unless it is only a less precise form of `stored`."""
    return stored if new and includes(new, stored) else new
