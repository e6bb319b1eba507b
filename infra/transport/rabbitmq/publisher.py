"""Publishes a service's stored events to RabbitMQ, in order and with publisher confirms."""

from collections import Counter
from collections.abc import Sequence
from typing import cast

import amqp
import structlog
from sqlalchemy import BigInteger, Table, select, update
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.errors import PublishRejected
from infra.database import BACKGROUND, UNCHANGED, Base, Database
from infra.events import feed_table, spans
from infra.events.event import type_of
from infra.events.feed_table import Entry
from infra.observability import telemetry
from infra.transport.rabbitmq.confirm_channel import ConfirmChannel
from infra.transport.rabbitmq.connections import Nodes
from infra.transport.rabbitmq.topology import exchange_of

log = structlog.get_logger(__name__)

BATCH_SIZE = 2000
"""The number of events published and confirmed per transaction."""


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

    def _publish_batch(self, channel: ConfirmChannel, limit: int) -> int:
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

    def _publish(self, channel: ConfirmChannel, entries: Sequence[Entry]) -> None:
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
