"""Queues mail to the participants of an activity or course session, such as "you have a seat".

A message to one participant is stored with its delivery. A message to all is stored alone, and
`sending/preparation.py` later looks up the participants of the occasion in `about_id`.
"""

from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.events.event import Event
from services.mail.automatic.schemas import (
    ActivityData,
    ActivityReleaseData,
    ActivitySeatData,
    SessionData,
    SessionReleaseData,
)
from services.mail.automatic.storing import (
    lock_and_follow_merges,
    message_for,
    queue_with_deliveries,
)
from services.mail.messages.models import Message, automatic_id
from services.mail.messages.priorities import OTHER_VISITOR
from services.mail.texts.kind_types import Kind

OccasionData = ActivityData | SessionData


def notify_participant(
    session: Session, event: Event[OccasionData], kind: Kind, person_id: UUID | None, **columns: Any
) -> None:
    """Queue a message to one participant of an activity or course session.

    As in `queue_notice`, `columns` are further values for the message, such as its `id`.
    """
    message = _occasion_message(event, kind, **columns)
    data = event.data
    if person_id is None or message is None:
        return
    if isinstance(data, ActivityReleaseData | SessionReleaseData):
        # The person has lost a seat. A service that is restored from a backup can publish that
        # again with a new event id, but with the same value of its counter `seat_changes`.
        message.id = automatic_id(person_id, f"released {message.about_id} {data.seat_changes}")
        # Don't follow merges. Voiding a merge can release a seat, and the event then names the one
        # of the two members who lost it, whom this service may still believe to be merged.
        addressee_id = person_id
    else:
        [addressee_id] = lock_and_follow_merges(session, [person_id])
    # Anybody can sign up a guest with any e-mail address, so that is mail from a public form.
    # It stays so if the guest is a member, or the room in the quota would reveal that they are.
    is_guest = isinstance(data, ActivitySeatData) and data.member_id is None
    queue_with_deliveries(
        session, {message: [addressee_id]}, priority=OTHER_VISITOR if is_guest else kind.priority
    )


def notify_participants(session: Session, event: Event[OccasionData], kind: Kind) -> None:
    """Queue a message to all participants of an activity or course session."""
    if message := _occasion_message(event, kind):
        insert_ignore(session, Message, [message])


def _occasion_message(event: Event[OccasionData], kind: Kind, **columns: Any) -> Message | None:
    """Build the message about an activity or course session, or return None if none is needed.

    Cancelling three dates of a series publishes three events, each with all three ids in
    `activity_ids`. Only the first date's event gives a message, which covers all three dates.
    """
    data = event.data
    if isinstance(data, SessionData):
        about_id = data.session_id
        about_ids = []
    else:
        about_id = data.activity_id
        about_ids = [str(activity_id) for activity_id in data.activity_ids or ()]
    is_later_date = bool(about_ids) and about_ids[0] != str(about_id)
    if is_later_date:
        return None
    return message_for(
        event,
        kind=kind.name,
        source=event.source,
        about_id=about_id,
        about_ids=about_ids or None,
        **columns,
    )
