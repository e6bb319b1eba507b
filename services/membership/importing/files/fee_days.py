"""Converts a date in a column about fees to the last day that is paid."""

from datetime import date, timedelta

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
