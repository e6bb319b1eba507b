"""Tests what the publisher sets up in the broker."""

from contextlib import closing

from infra.database import Database
from infra.events.relay import Relay
from infra.transport.rabbitmq.connections import connect
from infra.transport.rabbitmq.publisher import Publisher
from tests.servers import RabbitServer

EXCHANGE = "sample.events"


def test_relay_declares_exchange_even_without_events(
    broker: RabbitServer, database: Database
) -> None:
    with closing(Publisher(broker.uri, "sample", database)) as publisher:
        Relay(database, publisher.deliver).round()
    with closing(connect(broker.uri)) as connection:
        channel = connection.channel()
        channel.exchange_declare(EXCHANGE, "topic", passive=True)
        channel.exchange_delete(EXCHANGE)
