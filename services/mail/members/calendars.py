"""The feed with which a calendar app follows a member's own meetings and courses."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Annotated

from infra import clock
from infra.correspondence.occasions import HISTORY_PERIOD, OccasionDetails, OwnActivitiesRequest
from infra.formats import ical
from infra.texts import TEXTS
from infra.validation.fields import Text
from services.mail.lookups import Lookups


@dataclass(frozen=True, kw_only=True)
class OwnCalendarQuery:
    """The calendar's key, for callers without a token."""

    key: Annotated[str | None, Text(20, 100)] = None


def fetch_own_occasions(lookups: Lookups, request: OwnActivitiesRequest) -> list[OccasionDetails]:
    """Raises Unavailable if a service is down, since a calendar app deletes what is left out."""
    activities = lookups.own_activities(request)
    courses = lookups.own_courses(activities.member_id, clock.today() - HISTORY_PERIOD)
    return activities.items + courses


def render_own_calendar(occasions: Iterable[OccasionDetails]) -> bytes:
    entries = tuple(_calendar_entry(each, each.starts_on) for each in occasions if each.starts_on)
    return ical.render("own", TEXTS["calendars"]["own"], clock.today(), entries)


def _calendar_entry(occasion: OccasionDetails, day: date) -> ical.Occasion:
    starts, ends = day, day + timedelta(days=1)
    if occasion.starts_at and occasion.ends_at:
        starts, ends = ical.period(occasion.starts_at, occasion.ends_at)
    return ical.Occasion(
        uid=occasion.uid,
        title=occasion.title,
        starts=starts,
        ends=ends,
        sequence=occasion.version,
        cancelled=occasion.is_cancelled,
        about="\n\n".join(filter(None, [occasion.link, occasion.description])) or None,
        place=occasion.place,
    )
