"""Stores dead letters and schedules their retries.

A dead letter is an event whose handler failed. It is stored in the subscriber's database, so one
transaction can both handle the event and delete the dead letter. When the automatic retries run
out, an operator must retry or discard it (see `dead_letter_admin.py`).

`Subscription.retry` runs the retries. The RabbitMQ consumer calls that method once a second. In
embedded mode, the local bus calls it at each poll.

A *spoofed* message claims an event type that its sender does not publish, such as a
`membership.role_started.v1` that arrives from campaign. It is stored with the type None, and so is
never handled, and never marks the real event at that position as processed.
"""

import re
from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID, uuid5

from sqlalchemy import LargeBinary, String, Text, func, select, text, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import DecodeError
from infra.database import Base, UtcDateTime, insert_ignore
from infra.database.clock_leaps import due_condition, misdated_condition
from infra.events.event import Event, decode
from infra.events.feed_table import Entry
from infra.localisation import clock
from infra.observability.correlation_ids import trace_fields
from infra.observability.error_text import summary
from infra.validation.fields import UNSTORABLE

RETRY_DELAYS = tuple(timedelta(seconds=s) for s in (1, 5, 30, 120, 600))
"""The delay before each automatic retry."""


TYPE = re.compile(r"^[a-z0-9_]+\.[a-z0-9_]+\.v[0-9]+\Z")
MAX_TYPE_LENGTH = 120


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
        return genuine_event(self.type, self.body)

    def log_fields(self) -> dict[str, object]:
        """Return the fields that describe this dead letter in the log."""
        fields: dict[str, object] = {"subscription": self.subscription, "type": self.type}
        if event := self.event():
            fields |= trace_fields(
                event.correlation_id,
                event.traceparent,
                event_id=str(event.id),
                dead_letter=str(self.id),
            )
        return fields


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
        .where(DeadLetter.subscription == subscription)
        .order_by(DeadLetter.retry_at)
        .limit(limit)
    )
    if session.get_bind().dialect.name == "postgresql":
        # After a burst of failures the statistics are stale, and PostgreSQL would sort all rows.
        session.execute(text("SET LOCAL enable_sort = off"))
    # One query for both would read and sort all dead letters.
    overdue = session.scalars(query.where(DeadLetter.retry_at <= clock.now())).all()
    return list(overdue or session.scalars(query.where(misdated_condition(DeadLetter.retry_at))))


def lock(session: Session, dead_letter_id: UUID, *, only_if_due: bool) -> DeadLetter | None:
    """Lock and return a dead letter, or None if it is gone or, with `only_if_due`, not due."""
    query = select(DeadLetter).where(DeadLetter.id == dead_letter_id)
    if only_if_due:
        query = query.where(due_condition(DeadLetter.retry_at))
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


def genuine_event(event_type: str | None, body: bytes) -> Event[Any] | None:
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
