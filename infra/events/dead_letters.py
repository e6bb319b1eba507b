"""Stores dead letters and schedules their retries.

A dead letter is an event whose handler failed. It is stored in the subscriber's database, so one
transaction can both handle the event and delete the dead letter. When the automatic retries run
out, an operator must retry or discard it.

`Subscription.retry` runs the retries. The RabbitMQ consumer calls that method once a second. In
embedded mode, the local bus calls it at each poll.

A *spoofed* message claims an event type that its sender does not publish, such as a
`membership.role_started.v1` that arrives from campaign. It is stored with the type None, and so is
never handled, and never marks the real event at that position as processed.
"""

import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID, uuid5

from sqlalchemy import ColumnElement, LargeBinary, String, Text, delete, func, select, update
from sqlalchemy.orm import Mapped, Session, defer, mapped_column

from infra.core.errors import DecodeError, NotFound
from infra.database import Base, UtcDateTime, insert_ignore
from infra.database.paging import Page, page
from infra.events import inbox
from infra.events.event import Event, decode
from infra.events.feed_table import Entry
from infra.localisation import clock
from infra.observability.correlation_ids import trace_fields
from infra.observability.error_text import summary
from infra.validation.fields import UNSTORABLE
from infra.validation.query_strings import Paging

RETRY_DELAYS = tuple(timedelta(seconds=s) for s in (1, 5, 30, 120, 600))
"""The delay before each automatic retry."""

BATCH_SIZE = 100
"""The number of dead letters loaded at a time. It is small, because bodies may be large."""

TYPE = re.compile(r"^[a-z0-9_]+\.[a-z0-9_]+\.v[0-9]+\Z")
MAX_TYPE_LENGTH = 120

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

_NAMESPACE = UUID("6f1f0f5e-8f0b-4c3e-9d7e-3a51d3a0c0de")


class DeadLetter(Base):
    """A message that could not be handled, stored as received, with its last error.

    `type` is None if the event type is invalid or the source is spoofed. `attempts` counts the
    handler calls. `retry_at` is None once all retries are used up.
    """

    __tablename__ = "dead_letter"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    subscription: Mapped[str] = mapped_column(String(80))
    type: Mapped[str | None] = mapped_column(String(MAX_TYPE_LENGTH))
    body: Mapped[bytes] = mapped_column(LargeBinary)
    error: Mapped[str] = mapped_column(Text)
    attempts: Mapped[int]
    first_failed_at: Mapped[datetime] = mapped_column(UtcDateTime)
    failed_at: Mapped[datetime] = mapped_column(UtcDateTime)
    retry_at: Mapped[datetime | None] = mapped_column(UtcDateTime)

    @property
    def exhausted(self) -> bool:
        """Whether all automatic retries of this dead letter are used up."""
        return self.retry_at is None

    def event(self) -> Event[Any] | None:
        """Decode the stored event without validating its data.

        Returns None if the message is invalid or its source is spoofed.
        """
        return _genuine_event(self.type, self.body)

    def log_fields(self) -> dict[str, object]:
        """Return the fields that describe this dead letter in the log."""
        fields: dict[str, object] = {"subscription": self.subscription, "type": self.type}
        if event := self.event():
            fields |= trace_fields(
                event.correlation_id, event_id=str(event.id), dead_letter=str(self.id)
            )
        return fields


@dataclass(frozen=True, slots=True)
class Selection:
    """A filter for dead letters, by ids or by event type. An empty filter selects all."""

    ids: Sequence[UUID] | None = None
    type: str | None = None


class DiscardOutcome(NamedTuple):
    discarded: int
    kept: int
    correlation_ids: list[str | None]


def store(
    session: Session, subscription: str, body: bytes, error: Exception, event_type: str | None
) -> DeadLetter | None:
    """Store a failed message and return its dead letter, or None if it was already stored.

    An undecodable message is not retried.
    """
    dead_letter = _new_dead_letter(subscription, body, event_type, _error_text(error))
    if not isinstance(error, DecodeError):
        dead_letter.retry_at = dead_letter.failed_at + RETRY_DELAYS[0]
    return dead_letter if insert_ignore(session, DeadLetter, [dead_letter]) else None


def store_suspect(session: Session, subscription: str, body: bytes, event_type: str) -> UUID:
    """Store an event that may crash the process, before it is handled, and return the id.

    If the handler succeeds, it deletes the dead letter. If the process crashes, the dead letter
    remains, with no retry that would crash the next process too.
    """
    error = "The process ended several times while it was handling this event and others."
    suspect = _new_dead_letter(subscription, body, event_type, error)
    insert_ignore(session, DeadLetter, [suspect])
    # If the event was a dead letter already, its scheduled retry must be cancelled.
    session.execute(update(DeadLetter).filter_by(id=suspect.id).values(error=error, retry_at=None))
    return suspect.id


