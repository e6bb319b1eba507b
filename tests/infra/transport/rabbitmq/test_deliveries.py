"""Tests consuming with pika against a real broker, also when messages or the network are bad."""

import socket
import struct
import time
from collections.abc import Iterator
from contextlib import closing
from unittest.mock import Mock
from uuid import uuid4

import pytest
from pika.channel import Channel
from pika.spec import Basic

from infra.transport.rabbitmq.consumer_connection import ConsumerConnection
from infra.transport.rabbitmq.deliveries import Deliveries
from tests.chaos.proxy import Network, Proxy
from tests.servers import RabbitServer
from tests.support.poison import RawHeader, nested_header
from tests.support.process import TIMEOUT_SECONDS, eventually

EXCHANGE = "delivered.events"


@pytest.fixture
def proxy(broker: RabbitServer) -> Iterator[Proxy]:
    with closing(Network()) as network:
        yield network.proxy(broker.nodes[0].port)


@pytest.fixture
def connection(broker: RabbitServer, proxy: Proxy) -> Iterator[ConsumerConnection]:
    uri = broker.uri.replace(f":{broker.nodes[0].port}", f":{proxy.port}")
    with closing(ConsumerConnection(uri, TIMEOUT_SECONDS)) as opened:
        opened.open_channel()
        yield opened


@pytest.fixture
def queue(connection: ConsumerConnection) -> str:
    name = str(uuid4())
    connection.ask(Channel.exchange_declare, EXCHANGE, "topic", durable=True)
    connection.ask(Channel.queue_declare, name, exclusive=True)
    connection.ask(Channel.queue_bind, name, EXCHANGE, "#")
    return name


@pytest.fixture
def read() -> Mock:
    return Mock(side_effect=lambda body, _sent_as: body)


@pytest.fixture
def deliveries(connection: ConsumerConnection, queue: str, read: Mock) -> Deliveries:
    return Deliveries(connection, queue, read, Mock())


def test_event_type_is_derived_from_exchange_and_routing_key(
    connection: ConsumerConnection, queue: str, deliveries: Deliveries, read: Mock
) -> None:
    for exchange, key in ((EXCHANGE, "visited"), (EXCHANGE, "visited.v2"), ("", queue)):
        connection.send(Channel.basic_publish, exchange, key, b"{}")
    deliveries.start()
    eventually(lambda: read.call_count == 3, "all have arrived")
    types = [call.args[1] for call in read.call_args_list]
    assert types == ["delivered.visited.v1", "delivered.visited.v2", None]


def test_only_taken_messages_are_acknowledged(
    connection: ConsumerConnection, deliveries: Deliveries, read: Mock
) -> None:
    for body in (b"1", b"2", b"3"):
        connection.send(Channel.basic_publish, EXCHANGE, "visited", body)
    assert eventually(lambda: deliveries.fetch_one()[0], "the first is there") == [b"1"]
    deliveries.start()
    eventually(lambda: read.call_count == 3, "all have arrived")
    connection.ask(Channel.basic_qos)  # Once this is answered, the third is fully received.

    assert deliveries.take(1, 0) == [b"2"]
    deliveries.acknowledge()
    connection.ask(Channel.basic_recover, requeue=True)

    eventually(lambda: read.call_count > 3, "the rest is delivered again")
    assert read.call_args_list[3].args[0] == b"3"


@pytest.mark.parametrize(
    ("arrivals", "size", "seconds"),
    [
        ([1, 500], 1, 0.002),
        ([500, 500, 99, 500], 1099, 0.102),
        ([5000] * 9, 12_000, 0.102),
        ([100] * 99, 4100, 2.002),
    ],
    ids=["lone event", "end of a backlog", "full batch", "steady stream"],
)
def test_batch_grows_only_during_a_backlog(
    monkeypatch: pytest.MonkeyPatch, read: Mock, arrivals: list[int], size: int, seconds: float
) -> None:
    """`arrivals` has the number of messages that have come by the end of each wait."""
    connection = Mock()
    waits = []
    deliveries = Deliveries(connection, "queue", read, Mock())
    deliveries.start()
    receive = connection.ask.call_args.args[2]
    delivery = Basic.Deliver(delivery_tag=1, exchange=EXCHANGE, routing_key="visited")

    def wait(duration: float) -> None:
        if duration:
            waits.append(duration)
            # The first message came before the first wait.
            for _ in range(arrivals[len(waits) - 1] - (len(waits) == 1)):
                receive(None, delivery, None, b"{}")

    monkeypatch.setattr("infra.transport.rabbitmq.deliveries.time", Mock(sleep=wait))
    receive(None, delivery, None, b"{}")

    assert len(deliveries.take(12_000, 0)) == size
    assert sum(waits) == pytest.approx(seconds)


@pytest.mark.parametrize(
    "header", [b"T" + struct.pack(">Q", 2**40), nested_header(5000)], ids=["milliseconds", "nested"]
)
def test_message_with_an_unreadable_header_is_delivered(
    connection: ConsumerConnection, deliveries: Deliveries, header: bytes
) -> None:
    for body in (b"fetched", b"consumed"):
        connection.send(Channel.basic_publish, EXCHANGE, "visited", body, RawHeader(header))

    assert eventually(lambda: deliveries.fetch_one()[0], "the first is there") == [b"fetched"]
    deliveries.start()
    assert deliveries.take(1, TIMEOUT_SECONDS) == [b"consumed"]


def test_fault_in_decoding_is_not_raised_as_an_outage(
    connection: ConsumerConnection, deliveries: Deliveries, read: Mock
) -> None:
    read.side_effect = ZeroDivisionError
    deliveries.start()
    connection.send(Channel.basic_publish, EXCHANGE, "visited", b"{}")
    with pytest.raises(ZeroDivisionError):
        eventually(lambda: deliveries.take(1, 0.1), "the fault is raised")


def test_silent_broker_is_noticed_sooner_than_pika_would(
    connection: ConsumerConnection, proxy: Proxy
) -> None:
    proxy.black_hole()
    started = time.monotonic()
    with pytest.raises(OSError, match="the broker does not answer"):
        connection.ask(Channel.basic_qos)
    assert time.monotonic() - started < 9


@pytest.mark.slow
def test_connecting_to_a_silent_port_gives_up_and_closes_the_socket() -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        with pytest.raises(OSError, match="the broker does not answer"):
            ConsumerConnection(f"amqp://127.0.0.1:{silent.getsockname()[1]}/", 1)
        with silent.accept()[0] as accepted, accepted.makefile("rb") as received:
            accepted.settimeout(TIMEOUT_SECONDS)
            assert received.read().startswith(b"AMQP")
