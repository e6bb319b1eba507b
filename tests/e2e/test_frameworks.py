"""Checks a trusted subscriber's broker permissions against what common frameworks declare."""

import asyncio
from collections.abc import Iterator
from typing import Any

import kombu
import pika
import pytest
import requests
from amqp import AccessRefused
from faststream.rabbit import ExchangeType, RabbitBroker, RabbitExchange, RabbitQueue
from nameko.containers import ServiceContainer
from nameko.events import BROADCAST, SERVICE_POOL, SINGLETON, event_handler
from pika.exceptions import ChannelClosedByBroker

from samtal.broker import definitions_json, users
from tests.servers import RabbitServer
from tests.support.process import eventually

pytestmark = pytest.mark.servers

VHOST = "frameworks"
EXCHANGE = "campaign.events"
KEY = "conversation_logged"
ATLAS = "fw_atlas"
NEIGHBOUR = "fw_atlas_error"
PRODUCER = "fw_producer"

ALLOWED = {
    "pika, amqplib: exclusive": (f"{ATLAS}.5f0a6d0c", {"exclusive": True}),
    "with a hyphen": (f"{ATLAS}-doors", {"durable": True}),
    "with a colon": (f"{ATLAS}:doors", {"durable": True}),
    "Spring Cloud Stream: group": (f"{EXCHANGE}.{ATLAS}", {"durable": True}),
    "Spring Cloud Stream: dead letters": (f"{EXCHANGE}.{ATLAS}.dlq", {"durable": True}),
    "MassTransit: errors": (f"{ATLAS}-events_error", {"durable": True}),
    "MassTransit: skipped": (f"{ATLAS}-events_skipped", {"durable": True}),
}
REFUSED = {
    "pika, amqplib: server-named": "",
    "Spring Cloud Stream: no group": f"{EXCHANGE}.anonymous.Zk3bq0VhQxKp1nqT0m8x_w",
    "MassTransit: errors of an endpoint with the user's name": NEIGHBOUR,
    "Celery: tasks": "celery",
    "Celery: remote control": "celery@host.celery.pidbox",
    "Celery: gossip": "celeryev.5f0a6d0c",
    "a service's queue": "metrics.subscription",
}


@pytest.fixture(scope="module")
def uris(broker: RabbitServer) -> Iterator[dict[str, str]]:
    granted = [f"campaign.{KEY}.v1"]
    everyone = [users.subscriber(name, granted, is_trusted=True) for name in (ATLAS, NEIGHBOUR)]
    everyone.append(users.User(PRODUCER, ".*", ".*", ".*"))
    passwords = {user.name: "sesame" for user in everyone}
    definitions = definitions_json.definitions(VHOST, everyone, passwords)
    requests.post(f"{broker.api}/api/definitions", json=definitions, timeout=60).raise_for_status()
    port = broker.nodes[0].port
    yield {name: f"amqp://{name}:sesame@127.0.0.1:{port}/{VHOST}" for name in passwords}
    for path in (f"vhosts/{VHOST}", *(f"users/{name}" for name in passwords)):
        requests.delete(f"{broker.api}/api/{path}", timeout=60).raise_for_status()


def connect(uri: str) -> pika.BlockingConnection:
    return pika.BlockingConnection(pika.URLParameters(uri))


def check_private_delivery(uris: dict[str, str], channel: Any, queue: str) -> None:
    """Assert that the queue gets an event, which another subscriber cannot read or delete."""
    with connect(uris[PRODUCER]) as producer:
        producer.channel().basic_publish(EXCHANGE, KEY, b"{}")
    with connect(uris[NEIGHBOUR]) as neighbour:
        for method in ("basic_get", "queue_purge", "queue_delete"):
            with pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"):
                getattr(neighbour.channel(), method)(queue)
    # kombu returns a message or None, and pika returns three values.
    eventually(lambda: channel.basic_get(queue) not in (None, (None,) * 3), "the event arrives")


@pytest.mark.parametrize(("queue", "options"), ALLOWED.values(), ids=list(ALLOWED))
def test_queue_with_subscribers_name_receives_events_privately(
    uris: dict[str, str], queue: str, options: dict[str, bool]
) -> None:
    with connect(uris[ATLAS]) as connection:
        channel = connection.channel()
        channel.queue_declare(queue, **options)
        channel.queue_bind(queue, EXCHANGE, KEY)
        check_private_delivery(uris, channel, queue)