def _new_dead_letter(
    subscription: str, body: bytes, event_type: str | None, error: str
) -> DeadLetter:
    """Build the dead letter for a message's first failure, with no retry scheduled."""
    now = clock.now()
    return DeadLetter(
        id=_id_of(subscription, body, has_type=bool(event_type)),
        subscription=subscription,
        type=event_type,
        body=body,
        error=error,
        attempts=1,
        first_failed_at=now,
        failed_at=now,
        retry_at=None,
    )


def stored_among(session: Session, subscription: str, entries: Sequence[Entry]) -> set[int]:
    """Return the feed positions of the events in `entries` that are stored as dead letters."""
    query = select(DeadLetter.id).where(DeadLetter.subscription == subscription)
    dead_letter_ids = set(session.scalars(query))
    # Usually there are no dead letters, so we can skip hashing the bodies.
    if not dead_letter_ids:
        return set()
    return {
        entry.position
        for entry in entries
        if _id_of(subscription, entry.body, has_type=True) in dead_letter_ids
    }


def due(session: Session, subscription: str, limit: int = 100) -> list[UUID]:
    """Return the ids of the dead letters that are due for a retry, most overdue first."""
    query = (
        select(DeadLetter.id)
        .where(DeadLetter.subscription == subscription, DeadLetter.retry_at <= clock.now())
        .order_by(DeadLetter.retry_at)
        .limit(limit)
    )
    return list(session.scalars(query))


def lock(session: Session, dead_letter_id: UUID, *, only_if_due: bool) -> DeadLetter | None:
    """Lock and return a dead letter, or None if it is gone or, with `only_if_due`, not due."""
    query = select(DeadLetter).where(DeadLetter.id == dead_letter_id)
    if only_if_due:
        query = query.where(DeadLetter.retry_at <= clock.now())
    return session.scalars(query.with_for_update()).one_or_none()


def record_failure(dead_letter: DeadLetter, error: Exception) -> None:
    """Record a failed retry and schedule the next one, if any retries remain."""
    now = clock.now()
    # `attempts` does not include this failure yet. At the first retry it is 1, which selects the
    # second delay, since `store` has used the first.
    if dead_letter.attempts < len(RETRY_DELAYS) and not isinstance(error, DecodeError):
        dead_letter.retry_at = now + RETRY_DELAYS[dead_letter.attempts]
    else:
        dead_letter.retry_at = None  # No more automatic retries.
    dead_letter.attempts += 1
    dead_letter.failed_at = now
    dead_letter.error = _error_text(error)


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
            event = _genuine_event(row.type, row.body)
            if event is not None:
                # Drop the payload to save memory. Marking the event as processed does not need it.
                events.append(event._replace(data={}, body=b""))
    return events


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


def count(session: Session, subscription: str) -> tuple[int, int]:
    """Return the total number of dead letters and the number with no retries left."""
    exhausted = func.count().filter(DeadLetter.retry_at.is_(None))
    query = select(func.count(), exhausted).where(DeadLetter.subscription == subscription)
    total, exhausted_count = session.execute(query).one()
    return total, exhausted_count


def valid_type(event_type: str | None) -> str | None:
    """Return `event_type` if it is well-formed, else None. The value is untrusted input."""
    if event_type is None or len(event_type) > MAX_TYPE_LENGTH:
        return None
    return event_type if TYPE.match(event_type) else None


def _conditions(subscription: str, selection: Selection) -> list[ColumnElement[bool]]:
    conditions = [DeadLetter.subscription == subscription]
    if selection.ids is not None:
        conditions.append(DeadLetter.id.in_(selection.ids))
    if selection.type is not None:
        conditions.append(DeadLetter.type == selection.type)
    return conditions


def _genuine_event(event_type: str | None, body: bytes) -> Event[Any] | None:
    """Decode a stored message, or return None if it is invalid or spoofed."""
    with suppress(DecodeError):
        event = decode(body)
        if event.type == event_type and event.has_type_of_source:
            return event
    return None


def _id_of(subscription: str, body: bytes, *, has_type: bool) -> UUID:
    """Derive a dead letter's id from its body, so that a redelivered message is stored only once.

    An event must therefore have the same bytes whether it comes from the queue or from the feed.
    """
    # A spoofed copy of a real event has the same body, but no type. It needs another id, or the
    # real event's dead letter would be taken for a duplicate and dropped.
    untyped = "" if has_type else "untyped"
    return uuid5(_NAMESPACE, subscription + untyped + body.hex())


def _error_text(error: Exception) -> str:
    text = f"DecodeError: {error}" if isinstance(error, DecodeError) else summary(error)
    # A field's name may contain a NUL character from the input, which PostgreSQL cannot store.
    return UNSTORABLE.sub("\N{REPLACEMENT CHARACTER}", text)[:2000]
