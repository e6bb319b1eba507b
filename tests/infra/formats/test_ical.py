"""Tests the iCalendar output by parsing it with the icalendar library."""

from datetime import UTC, date, datetime, timedelta
from typing import Any

import pytest
from icalendar import Calendar, Event, Timezone

from infra.formats.ical import Occasion, render
from infra.localisation.clock import TIME_ZONE

TODAY = date(2027, 3, 10)
ACTIVITY = Occasion(
    uid="one@activity.samtal",
    title="Öppet möte; kaffe, te\noch samtal",
    starts=datetime(2027, 3, 27, 18, tzinfo=TIME_ZONE),
    ends=datetime(2027, 3, 28, 18, tzinfo=TIME_ZONE),
    sequence=2,
    cancelled=False,
    about="Malmö",
    place="Folkets hus",
)
WINDOW = Occasion(
    uid="two@annual-plan.samtal",
    title="Kampanjvecka",
    starts=date(2027, 3, 22),
    ends=date(2027, 3, 29),
    sequence=0,
    cancelled=True,
    about=None,
)


def parse_calendar(text: bytes) -> tuple[Calendar, list[Event]]:
    """Parse the text, and return the calendar and its events."""
    calendar = Calendar.from_ical(text)
    return calendar, calendar.events


def plain(event: Event, name: str) -> Any:
    """Return the decoded value of an event property."""
    return event.decoded(name)


def test_rendered_calendar_survives_a_round_trip() -> None:
    calendar, (activity, window) = parse_calendar(
        render("1280", "Malmö", TODAY, (ACTIVITY, WINDOW))
    )

    assert str(calendar["VERSION"]) == "2.0"
    assert calendar.calendar_name == "Malmö"
    assert calendar.refresh_interval == timedelta(hours=4)
    assert str(activity["SUMMARY"]) == ACTIVITY.title
    assert str(activity["UID"]) == ACTIVITY.uid
    assert activity["SEQUENCE"] == 2
    assert str(activity["STATUS"]) == "CONFIRMED"
    assert str(activity["DESCRIPTION"]) == "Malmö"
    assert str(activity["LOCATION"]) == "Folkets hus"
    assert plain(window, "DTSTART") == WINDOW.starts
    assert plain(window, "DTEND") == WINDOW.ends
    assert str(window["STATUS"]) == "CANCELLED"
    assert str(window["TRANSP"]) == "TRANSPARENT"
    assert {"DESCRIPTION", "LOCATION"}.isdisjoint(window)
    assert plain(window, "DTSTAMP") == datetime(2027, 3, 10, tzinfo=UTC)


def test_first_day_of_summer_time_has_23_hours() -> None:
    text = render("1280", "Malmö", TODAY, (ACTIVITY,))
    _, (activity,) = parse_calendar(text)
    starts = plain(activity, "DTSTART")
    ends = plain(activity, "DTEND")

    assert b"DTSTART;TZID=Europe/Stockholm:20270327T180000\r\n" in text
    assert ends.astimezone(UTC) - starts.astimezone(UTC) == timedelta(hours=23)
    assert starts.astimezone(UTC) == datetime(2027, 3, 27, 17, tzinfo=UTC)


def test_vtimezone_matches_the_time_zone_database() -> None:
    decades = ACTIVITY._replace(starts=date(2015, 1, 1), ends=date(2037, 1, 1))
    calendar, _ = parse_calendar(render("1280", "Malmö", TODAY, (decades,)))
    (zone,) = calendar.walk("VTIMEZONE")
    assert isinstance(zone, Timezone)
    told = zone.to_tz(lookup_tzid=False)

    for year in range(2015, 2038):
        for month in (3, 10):
            for day in range(24, 32):
                for hour in (0, 1, 4, 12):
                    local = datetime(year, month, day, hour)  # noqa: DTZ001 - the zones follow
                    expected = local.replace(tzinfo=TIME_ZONE).utcoffset()
                    assert local.replace(tzinfo=told).utcoffset() == expected, local


def test_long_lines_are_folded_at_75_bytes() -> None:
    long = ACTIVITY._replace(title="Å" * 200)
    text = render("1280", "Ö" * 100, TODAY, (long,))

    assert text.endswith(b"END:VCALENDAR\r\n")
    assert max(len(line) for line in text.split(b"\r\n")) <= 75
    assert text.count(b"\n") == text.count(b"\r\n")
    assert str(parse_calendar(text)[1][0]["SUMMARY"]) == "Å" * 200


def test_rendering_is_deterministic() -> None:
    texts = {render("1280", "Malmö", TODAY, (ACTIVITY,)) for _ in range(2)}
    render.cache_clear()
    assert texts == {render("1280", "Malmö", TODAY, (ACTIVITY,))}
    assert texts != {render("1280", "Malmö", TODAY, (WINDOW,))}


def test_title_cannot_inject_calendar_properties() -> None:
    evil = ACTIVITY._replace(title="Möte\r\nATTENDEE:mailto:x\r\nEND:VEVENT", about="a\nb\rc")
    _, (activity,) = parse_calendar(render("1280", "Malmö", TODAY, (evil,)))

    assert "ATTENDEE" not in activity
    assert "ATTENDEE" in str(activity["SUMMARY"])


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r", "\v", "\f", "\x85", "\u2028", "\u2029"])
def test_every_kind_of_line_break_is_escaped(end: str) -> None:
    text = f"Möte{end}ATTENDEE:mailto:x"
    written = render("1280", text, TODAY, (ACTIVITY._replace(title=text, about=text, place=text),))

    assert not [line for line in written.decode().splitlines() if line.startswith("ATTENDEE")]
    calendar, (activity,) = parse_calendar(written)
    assert calendar.calendar_name == "Möte ATTENDEE:mailto:x"
    assert str(activity["SUMMARY"]) == "Möte\nATTENDEE:mailto:x"
