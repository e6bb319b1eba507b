"""Date and time helpers. Timestamps are in UTC, and dates are in the party's time zone."""

from calendar import monthrange
from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

from infra.programme.current import PROGRAMME

TIME_ZONE = ZoneInfo(PROGRAMME.country.time_zone)

MAX_AHEAD = timedelta(days=2)
"""No retry, lease or rate limit lasts this long, so a later one comes from a wrong clock."""


def now() -> datetime:
    return datetime.now(UTC)


def today() -> date:
    return day_of(now())


def day_of(instant: datetime) -> date:
    return instant.astimezone(TIME_ZONE).date()


def local_midnight(day: date) -> datetime:
    """Return when `day` begins in the programme's time zone, in UTC, since SQLite ignores zones."""
    return datetime.combine(day, time(), TIME_ZONE).astimezone(UTC)


def monday_of(day: date) -> date:
    return day - timedelta(days=day.weekday())


def are_whole_days(start: datetime, end: datetime) -> bool:
    """Whether both instants are midnight in the programme's time zone."""
    return start.astimezone(TIME_ZONE).time() == end.astimezone(TIME_ZONE).time() == time()


def add_months(day: date, months: int) -> date:
    """Add a number of months to a date.

    If the target month is too short, the result is its last day.
    """
    years, month = divmod(day.month - 1 + months, 12)
    year = day.year + years
    month = month + 1
    return date(year, month, min(day.day, monthrange(year, month)[1]))


def start_of(day: date) -> datetime:
    """Return midnight UTC on the given date, for timestamps that must not show the time of day.

    This is not local midnight. In a time zone west of UTC, it falls on the previous local date.
    """
    return datetime(day.year, day.month, day.day, tzinfo=UTC)


def rfc3339(instant: datetime) -> str:
    """`instant` in UTC with microseconds: `2026-11-23T08:00:00.000000Z`."""
    return instant.astimezone(UTC).isoformat(timespec="microseconds").replace("+00:00", "Z")