@pytest.mark.parametrize("queue", REFUSED.values(), ids=list(REFUSED))
def test_queue_without_subscribers_name_is_refused(uris: dict[str, str], queue: str) -> None:
    with connect(uris[ATLAS]) as connection, pytest.raises(ChannelClosedByBroker, match="403"):
        connection.channel().queue_declare(queue, exclusive=True)


@pytest.mark.parametrize("exchange", ["", "DLX", EXCHANGE])
def test_dead_letters_cannot_go_to_shared_exchange(uris: dict[str, str], exchange: str) -> None:
    arguments = {"x-dead-letter-exchange": exchange}
    with connect(uris[ATLAS]) as connection, pytest.raises(ChannelClosedByBroker, match="403"):
        connection.channel().queue_declare(f"{ATLAS}.retry", durable=True, arguments=arguments)


def test_masstransit_endpoint_receives_through_its_own_exchange(uris: dict[str, str]) -> None:
    endpoint = f"{ATLAS}-events"
    with connect(uris[ATLAS]) as connection:
        channel = connection.channel()
        channel.exchange_declare(endpoint, "fanout", durable=True)
        channel.queue_declare(endpoint, durable=True)
        channel.queue_bind(endpoint, endpoint)
        channel.exchange_bind(endpoint, EXCHANGE, KEY)
        check_private_delivery(uris, channel, endpoint)


def nameko_queue(uri: str, handler_type: str) -> kombu.Queue:
    """Return the queue that nameko declares for an event handler."""

    class Listener:
        name = ATLAS

        @event_handler(
            "campaign", KEY, handler_type=handler_type, reliable_delivery=handler_type != BROADCAST
        )
        def handle(self, event: object) -> None:
            """The tests read the queue themselves."""

    config = {"AMQP_URI": uri, "DECLARE_EVENT_EXCHANGES": False}
    container = ServiceContainer(Listener, config)
    [handler] = container.entrypoints
    handler.setup()
    return handler.queue


@pytest.mark.parametrize("handler_type", [SERVICE_POOL, BROADCAST])
def test_nameko_handler_receives_events(uris: dict[str, str], handler_type: str) -> None:
    queue = nameko_queue(uris[ATLAS], handler_type)
    with kombu.Connection(uris[ATLAS]) as connection:
        queue(connection).declare()
        check_private_delivery(uris, connection.default_channel, queue.name)


def test_nameko_singleton_is_refused_because_subscribers_share_it(uris: dict[str, str]) -> None:
    with kombu.Connection(uris[ATLAS]) as connection, pytest.raises(AccessRefused):
        nameko_queue(uris[ATLAS], SINGLETON)(connection).declare()


def test_kombu_needs_no_declare_on_exchange(uris: dict[str, str]) -> None:
    def declare(*, no_declare: bool) -> None:
        exchange = kombu.Exchange(EXCHANGE, "topic", no_declare=no_declare)
        with kombu.Connection(uris[ATLAS]) as connection:
            kombu.Queue(f"{ATLAS}.kombu", exchange, KEY)(connection).declare()
            check_private_delivery(uris, connection.default_channel, f"{ATLAS}.kombu")

    with pytest.raises(AccessRefused):
        declare(no_declare=False)
    declare(no_declare=True)


def test_faststream_needs_declare_false_on_exchange(uris: dict[str, str]) -> None:
    async def start(*, declare: bool) -> None:
        async with RabbitBroker(uris[ATLAS], logger=None) as client:
            exchange = RabbitExchange(EXCHANGE, ExchangeType.TOPIC, durable=True, declare=declare)
            queue = await client.declare_queue(RabbitQueue(f"{ATLAS}.fast", durable=True))
            await queue.bind(await client.declare_exchange(exchange), KEY)

    with pytest.raises(Exception, match="ACCESS_REFUSED"):
        asyncio.run(start(declare=True))
    asyncio.run(start(declare=False))
    with connect(uris[ATLAS]) as connection:
        check_private_delivery(uris, connection.channel(), f"{ATLAS}.fast")
