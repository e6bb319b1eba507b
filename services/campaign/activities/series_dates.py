"""Computes the days, times and ids of the dates in a series of activities."""

from datetime import UTC, date, datetime, time, timedelta
from typing import Literal, NamedTuple, Self
from uuid import UUID, uuid5

from infra.localisation import clock

MAX_DATES = 53

Interval = Literal["week", "two_weeks", "month", "month_last"]
WEEK = timedelta(weeks=1)


class Hours(NamedTuple):
    """An activity's local start time, and its length in wall-clock time."""

    start: time
    length: timedelta

    @classmethod
    def between(cls, starts_at: datetime, ends_at: datetime) -> Self:
        start = starts_at.astimezone(clock.TIME_ZONE)
        end = ends_at.astimezone(clock.TIME_ZONE)
        # Python compares and subtracts two times in the same zone as a wall clock shows them.
        if end > start:
            return cls(start.time(), end - start)
        # When summer time ends, the clock goes back an hour, so a half-hour activity can run from
        # 02:45 to 02:15. Use the time that really passes instead.
        return cls(start.time(), ends_at.astimezone(UTC) - starts_at.astimezone(UTC))

    def on(self, day: date) -> dict[str, datetime]:
        """Return the start and end on `day`. Times that daylight saving skips are moved forward."""
        local = datetime.combine(day, self.start, clock.TIME_ZONE)
        start = local.astimezone(UTC)
        end = (local + self.length).astimezone(UTC)
        return {"starts_at": start, "ends_at": end if end > start else start + self.length}


def nth_day(first: date, every: Interval, number: int) -> date:
    """Return the date of repetition `number` of a series, where `first` is repetition 0."""
    if every == "week":
        return first + number * WEEK
    if every == "two_weeks":
        return first + 2 * number * WEEK
    # If `first` is the second Tuesday of its month, find the first Tuesday and add one week.
    month_start = clock.add_months(first.replace(day=1), number)
    days_to_weekday = (first.weekday() - month_start.weekday()) % 7
    is_last = every == "month_last" and (first + WEEK).month != first.month
    weeks_into_month = 4 if is_last else (first.day - 1) // 7
    day = month_start + timedelta(days=days_to_weekday, weeks=weeks_into_month)
    # A month without a fifth Tuesday gets its fourth.
    return day if day.month == month_start.month else day - WEEK


def id_of_repetition(series_id: UUID, number: int) -> UUID:
    """Derive a later date's id, so that a retried request gives every date the same id again."""
    return uuid5(series_id, str(number))
