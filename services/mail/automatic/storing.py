"""Stores automatic messages whose recipients are known, together with their deliveries.

A message whose id is already stored is ignored. The id is therefore the event's id, or is derived
from the message's cause with `automatic_id`, so that one cause never gives two messages.
"""

from collections.abc import Collection, Mapping
from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.domain.organisation.erasures import find_erased
from infra.domain.organisation.merges import follow_merges
from infra.events.event import Event
from infra.security.context import valid_traceparent
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message, new_message
from services.mail.preferences.preferences import MergedPerson, lock_preferences
from services.mail.sending.queueing import new_delivery


def message_for(event: Event[object], **columns: Any) -> Message:
    """Build a message that `event` caused. It gets the event's id, unless `columns` has an id."""
    columns.setdefault("id", event.id)
    return new_message(
        correlation_id=event.correlation_id,
        traceparent=valid_traceparent(event.traceparent),
        **columns,
    )


def lock_and_follow_merges(session: Session, person_ids: Collection[UUID]) -> list[UUID]:
    """Replace the id of each merged duplicate by that of the member who remains."""
    lock_preferences(session)
    return [end.last_id for end in follow_merges(session, MergedPerson, person_ids).values()]


def queue_with_deliveries(
    session: Session, recipients: Mapping[Message, Collection[UUID]], **delivery_columns: Any
) -> None:
    """Store the messages that are new, with a delivery to each recipient who is not erased."""
    if not recipients:
        return
    lock_preferences(session)
    messages: dict[UUID, Message] = {}
    for message in recipients:
        message.is_prepared = True  # No recipients remain to be looked up.
        messages.setdefault(message.id, message)  # Of two messages with one id, the first counts.
    inserted_ids = insert_ignore(session, Message, [*messages.values()])
    new = [messages[message_id] for message_id in inserted_ids]
    erased = find_erased(session, {person for message in new for person in recipients[message]})
    rows = [
        new_delivery(message, person) | delivery_columns
        for message in new
        for person in set(recipients[message]) - erased
    ]
    insert_ignore(session, Delivery, rows)
