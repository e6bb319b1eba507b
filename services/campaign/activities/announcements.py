"""Publishes the events that trigger mail to participants, grouped to send one mail per series."""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from sqlalchemy.orm import Session

from infra.events import outbox
from services.campaign.activities.events import (
    ActivityMoved,
    AnnouncedEvent,
    SignupEvent,
    SignupRecorded,
)
from services.campaign.activities.models import Activity

PENDING = "pending_announcements"


def announce(session: Session, activity: Activity, *events: AnnouncedEvent) -> None:
    """Append the events to the outbox, or hold them until `grouped_announcements` exits."""
    if PENDING not in session.info:
        outbox.append(session, *events)
        return
    for event in events:
        person_id = (
            (event.member_id or event.prospect_id) if isinstance(event, SignupEvent) else None
        )
        is_restored = isinstance(event, ActivityMoved) and event.restored
        group = (type(event), is_restored, activity.series_id or activity.id, person_id)
        session.info[PENDING][group].append(event)


@contextmanager
def grouped_announcements(session: Session) -> Iterator[None]:
    """Group the `with` block's events, so that a change to a repeating activity sends one mail.

    Events are grouped by type, series and person, and restored dates apart from moved ones.
    `activity_ids` lists the group's activities.
    """
    groups: dict[object, list[AnnouncedEvent]] = defaultdict(list)
    session.info[PENDING] = groups
    try:
        yield
    finally:
        del session.info[PENDING]
    for events in groups.values():
        # Only the first event triggers a mail, so put dates with a seat before waiting-list dates.
        events.sort(key=lambda event: isinstance(event, SignupRecorded) and event.waiting)
        ids = [event.activity_id for event in events] if len(events) > 1 else None
        outbox.append(session, *(replace(event, activity_ids=ids) for event in events))
