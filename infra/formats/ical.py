"""Renders calendars as iCalendar (RFC 5545, RFC 7986)."""

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from functools import lru_cache
from typing import NamedTuple

from icalendar import STATUS, TRANSP, Calendar, Event, Timezone, vText

from infra.localisation import clock

CONTENT_TYPE = "text/calendar; charset=utf-8"
PRODUCT = "-//Samtal//EN"
REFRESH_INTERVAL = timedelta(hours=4)


class Occasion(NamedTuple):
    """One calendar entry.

    `starts` and `ends` are dates, or datetimes in local time. `ends` is exclusive. `sequence`
    increases with each change to the entry.
    """

    uid: str
    title: str
    starts: date
    ends: date
    sequence: int
    cancelled: bool
    about: str | None
    place: str | None = None


@lru_cache(maxsize=64)
def render(unit: str, name: str, on: date, occasions: tuple[Occasion, ...]) -> bytes:
    """Render a unit's calendar.

    The output is deterministic, so clients can cache it. The `on` argument sets the DTSTAMP of
    every entry.
    """
    calendar = Calendar.new(
        uid=f"{unit}@calendar.samtal",
        name=" ".join(name.splitlines()),
        prodid=PRODUCT,
        refresh_interval=REFRESH_INTERVAL,
    )
    calendar.add_component(_time_zone(occasions, on))
    for occasion in occasions:
        calendar.add_component(_event(occasion, clock.start_of(on)))
    text: bytes = calendar.to_ical()
    return text


def render_for_mail(occasion: Occasion, organiser: str, attendee: str) -> tuple[str, bytes]:
    """Render a calendar invitation for e-mail (RFC 5546), and return its iTIP method and text.

    It replaces any earlier version of the entry in the recipient's calendar, and asks for no reply.
    `organiser` and `attendee` are e-mail addresses.
    """
    method = "CANCEL" if occasion.cancelled else "REQUEST"
    calendar = Calendar()
    calendar.add("prodid", PRODUCT)
    calendar.add("version", "2.0")
    calendar.add("method", method)
    calendar.add_component(_time_zone([occasion], clock.today()))
    event = _event(occasion, clock.now())
    event.add("organizer", f"mailto:{organiser}")
    event.add("attendee", f"mailto:{attendee}", {"PARTSTAT": "ACCEPTED", "RSVP": "FALSE"})
    calendar.add_component(event)
    return method, calendar.to_ical()


def local(instant: datetime) -> datetime:
    """Convert a UTC timestamp to the party's time zone.

    One local hour occurs twice when summer time ends. Timestamps in that hour stay in UTC.
    """
    in_zone = instant.astimezone(clock.TIME_ZONE)
    first, second = (in_zone.replace(fold=fold).utcoffset() for fold in (0, 1))
    return in_zone if first == second else instant


def period(starts_at: datetime, ends_at: datetime) -> tuple[date, date]:
    """Return an entry's `starts` and `ends`: dates for whole days, and otherwise local times."""
    if clock.are_whole_days(starts_at, ends_at):
        return clock.day_of(starts_at), clock.day_of(ends_at)
    return local(starts_at), local(ends_at)


def _time_zone(occasions: Sequence[Occasion], today: date) -> Timezone:
    """Build the time zone definition for the years that the calendar's entries span."""
    days = [today, *(day for occasion in occasions for day in (occasion.starts, occasion.ends))]
    years = [day.year for day in days]
    return _time_zone_in(min(years), max(years))


@lru_cache(maxsize=64)
def _time_zone_in(first_year: int, last_year: int) -> Timezone:
    first = date(first_year - 1, 12, 1)
    last = date(last_year + 1, 1, 31)
    return Timezone.from_tzinfo(clock.TIME_ZONE, first_date=first, last_date=last)


class _WrittenText(vText):
    r"""A text that arrives as written.

    icalendar takes the `\N` in `G:\Nya` for a line break. It also leaves other line breaks than LF
    unescaped, and parsers would truncate the text at them.
    """

    def to_ical(self) -> bytes:
        pieces = "\n".join(self.splitlines()).split("\\")
        return b"\\\\".join(vText(piece).to_ical() for piece in pieces)


def _event(occasion: Occasion, stamp: datetime) -> Event:
    whole_days = not isinstance(occasion.starts, datetime)
    event = Event.new(
        uid=occasion.uid,
        stamp=stamp,
        start=occasion.starts,
        end=occasion.ends,
        sequence=occasion.sequence,
        status=STATUS.CANCELLED if occasion.cancelled else STATUS.CONFIRMED,
        # An all-day entry is only a time window for an activity, so it is not marked as busy.
        transparency=TRANSP.TRANSPARENT if whole_days else TRANSP.OPAQUE,
    )
    texts = {"summary": occasion.title, "description": occasion.about, "location": occasion.place}
    for name, text in texts.items():
        if text is not None:
            event[name] = _WrittenText(text)
    return event
