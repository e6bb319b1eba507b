"""Tests for binding a queue without waiting for each reply."""

from collections.abc import Iterator
from uuid import uuid4

import amqp
import pytest
from kombu import Connection

from infra.rabbitmq.declarations import bind_queue
from tests.servers import RabbitServer

EXCHANGE = "amq.topic"


@pytest.fixture(scope="module")
def uri(broker: RabbitServer) -> Iterator[str]:
    """The URI of a user who may bind only routing keys that start with `allowed`."""
    broker.ctl("add_user", "binder", "secret")
    broker.ctl("set_permissions", "binder", ".*", ".*", ".*")
    broker.ctl("set_topic_permissions", "binder", EXCHANGE, ".*", "^allowed")
    yield broker.uri.replace("guest:guest", "binder:secret")
    broker.ctl("delete_user", "binder")


def test_all_bindings_exist_when_bind_queue_returns(uri: str) -> None:
    keys = [f"allowed.{number}" for number in range(50)]
    confirmed = {"confirm_publish": True}
    with Connection(uri) as subscriber, Connection(uri, transport_options=confirmed) as producer:
        channel, publisher = subscriber.channel(), producer.channel()
        queue = channel.queue_declare(str(uuid4()), exclusive=True).queue

        bind_queue(channel, queue, EXCHANGE, keys)

        for key in reversed(keys):
            publisher.basic_publish(amqp.Message(""), EXCHANGE, key)
        assert channel.queue_purge(queue) == len(keys)


@pytest.mark.parametrize("keys", [["refused", "allowed.1", "allowed.2"], ["allowed.1", "refused"]])
def test_bind_queue_raises_for_any_refused_binding(uri: str, keys: list[str]) -> None:
    with Connection(uri) as connection:
        channel = connection.channel()
        queue = channel.queue_declare(str(uuid4()), exclusive=True).queue

        with pytest.raises(amqp.AccessRefused):
            bind_queue(channel, queue, EXCHANGE, keys)
