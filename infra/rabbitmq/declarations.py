"""Declares exchanges and queues. Mismatched properties raise DeclarationConflict."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import amqp

from infra.errors import DeclarationConflict
from infra.rabbitmq import topology
from infra.rabbitmq.topology import Queue


def declare_exchange(channel: amqp.Channel, name: str, kind: str = "topic") -> None:
    """Declare the exchange with the same properties as a plain nameko subscriber uses."""
    with _conflicts("exchange", name):
        channel.exchange_declare(name, kind, durable=True, auto_delete=False)


def declare_queue(channel: amqp.Channel, queue: Queue) -> None:
    with _conflicts("queue", queue.name):
        channel.queue_declare(
            queue.name, durable=True, auto_delete=False, arguments=queue.declared()
        )


def expect_exchange(connection: amqp.Connection, name: str) -> None:
    """Declare an exchange that this service does not own, such as another service's.

    If the broker denies permission, only check that the exchange exists. Raises amqp.NotFound if
    the exchange is missing.
    """
    channel = connection.channel()
    try:
        declare_exchange(channel, name)
    except amqp.AccessRefused:
        channel = connection.channel()
        channel.exchange_declare(name, "topic", passive=True)
    channel.close()


def declare_subscription(channel: amqp.Channel, subscription: str) -> None:
    dead, live = topology.queues(subscription)
    declare_exchange(channel, dead.name, "fanout")
    declare_queue(channel, dead)
    channel.queue_bind(dead.name, dead.name)
    declare_queue(channel, live)


def bind_queue(
    channel: amqp.Channel, queue: str, exchange: str, routing_keys: Sequence[str]
) -> None:
    """Add the bindings in one round trip. Raises the broker's error if it refuses any of them."""
    for number, routing_key in enumerate(routing_keys, 1):
        # A channel works in order and closes on an error, so the last reply confirms them all.
        channel.queue_bind(queue, exchange, routing_key, nowait=number < len(routing_keys))


def queue_exists(connection: amqp.Connection, name: str) -> bool:
    channel = connection.channel()
    try:
        channel.queue_declare(name, passive=True)
    except amqp.NotFound:
        return False
    channel.close()
    return True


@contextmanager
def _conflicts(kind: str, name: str) -> Iterator[None]:
    try:
        yield
    except amqp.PreconditionFailed as error:
        raise DeclarationConflict(kind, name, error.reply_text) from error
