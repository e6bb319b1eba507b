"""What an operator can do with dead letters: read them, retry them at once, or discard them.

A dead letter is an event whose handler failed. `dead_letters.py` stores it, and schedules its
automatic retries.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, delete, select, update
from sqlalchemy.orm import Session, defer

from infra.core.errors import NotFound
from infra.database.paging import Page, page
from infra.events import inbox
from infra.events.dead_letters import DeadLetter, genuine_event
from infra.events.event import Event
from infra.localisation import clock
from infra.validation.query_strings import Paging

BATCH_SIZE = 100
"""The number of dead letters loaded at a time. It is small, because bodies may be large."""

REMOVAL_EVENTS = {
    "access.connection_tokens_revoked.v1",
    "access.tokens_revoked.v1",
    "mail.call_choice_changed.v1",
    "mail.consent_withdrawn.v1",
    "mail.mailing_choice_changed.v1",
    "membership.address_changed.v1",
    "membership.member_erased.v1",
    "membership.member_left.v1",
    "membership.member_merged.v1",
    "membership.member_transferred.v1",
    "membership.merge_voided.v1",
    "membership.opt_out_recorded.v1",
    "membership.prospect_erased.v1",
    "membership.prospect_signup_withdrawn.v1",
    "membership.prospect_withdrawn.v1",
    "membership.role_ended.v1",
    "membership.role_started.v1",
    "membership.role_voided.v1",
    "membership.unit_changed.v1",
    "membership.unit_merged.v1",
}
"""The event types that can remove a right or a consent, or erase a person.

The operator cannot discard them. For example, if `role_ended` were discarded, this service would
believe for good that the member has the role, because no later event repeats the removal.
"""


@dataclass(frozen=True, slots=True)
class Selection:
    """A filter for dead letters, by ids or by event type. An empty filter selects all."""

    ids: Sequence[UUID] | None = None
    type: str | None = None


class DiscardOutcome(NamedTuple):
    discarded: int
    kept: int
    correlation_ids: list[str | None]


def get(session: Session, subscription: str, dead_letter_id: UUID) -> DeadLetter:
    """Return a dead letter with its body. Raises NotFound for an unknown id."""
    conditions = _conditions(subscription, Selection(ids=[dead_letter_id]))
    dead_letter = session.scalars(select(DeadLetter).where(*conditions)).one_or_none()
    if dead_letter is None:
        raise NotFound("There is no such dead letter.")
    return dead_letter


def list_dead_letters(
    session: Session,
    subscription: str,
    paging: Paging,
    event_type: str | None = None,
    exhausted: bool | None = None,
) -> Page[DeadLetter]:
    query = select(DeadLetter).where(*_conditions(subscription, Selection(type=event_type)))
    if exhausted is not None:
        exhausted_condition = DeadLetter.retry_at.is_(None)
        query = query.where(exhausted_condition == exhausted)
    key = (DeadLetter.first_failed_at, DeadLetter.id)
    return page(session, query.options(defer(DeadLetter.body, raiseload=True)), key, paging)


def schedule_retry(session: Session, subscription: str, selection: Selection) -> list[UUID]:
    """Schedule the selected dead letters for an immediate retry, and return their ids."""
    statement = (
        update(DeadLetter)
        .where(*_conditions(subscription, selection))
        .values(retry_at=clock.now())
        .returning(DeadLetter.id)
        .execution_options(synchronize_session=False)
    )
    return list(session.scalars(statement))


def discard(
    session: Session,
    subscription: str,
    selection: Selection,
    read_message: Callable[[bytes, str], object],
) -> DiscardOutcome:
    """Delete the selected dead letters, except the REMOVAL_EVENTS that a retry could still handle.

    The deleted events are marked as processed, so they are not redelivered or counted as lag.

    `read_message` is `Subscription.read`. It takes a body and its type, and returns an Event if
    the subscription can decode the message.
    """
    conditions = _conditions(subscription, selection)
    query = select(DeadLetter.id).where(*conditions).order_by(DeadLetter.id)
    selected_ids = session.scalars(query.with_for_update()).all()
    kept_ids = _decodable_removals(session, conditions, read_message)
    discarded_ids = [selected_id for selected_id in selected_ids if selected_id not in kept_ids]
    events = _delete(session, discarded_ids)
    # Mark all events in one call, so locks are taken in the same order as in event handling.
    inbox.mark_processed(session, subscription, events)
    correlation_ids = [event.correlation_id for event in events]
    return DiscardOutcome(len(discarded_ids), len(kept_ids), correlation_ids)


def _decodable_removals(
    session: Session,
    conditions: Sequence[ColumnElement[bool]],
    read_message: Callable[[bytes, str], object],
) -> set[UUID]:
    """Return the ids of the REMOVAL_EVENTS that a retry could handle, since they can be decoded."""
    query = select(DeadLetter.id, DeadLetter.body, DeadLetter.type).where(*conditions)
    removals = session.execute(query.where(DeadLetter.type.in_(REMOVAL_EVENTS)))
    # Decode again instead of trusting the stored error, because a newer release may understand it.
    return {row.id for row in removals if isinstance(read_message(row.body, row.type), Event)}


def _delete(session: Session, ids: Sequence[UUID]) -> list[Event[Any]]:
    """Delete dead letters, and return the events of those that are neither invalid nor spoofed."""
    events = []
    for start in range(0, len(ids), BATCH_SIZE):
        batch_condition = DeadLetter.id.in_(ids[start : start + BATCH_SIZE])
        columns = (DeadLetter.type, DeadLetter.body)
        for row in session.execute(delete(DeadLetter).where(batch_condition).returning(*columns)):
            event = genuine_event(row.type, row.body)
            if event is not None:
                # Drop the payload to save memory. Marking the event as processed does not need it.
                events.append(event._replace(data={}, body=b""))
    return events


def _conditions(subscription: str, selection: Selection) -> list[ColumnElement[bool]]:
    conditions = [DeadLetter.subscription == subscription]
    if selection.ids is not None:
        conditions.append(DeadLetter.id.in_(selection.ids))
    if selection.type is not None:
        conditions.append(DeadLetter.type == selection.type)
    return conditions
