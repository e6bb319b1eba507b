"""Tests for binding a queue without waiting for each reply."""

from collections.abc import Iterator
from contextlib import closing
from uuid import uuid4

import amqp
import pytest
from kombu import Connection
from pika.channel import Channel

from infra.transport.rabbitmq.consumer_connection import ConsumerConnection, Refused
from infra.transport.rabbitmq.declarations import bind_queue
from tests.servers import RabbitServer
from tests.support.process import TIMEOUT_SECONDS

pytestmark = pytest.mark.extended

EXCHANGE = "amq.topic"


@pytest.fixture(scope="module")
def uri(broker: RabbitServer) -> Iterator[str]:
    """The URI of a user who may bind only routing keys that start with `allowed`."""
    broker.ctl("add_user", "binder", "secret")
    broker.ctl("set_permissions", "binder", ".*", ".*", ".*")
    broker.ctl("set_topic_permissions", "binder", EXCHANGE, ".*", "^allowed")
    yield broker.uri.replace("guest:guest", "binder:secret")
    broker.ctl("delete_user", "binder")


@pytest.fixture
def connection(uri: str) -> Iterator[ConsumerConnection]:
    with closing(ConsumerConnection(uri, TIMEOUT_SECONDS)) as opened:
        opened.open_channel()
        yield opened


@pytest.fixture
def queue(connection: ConsumerConnection) -> str:
    name = str(uuid4())
    connection.ask(Channel.queue_declare, name, exclusive=True)
    return name


def test_all_bindings_exist_when_bind_queue_returns(
    uri: str, connection: ConsumerConnection, queue: str
) -> None:
    keys = [f"allowed.{number}" for number in range(50)]
    with Connection(uri, transport_options={"confirm_publish": True}) as producer:
        publisher = producer.channel()

        bind_queue(connection, queue, EXCHANGE, keys)

        for key in reversed(keys):
            publisher.basic_publish(amqp.Message(""), EXCHANGE, key)
    [purged] = connection.ask(Channel.queue_purge, queue)
    assert purged.method.message_count == len(keys)


@pytest.mark.parametrize("keys", [["refused", "allowed.1", "allowed.2"], ["allowed.1", "refused"]])
def test_bind_queue_raises_for_any_refused_binding(
    connection: ConsumerConnection, queue: str, keys: list[str]
) -> None:
    with pytest.raises(Refused, match="ACCESS_REFUSED"):
        bind_queue(connection, queue, EXCHANGE, keys)
