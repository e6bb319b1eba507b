"""Publishes an activity's state, as ActivityPlanned, ActivityHeld or ActivityCancelled.

A cancellation goes through `announce`, because the mail service tells the participants about it.
"""

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import insert_ignore
from infra.events import outbox
from infra.events.versions import next_version
from infra.validation.schema import from_attributes
from services.campaign.activities.announcements import announce
from services.campaign.activities.events import ActivityCancelled, ActivityHeld, ActivityPlanned
from services.campaign.activities.models import Activity, ConferenceYear


def publish_new_version(session: Session, activity: Activity, *, corrected: bool = False) -> None:
    """Raise the activity's version and publish an event with its current state.

    The caller must have locked the activity. Set `corrected` when changing recorded attendance.
    """
    activity.version = next_version(session, activity.version)
    publish_state(session, activity, corrected=corrected)


def publish_state(session: Session, activity: Activity, *, corrected: bool = False) -> None:
    """Publish the event that matches the activity's status, without raising its version.

    For a conference, this also updates its reserved year, and raises Conflict if that is taken.
    """
    if activity.rules.conference:
        update_conference_year(session, activity)
    if activity.status == "cancelled":
        event = from_attributes(
            ActivityCancelled, activity, activity_id=activity.id, activity_ids=None
        )
        announce(session, activity, event)
    elif activity.status == "held":
        # The event leaves `corrected` out unless it is true, and None is what leaves a field out.
        held = from_attributes(
            ActivityHeld, activity, activity_id=activity.id, corrected=corrected or None
        )
        outbox.append(session, held)
    else:
        outbox.append(session, from_attributes(ActivityPlanned, activity, activity_id=activity.id))


def update_conference_year(session: Session, conference: Activity) -> None:
    """Reserve the conference's year, and release any year that it had before.

    A year has at most one conference, so this raises Conflict if another has reserved the year. A
    cancelled conference reserves no year.
    """
    activity_id = conference.id
    query = select(ConferenceYear.year).where(ConferenceYear.activity_id == activity_id)
    reserved_year = session.scalar(query)
    year = None if conference.status == "cancelled" else conference.held_on.year
    if reserved_year == year:
        return
    if reserved_year is not None:
        session.execute(delete(ConferenceYear).where(ConferenceYear.activity_id == activity_id))
    row = {"year": year, "activity_id": activity_id}
    if year is not None and not insert_ignore(session, ConferenceYear, [row], returning="year"):
        raise Conflict(
            "conference_exists",
            f"There is another conference in {year}. Change or cancel that one.",
        )
