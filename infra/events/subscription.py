"""Handles a service's incoming events in batches, with exactly-once effects.

Each handler gets its part of a batch in one transaction, which includes both deduplication and the
handler's writes. A failed part is bisected to find the failing event, which becomes a dead letter.
Database outages propagate to the consumer, which retries the same messages.

Handlers do not share a transaction, because that would break the order of their locks: the second
would lock a member while the first still holds a course session, and deadlock with an enrolment.

The consumer decodes each message with `Subscription.read`, and passes the batch to
`Subscription.handle`. Within a batch, events are grouped by type, so a member's `joined`, `left`,
`joined` can reach the handlers as `joined`, `joined`, `left`. Handlers must be right in any order.
"""

import builtins
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy.orm import Session

from infra.core.errors import DecodeError
from infra.database import BACKGROUND, Database, is_outage
from infra.events import dead_letters, handling_log, inbox, spans
from infra.events.dead_letters import DeadLetter
from infra.events.event import Event, decode, routing_key, type_of
from infra.events.fast_validation import loader_of
from infra.events.feed_table import Entry

BATCH_SIZE = 12_000
"""The maximum number of messages handled in one transaction. Larger batches are faster."""

SPOOFED = "the event did not come from the service that publishes its type"

MATCHES_NO_TYPE = ""
"""A value for `sent_as` with which `Subscription.read` takes every event to be spoofed."""

Handle = Callable[[Session, list[Event[Any]]], None]
ByType = dict[str, list[Event[Any]]]


@dataclass(frozen=True, slots=True)
class Handler:
    """The function that handles one event type, and the dataclass for that type's data.

    Several types can share a `handle`, which then gets their events in one list.
    """

    type: str
    data_class: builtins.type
    handle: Handle

    @property
    def source(self) -> str:
        return self.type.split(".")[0]


@dataclass(frozen=True, slots=True)
class UndecodableMessage:
    body: bytes
    error: DecodeError


Message = Event[Any] | UndecodableMessage


