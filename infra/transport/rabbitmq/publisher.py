"""Publishes a service's stored events to RabbitMQ, in order and with publisher confirms."""

import time
from collections import Counter
from collections.abc import Sequence
from typing import cast

import amqp
import kombu
import structlog
from sqlalchemy import BigInteger, Table, select, update
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.errors import PublishRejected
from infra.database import BACKGROUND, UNCHANGED, Base, Database
from infra.events import feed_table, spans
from infra.events.event import type_of
from infra.events.feed_table import Entry
from infra.observability import telemetry
from infra.transport.rabbitmq.connections import Nodes, declare_exchange, time_limit
from infra.transport.rabbitmq.topology import exchange_of

log = structlog.get_logger(__name__)

BATCH_SIZE = 2000
"""The number of events published and confirmed per transaction."""

MESSAGES_PER_YIELD = 50
"""Yield to other green threads after this many messages or confirms."""


class Published(Base):
    """The feed position of the last event that the broker has confirmed."""

    __tablename__ = "published"

    id: Mapped[int] = mapped_column(primary_key=True)
    position: Mapped[int] = mapped_column(BigInteger)


# Statements on Core tables take half the time of statements on mapped classes.
PUBLISHED = cast("Table", Published.__table__)
# The row lock makes other replicas wait, which preserves the order of events.
LOCK_POSITION = select(PUBLISHED.c.position).with_for_update()


class Publisher:
    def __init__(self, uri: str, service: str, database: Database) -> None:
        self._nodes = Nodes(uri)
        self._service = service
        self._database = database
        self._channel: ConfirmChannel | None = None

    def deliver(self) -> None:
        """Publish all unpublished events. Raises if the broker is too slow or unreachable."""
        if self._channel is None:
            # Connect even if there are no events, because a subscriber may be waiting for the
            # exchange.
            self._channel = ConfirmChannel(self._nodes.connect(), exchange_of(self._service))
        # On a new connection, send one event first to find out quickly whether the node works.
        limit = 1 if self._nodes.awaits_first_answer else BATCH_SIZE
        while self._publish_batch(self._channel, limit) == limit:
            limit = BATCH_SIZE

    def close(self) -> None:
        if self._channel is not None:
            self._channel.drop()
            self._channel = None

    def _publish_batch(self, channel: "ConfirmChannel", limit: int) -> int:
        with self._database.transaction() as session:
            session.info[BACKGROUND] = True
            position = session.execute(LOCK_POSITION).scalar_one()
            page = feed_table.read(session, position, limit, counting=False)
            # A round without events is no write, so it does not keep the service's loops polling.
            session.info[UNCHANGED] = not page.entries
            if page.entries:
                self._publish(channel, page.entries)
                session.execute(update(PUBLISHED).values(position=page.entries[-1].position))
        # If the commit fails, the batch is published again, so it is counted only afterwards.
        self._record_published(page.entries)
        return len(page.entries)

    def _publish(self, channel: "ConfirmChannel", entries: Sequence[Entry]) -> None:
        try:
            with spans.publishing(self._service, entries):
                channel.publish(entries, self._nodes.answer_timeout)
        except BaseException as error:
            self.close()
            if isinstance(error, amqp.ChannelError):
                raise PublishRejected(str(error)) from error
            raise
        self._nodes.note_answer()

    def _record_published(self, entries: Sequence[Entry]) -> None:
        telemetry.PUBLISHED.labels(self._service).inc(len(entries))
        last_bodies = {entry.name: entry.body for entry in entries}
        for name, count in Counter([entry.name for entry in entries]).items():
            # Some event types are anonymous, and have no correlation id. They are not logged,
            # because the time of the line could reveal who caused the event.
            is_anonymous = b'"correlationid"' not in last_bodies[name]
            if not is_anonymous:
                log.info("events_published", type=type_of(self._service, name), count=count)


class ConfirmChannel:
    """A connection that publishes a whole batch before it waits for the confirms."""

    def __init__(self, connection: amqp.Connection, exchange: str) -> None:
        self._exchange = exchange
        self._connection = connection
        try:
            with time_limit():
                self._channel = connection.channel()
                declare_exchange(self._channel, exchange)
                self._channel.confirm_select()
        except BaseException:
            self.drop()
            raise
        self._channel.events["basic_ack"].add(self._on_ack)
        self._channel.events["basic_nack"].add(self._on_nack)
        self._producer = kombu.Producer(self._channel, auto_declare=False)
        connection.on_blocked = self._on_blocked
        connection.on_unblocked = self._on_unblocked
        self._is_blocked = False
        self._published = 0
        self._confirmed = 0
        self._unconfirmed: set[int] = set()

    def publish(self, entries: Sequence[Entry], timeout: float) -> None:
        """Publish the entries and wait for the broker's confirms.

        Raises OSError if no confirm arrives for `timeout` seconds, and PublishRejected if the
        broker refuses an event.
        """
        for start in range(0, len(entries), MESSAGES_PER_YIELD):
            with time_limit():
                for entry in entries[start : start + MESSAGES_PER_YIELD]:
                    self._publish(entry)
            time.sleep(0)
        received = 0
        while self._unconfirmed:
            try:
                self._connection.drain_events(timeout=timeout)
            except TimeoutError:
                if self._is_blocked:
                    raise PublishRejected("The broker has a memory or disk alarm.") from None
                raise
            received += 1
            if received % MESSAGES_PER_YIELD == 0:
                # Reading from a buffer never yields.
                time.sleep(0)

    def drop(self) -> None:
        """Close the connection without waiting for the broker, which may be unresponsive."""
        self._connection.collect()

    def _publish(self, entry: Entry) -> None:
        self._published += 1
        self._unconfirmed.add(self._published)
        self._producer.publish(
            entry.body,
            exchange=self._exchange,
            routing_key=entry.name,
            content_type="application/json",
            content_encoding="utf-8",
            delivery_mode="persistent",
            message_id=str(entry.event_id),
        )

    def _on_ack(self, tag: int, multiple: bool) -> None:
        if multiple:
            self._unconfirmed.difference_update(range(self._confirmed + 1, tag + 1))
            self._confirmed = tag
        else:
            self._unconfirmed.discard(tag)

    def _on_nack(self, _tag: int, _multiple: bool) -> None:
        raise PublishRejected("A queue on the broker rejected an event.")

    def _on_blocked(self, _reason: str) -> None:
        self._is_blocked = True

    def _on_unblocked(self) -> None:
        self._is_blocked = False
