"""Publishes the events that trigger mail to participants, grouped to send one mail per series."""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from sqlalchemy.orm import Session

from infra.events import outbox
from services.campaign.activities.events import AnnouncedFact, SignupFact, SignupRecorded
from services.campaign.activities.models import Activity

PENDING = "pending_announcements"


def announce(session: Session, activity: Activity, *facts: AnnouncedFact) -> None:
    """Append the events to the outbox, or hold them until the current `one_change` block ends."""
    if PENDING not in session.info:
        outbox.append(session, *facts)
        return
    for fact in facts:
        person_id = (fact.member_id or fact.prospect_id) if isinstance(fact, SignupFact) else None
        session.info[PENDING][type(fact), activity.series_id or activity.id, person_id].append(fact)


@contextmanager
def one_change(session: Session) -> Iterator[None]:
    """Group the `with` block's events, so that a change to a repeating activity sends one mail.

    Events are grouped by type, series and person. `activity_ids` lists the group's activities.
    """
    groups: dict[object, list[AnnouncedFact]] = defaultdict(list)
    session.info[PENDING] = groups
    try:
        yield
    finally:
        del session.info[PENDING]
    for facts in groups.values():
        # Only the first event triggers a mail, so put dates with a seat before waiting-list dates.
        facts.sort(key=lambda fact: isinstance(fact, SignupRecorded) and fact.waiting)
        ids = [fact.activity_id for fact in facts] if len(facts) > 1 else None
        outbox.append(session, *(replace(fact, activity_ids=ids) for fact in facts))
