"""The iCalendar feed with which a calendar app follows a member's own activities and courses."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Annotated

from infra import clock
from infra.domain.correspondence.languages import DEFAULT_LANGUAGE
from infra.domain.correspondence.occasions import (
    HISTORY_PERIOD,
    LIST_OWN_ACTIVITIES,
    LIST_OWN_OCCASIONS,
    OccasionDetails,
    OwnActivitiesRequest,
    OwnOccasionsRequest,
)
from infra.domain.texts import TEXTS
from infra.formats import ical
from infra.validation.fields import Text
from services.mail.lookups import Lookups
from services.mail.texts.contents import calendar_entry
from services.mail.texts.phrases import PHRASES


@dataclass(frozen=True, kw_only=True)
class OwnCalendarQuery:
    """The calendar's link token, for callers without an access token."""

    token: Annotated[str | None, Text(20, 100)] = None


def fetch_own_occasions(lookups: Lookups, request: OwnActivitiesRequest) -> list[OccasionDetails]:
    """Return a member's activities and course sessions.

    Raises Unavailable if either service is down, because a calendar app deletes what is left out.
    """
    activities = lookups.ask(LIST_OWN_ACTIVITIES, request)
    own = OwnOccasionsRequest(member_id=activities.member_id, since=clock.today() - HISTORY_PERIOD)
    return activities.items + lookups.ask(LIST_OWN_OCCASIONS, own).items


def render_own_calendar(occasions: Iterable[OccasionDetails]) -> bytes:
    entries = tuple(filter(None, map(_calendar_entry, occasions)))
    return ical.render("own", TEXTS["calendars"]["own"], clock.today(), entries)


def _calendar_entry(occasion: OccasionDetails) -> ical.Occasion | None:
    details = "\n\n".join(filter(None, [occasion.link, occasion.description]))
    return calendar_entry(occasion, details or None, PHRASES[DEFAULT_LANGUAGE])