@dataclass
class Subscription:
    """The handlers of one service, by event type. They share one queue and one set of markers."""

    name: str
    database: Database
    handlers: dict[str, Handler] = field(default_factory=dict)
    batch_size: int = BATCH_SIZE
    handlers_share_commit: bool = False
    """Whether a whole batch is one transaction. See `Service.handlers_share_commit`."""
    received_at: float = 0.0
    """When this process last handled a batch, according to `time.monotonic()`."""

    def add(self, handler: Handler) -> None:
        self.handlers[handler.type] = handler

    @property
    def sources(self) -> list[str]:
        return sorted({handler.source for handler in self.handlers.values()})

    def routing_keys(self, source: str) -> set[str]:
        return {routing_key(h.type) for h in self.handlers.values() if h.source == source}

    def process_feed(self, source: str, entries: Sequence[Entry]) -> list[Event[Any]]:
        """Decode and handle events from the feed of `source`, and return those that took effect."""
        return self.handle(
            [self.read(entry.body, type_of(source, entry.name)) for entry in entries]
        )

    def process_suspects(self, source: str, entries: Sequence[Entry]) -> None:
        """Handle events from the feed of `source` one by one, because one may crash the process.

        Each event is first stored as a dead letter, which is deleted when its handler succeeds. An
        event that crashes the process thus stays a dead letter, and the next process skips it.
        """
        for entry in entries:
            event_type = type_of(source, entry.name)
            with self.database.transaction() as session:
                dead_letter_id = dead_letters.store_suspect(
                    session, self.name, entry.body, event_type
                )
            # A suspect is stored without a time for its retry, so it is never due.
            self._retry_one(dead_letter_id, only_if_due=False)

    def read(self, body: bytes, sent_as: str | None = None) -> Message:
        """Decode a message into an Event, or into an UndecodableMessage if it is invalid.

        `sent_as` is the event type implied by the exchange or feed that delivered the message. For
        example, only campaign can publish to `campaign.events`, so a body from there that claims to
        be `membership.role_started.v1` is *spoofed*, and counts as invalid. `sent_as` is None only
        if the operator has put the message straight into the queue, and then any type is accepted.
        """
        try:
            event = decode(body, self._load)
        except DecodeError as error:
            # The dead letter keeps the claimed type, so even an invalid message's claim is checked.
            claimed_type = error.event_type
            if claimed_type is not None and _is_other_type(claimed_type, sent_as):
                return _spoofed(body)
            return UndecodableMessage(body, error)
        if not event.has_type_of_source or _is_other_type(event.type, sent_as):
            return _spoofed(body)
        return event

    def handle(self, messages: Sequence[Message]) -> list[Event[Any]]:
        """Handle each message from `read`, or store it as a dead letter if it fails.

        Returns the events that took effect, which excludes duplicates. Afterwards, all the messages
        can be acknowledged. Raises one of `DATABASE_ERRORS` if the database is unavailable.
        """
        self.received_at = time.monotonic()
        events = []
        for message in messages:
            if isinstance(message, UndecodableMessage):
                self._store_dead_letter(message.body, message.error, message.error.event_type)
            else:
                events.append(message)
        if self.handlers_share_commit:
            return self._handle_or_split(events) if events else []
        parts = self._by_handle(_by_type(events)).values()
        return [event for part in parts for event in self._handle_or_split(part)]

    def retry(self, dead_letter_ids: Sequence[UUID] | None = None) -> int:
        """Retry those of the dead letters that are due, and return how many ids were considered.

        `dead_letter_ids` defaults to the 100 most overdue, so a result of 0 then means that nothing
        was due. To retry one before it is due, call `dead_letter_admin.schedule_retry` first.
        """
        if dead_letter_ids is None:
            with self.database.read_only() as session:
                dead_letter_ids = dead_letters.due(session, self.name)
        for dead_letter_id in dead_letter_ids:
            self._retry_one(dead_letter_id, only_if_due=True)
        return len(dead_letter_ids)

    def _load(self, event_type: str, data: Mapping[str, Any]) -> object:
        handler = self.handlers.get(event_type)
        if handler is None:
            reason = f"{self.name} does not subscribe to this type or version"
            raise DecodeError(reason, event_type)
        try:
            return loader_of(handler.data_class)(data)
        except ValidationError as error:
            raise DecodeError(f"the data is wrong: {error}", event_type) from error

    def _handle_or_split(self, events: list[Event[Any]]) -> list[Event[Any]]:
        """Handle events in one transaction. If that fails, handle each half in the same way."""
        started = time.perf_counter()
        try:
            with (
                # If tracing is on, this records a span for each event.
                spans.handling(self.name, events) as traced,
                self.database.transaction() as session,
            ):
                # This keeps the commit from emptying caches, such as the goal board's.
                session.info[BACKGROUND] = True
                new = self._handle_new(session, traced)
        except Exception as error:
            if is_outage(error):
                raise
            if len(events) == 1:
                self._store_dead_letter(events[0].body, error, events[0].type)
                return []
            half = len(events) // 2
            return self._handle_or_split(events[:half]) + self._handle_or_split(events[half:])
        handling_log.record_batch(self.name, new, len(events), time.perf_counter() - started)
        return [event for events_of_type in new.values() for event in events_of_type]

    def _handle_new(self, session: Session, events: list[Event[Any]]) -> ByType:
        """Mark the events as processed, then handle and return those that are not duplicates."""
        new = inbox.mark_processed(session, self.name, events)
        by_type = _by_type(new)
        for handle, group in self._by_handle(by_type).items():
            handle(session, group)
        return by_type

    def _by_handle(self, by_type: ByType) -> dict[Handle, list[Event[Any]]]:
        by_handle: dict[Handle, list[Event[Any]]] = {}
        for event_type, events_of_type in by_type.items():
            by_handle.setdefault(self.handlers[event_type].handle, []).extend(events_of_type)
        return by_handle

    def _store_dead_letter(self, body: bytes, error: Exception, event_type: str | None) -> None:
        valid_type = dead_letters.valid_type(event_type)
        with self.database.transaction() as session:
            dead_letter = dead_letters.store(session, self.name, body, error, valid_type)
        if dead_letter is not None:
            handling_log.record_dead_letter(dead_letter, error)

    def _retry_one(self, dead_letter_id: UUID, *, only_if_due: bool) -> None:
        """Handle a dead letter's event, and delete the dead letter in the same transaction.

        With `only_if_due`, nothing happens if another replica has just retried it and failed.
        """
        started = time.perf_counter()
        try:
            with self.database.transaction() as session:
                dead_letter = dead_letters.lock(session, dead_letter_id, only_if_due=only_if_due)
                if dead_letter is None:
                    return
                event = self._decode_again(dead_letter)
                with spans.handling(self.name, [event]) as traced:
                    new = self._handle_new(session, traced)
                session.delete(dead_letter)
        except Exception as error:
            if is_outage(error):
                raise
            self._record_failed_retry(dead_letter_id, error, only_if_due=only_if_due)
        else:
            handling_log.record_batch(self.name, new, 1, time.perf_counter() - started)
            handling_log.record_recovery(dead_letter)

    def _decode_again(self, dead_letter: DeadLetter) -> Event[Any]:
        """Return a dead letter's event. Raises DecodeError if it is still invalid or spoofed."""
        # A spoofed message is stored without a type. Passing that None would accept any type.
        sent_as = dead_letter.type or MATCHES_NO_TYPE
        message = self.read(dead_letter.body, sent_as)
        if isinstance(message, UndecodableMessage):
            raise message.error
        return message

    def _record_failed_retry(
        self, dead_letter_id: UUID, error: Exception, *, only_if_due: bool
    ) -> None:
        # This needs a transaction of its own, because the retry may have failed at its commit.
        with self.database.transaction() as session:
            dead_letter = dead_letters.lock(session, dead_letter_id, only_if_due=only_if_due)
            if dead_letter is None:
                return
            dead_letters.record_failure(dead_letter, error)
        handling_log.record_failed_retry(dead_letter, error)


def _by_type(events: list[Event[Any]]) -> ByType:
    """Group events by type, which is faster than hashing a handler for each event."""
    by_type: ByType = {}
    for event in events:
        by_type.setdefault(event.type, []).append(event)
    return by_type


def _is_other_type(claimed_type: str, sent_as: str | None) -> bool:
    """Return whether a message claims another type than it was sent as, if that is known."""
    return sent_as is not None and claimed_type != sent_as


def _spoofed(body: bytes) -> UndecodableMessage:
    # The error has no event type, so neither will the dead letter. Otherwise, discarding it would
    # mark the real event at the position that it claims as processed.
    return UndecodableMessage(body, DecodeError(SPOOFED))
