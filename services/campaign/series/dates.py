"""The days and times of a series, as clocks in Stockholm show them."""

from datetime import UTC, date, datetime, time, timedelta
from typing import NamedTuple, Self

from infra import clock
from services.campaign.series.schemas import Interval

WEEK = timedelta(weeks=1)


class Hours(NamedTuple):
    """A time of day, and how far the clock moves until the end."""

    start: time
    length: timedelta

    @classmethod
    def between(cls, starts_at: datetime, ends_at: datetime) -> Self:
        start, end = (each.astimezone(clock.STOCKHOLM) for each in (starts_at, ends_at))
        # The clock goes back when summer time ends, so a short activity can end "before" it starts.
        length = end - start if end > start else ends_at.astimezone(UTC) - starts_at.astimezone(UTC)
        return cls(start.time(), length)

    def on(self, day: date) -> dict[str, datetime]:
        """Return `starts_at` and `ends_at`. A start in the hour that spring skips moves ahead."""
        local = datetime.combine(day, self.start, clock.STOCKHOLM)
        start, end = local.astimezone(UTC), (local + self.length).astimezone(UTC)
        return {"starts_at": start, "ends_at": end if end > start else start + self.length}


def nth_day(first: date, every: Interval, number: int) -> date:
    """Return the day of a series that comes `number` dates after the first."""
    if every != "month":
        return first + number * WEEK * (1 if every == "week" else 2)
    month = clock.add_months(first.replace(day=1), number)
    day = month + timedelta(days=(first.weekday() - month.weekday()) % 7)
    day += (first.day - 1) // 7 * WEEK
    return day if day.month == month.month else day - WEEK
