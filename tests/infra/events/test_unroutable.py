"""Tests the count of unroutable events, which resets once a queue receives the events."""

from collections.abc import Iterator
from typing import Any

import amqp
import pytest

from infra.database import Database
from infra.events import unroutable
from infra.events.relay import Relay
from infra.rabbitmq.connections import connect
from infra.rabbitmq.publisher import Publisher
from tests.infra.samples import published
from tests.servers import RabbitServer

HAPPENED = "thing_happened"
EXCHANGE = "sample.events"


@pytest.fixture
def channel(broker: RabbitServer) -> Iterator[amqp.Channel]:
    transport = connect(broker.uri)
    found = transport.channel()
    yield found
    found.exchange_delete(EXCHANGE)
    transport.close()


@pytest.fixture
def publisher(broker: RabbitServer, database: Database, channel: amqp.Channel) -> Iterator[Any]:
    made = Publisher(broker.uri, "sample", database)
    yield made
    made.close()


def unheard(database: Database) -> list[tuple[str, int, int, int]]:
    with database.read_only() as session:
        rows = unroutable.list_all(session)
    return [(r.name, r.count, r.first_position, r.last_position) for r in rows]


def test_unroutable_events_are_counted_until_a_queue_is_bound(
    database: Database, publisher: Publisher, channel: amqp.Channel
) -> None:
    published(database, 1, 2)
    publisher.deliver()
    assert unheard(database) == [(HAPPENED, 2, 1, 2)]
    published(database, 3)
    publisher.deliver()
    assert unheard(database) == [(HAPPENED, 3, 1, 3)]
    queue = channel.queue_declare("", exclusive=True).queue
    channel.queue_bind(queue, EXCHANGE, HAPPENED)
    published(database, 4)
    publisher.deliver()
    assert unheard(database) == []
    channel.queue_unbind(queue, EXCHANGE, HAPPENED)
    published(database, 5)
    publisher.deliver()
    assert unheard(database) == [(HAPPENED, 1, 5, 5)]


def test_relay_declares_exchange_even_without_events(
    database: Database, publisher: Publisher, channel: amqp.Channel
) -> None:
    Relay(database, publisher.deliver).round()
    channel.exchange_declare(EXCHANGE, "topic", passive=True)
