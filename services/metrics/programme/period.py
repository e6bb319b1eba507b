"""The reporting period of a goal query: a year and an as-of date."""

from datetime import date
from typing import NamedTuple

from infra import clock
from infra.errors import invalid


class Period(NamedTuple):
    """A reporting year, viewed as of a given day.

    If the `past` flag is true, yearly sums exclude everything dated after that day.
    """

    year: int
    day: date
    past: bool = False

    @property
    def as_of(self) -> date:
        """The earlier of `day` and the last day of the year."""
        return min(self.day, date(self.year, 12, 31))


def requested_period(year: int | None, as_of: date | None = None) -> Period:
    """Validate a request's `year` and `as_of` and return the period. Defaults to today."""
    today = clock.today()
    if as_of is None:
        return Period(year or today.year, today)
    if as_of > today:
        raise invalid("as_of", "Use today's date or an earlier one.")
    if year is not None and as_of.year != year:
        raise invalid("as_of", "Use a day of `year`, or omit `year`.")
    return Period(as_of.year, as_of, past=True)
