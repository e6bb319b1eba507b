"""Tests for failover between broker nodes when one is down or frozen."""

import json
import socket
from pathlib import Path

import pytest

from infra.database import Database
from infra.events.feed_repair import FeedRepair
from infra.events.subscription import Subscription
from infra.transport.rabbitmq import consumer as module
from infra.transport.rabbitmq.consumer import Consumer
from tests.servers import RabbitServer, free_ports
from tests.support import fork_server

pytestmark = pytest.mark.slow

SCRIPT = Path(__file__).parent / "green_nodes.py"


TIME_LIMIT = 3.0


def printed(script: Path, *arguments: str) -> str:
    """Run a helper script in its own process and return its output."""
    return fork_server.samtal([str(script), *arguments], script.parent, {}).stdout


def node_asked(*uris: str, times: int = 2) -> list[str]:
    """Connect several times, and return the node that was reached each time."""
    return printed(SCRIPT, ";".join(uris), str(times)).split()


@pytest.mark.extended
def test_unreachable_nodes_are_skipped_when_connecting(broker: RabbitServer) -> None:
    (closed,) = free_ports(1)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        down = f"amqp://guest:guest@127.0.0.1:{closed}/"
        still = f"amqp://guest:guest@127.0.0.1:{silent.getsockname()[1]}/"
        assert node_asked(down, still, broker.uri) == [broker.uri, broker.uri]


@pytest.mark.extended
def test_unresponsive_node_is_not_retried_while_others_work(broker: RabbitServer) -> None:
    other = broker.uri.replace("127.0.0.1", "localhost")
    with socket.create_server(("127.0.0.1", 0)) as silent:
        still = f"amqp://guest:guest@127.0.0.1:{silent.getsockname()[1]}/"
        assert node_asked(still, broker.uri, other, times=4) == [broker.uri, other] * 2
        silent.settimeout(0)
        silent.accept()[0].close()
        with pytest.raises(BlockingIOError):
            silent.accept()


def test_consumer_keeps_retrying_through_a_long_broker_outage(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    subscription = Subscription("sub", database)
    consumer = Consumer("amqp://127.0.0.1:1/", subscription, FeedRepair(subscription, {}))
    waited: list[float] = []

    def refuse() -> None:
        if len(waited) == 5000:
            consumer.stop()
        raise OSError("refused")

    monkeypatch.setattr(consumer, "_consume", refuse)
    monkeypatch.setattr(module.eventlet, "sleep", waited.append)
    consumer.run()
    assert waited[0] < waited[-1] == 0.5


@pytest.mark.extended
def test_reconnect_uses_the_next_node(broker: RabbitServer) -> None:
    other = broker.uri.replace("127.0.0.1", "localhost")
    assert node_asked(broker.uri, other) == [broker.uri, other]


def patience(count: int) -> list[float]:
    """Return the timeouts that `green_patience.py` prints for `count` unreachable nodes."""
    uris = [f"amqp://guest:guest@127.0.0.1:{port}/" for port in free_ports(count)]
    script = SCRIPT.with_name("green_patience.py")
    found: list[float] = json.loads(printed(script, ";".join(uris)))
    return found


def test_cluster_connection_timeout_grows_with_each_attempt() -> None:
    *tries, answered = patience(3)
    assert 1.0 < tries[0] < 1.2
    assert tries == sorted(tries)
    assert tries[-1] == answered == TIME_LIMIT


def test_single_node_always_gets_the_full_timeout() -> None:
    assert set(patience(1)) == {TIME_LIMIT}
