"""Declares a subscription's queues and bindings.

DeclarationConflict is raised if a queue or exchange already exists with different properties.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from pika.channel import Channel
from pika.spec import ACCESS_REFUSED, NOT_FOUND, PRECONDITION_FAILED

from infra.core.errors import DeclarationConflict
from infra.transport.rabbitmq import topology
from infra.transport.rabbitmq.consumer_connection import ConsumerConnection, Refused


def expect_exchange(connection: ConsumerConnection, name: str) -> None:
    """Declare another service's exchange, or check that it exists if that is not permitted.

    Raises Refused if the exchange is missing.
    """
    try:
        with _conflicts("exchange", name):
            connection.ask(Channel.exchange_declare, name, "topic", durable=True)
    except Refused as refusal:
        if refusal.errno != ACCESS_REFUSED:
            raise
        connection.open_channel()
        connection.ask(Channel.exchange_declare, name, "topic", passive=True)


def declare_subscription(connection: ConsumerConnection, subscription: str) -> None:
    """Declare the subscription's queue, and the exchange and queue for its dead letters."""
    dead, live = topology.queues(subscription)
    with _conflicts("exchange", dead.name):
        connection.ask(Channel.exchange_declare, dead.name, "fanout", durable=True)
    _declare_queue(connection, dead)
    connection.ask(Channel.queue_bind, dead.name, dead.name, "")
    _declare_queue(connection, live)


def bind_queue(
    connection: ConsumerConnection, queue: str, exchange: str, routing_keys: Sequence[str]
) -> None:
    """Add the bindings in one round trip. Raises Refused if the broker refuses any of them."""
    *others, last = routing_keys
    for routing_key in others:
        connection.send(Channel.queue_bind, queue, exchange, routing_key)
    # A channel works in order and closes on an error, so the last reply confirms them all.
    connection.ask(Channel.queue_bind, queue, exchange, last)


def queue_exists(connection: ConsumerConnection, name: str) -> bool:
    try:
        connection.ask(Channel.queue_declare, name, passive=True)
    except Refused as refusal:
        if refusal.errno != NOT_FOUND:
            raise
        connection.open_channel()
        return False
    return True


def _declare_queue(connection: ConsumerConnection, queue: topology.Queue) -> None:
    with _conflicts("queue", queue.name):
        connection.ask(Channel.queue_declare, queue.name, durable=True, arguments=queue.declared())


@contextmanager
def _conflicts(kind: str, name: str) -> Iterator[None]:
    try:
        yield
    except Refused as refusal:
        if refusal.errno != PRECONDITION_FAILED:
            raise
        raise DeclarationConflict(kind, name, str(refusal.strerror)) from refusal
