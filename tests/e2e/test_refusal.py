"""A service refuses to start if its queue or exchange exists with different settings."""

import json
import subprocess
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from tempfile import mkdtemp
from typing import Any

import amqp
import pytest
import requests

from infra.config import SERVICES
from infra.transport.rabbitmq.connections import connect
from tests.samtal.broker_admin import virtual_host
from tests.servers import PostgresServer, RabbitServer
from tests.support import fork_server, process
from tests.support.databases import clone_all_databases
from tests.support.process import ServiceProcess, eventually

pytestmark = pytest.mark.extended

QUEUE = "metrics.subscription"
QUORUM = {"x-queue-type": "quorum"}


class VirtualHost:
    """A dedicated virtual host and databases for these tests."""

    def __init__(self, home: Path, uri: str, databases: PostgresServer) -> None:
        self.home = home
        self.uri = uri
        self.env = {"SAMTAL_AMQP_URI": self.uri, **clone_all_databases(databases, "refusal")}
        self.transport = connect(self.uri)
        self.channel: amqp.Channel = self.transport.channel()

    def start(self, *services: str) -> subprocess.Popen[bytes]:
        """Start the services with an empty log, without waiting for them."""
        self.running = fork_server.launch(services, Path(mkdtemp(dir=self.home)), self.env)
        return self.running.process

    def said(self) -> list[str]:
        """Return the lines that the process has logged so far."""
        return self.running.log.read_text(encoding="utf-8").split("\n")[:-1]

    def refusals(self) -> list[dict[str, Any]]:
        """Return the process's `declaration_refused` log entries."""
        lines = [json.loads(line) for line in self.said() if line.startswith("{")]
        return [line for line in lines if line["event"] == "declaration_refused"]


@pytest.fixture(scope="module")
def shared_vhost(
    tmp_path_factory: pytest.TempPathFactory, broker: RabbitServer, databases: PostgresServer
) -> Iterator[VirtualHost]:
    with virtual_host(broker, "refusal") as uri:
        vhost = VirtualHost(tmp_path_factory.mktemp("refusal"), uri, databases)
        yield vhost
        vhost.transport.close()


@pytest.fixture
def vhost(shared_vhost: VirtualHost) -> Iterator[VirtualHost]:
    """The shared virtual host. Conflicting queues and exchanges are deleted after each test."""
    yield shared_vhost
    for queue in (QUEUE, f"{QUEUE}.dead"):
        shared_vhost.channel.queue_delete(queue)
    for exchange in ("campaign.events", f"{QUEUE}.dead"):
        shared_vhost.channel.exchange_delete(exchange)


def queue_of_another_type(vhost: VirtualHost) -> str:
    vhost.channel.queue_declare(QUEUE, durable=True, auto_delete=False)
    return f"queue {QUEUE} "


def queue_with_another_limit(vhost: VirtualHost) -> str:
    arguments = {**QUORUM, "x-delivery-limit": 3}
    vhost.channel.queue_declare(QUEUE, durable=True, auto_delete=False, arguments=arguments)
    return f"queue {QUEUE} "


def exchange_of_another_type(vhost: VirtualHost) -> str:
    vhost.channel.exchange_declare("campaign.events", "fanout", durable=True, auto_delete=False)
    return "exchange campaign.events "


@pytest.mark.parametrize(
    "wrong", [queue_of_another_type, queue_with_another_limit, exchange_of_another_type]
)
def test_service_refuses_to_start_with_conflicting_queue_or_exchange(
    vhost: VirtualHost, wrong: Any
) -> None:
    named = wrong(vhost)
    started = vhost.start("metrics")
    try:
        assert started.wait(process.TIMEOUT_SECONDS) == 1
    finally:
        started.kill()
        started.wait()
    (refused,) = vhost.refusals()
    assert refused["service"] == "metrics"
    assert refused["level"] == "error"
    assert named in refused["reason"]
    assert "delete it" in refused["reason"]
    assert vhost.said()[-1] == f"samtal: {refused['reason']}"
    assert not any("raceback" in line for line in vhost.said())


def test_producer_refuses_exchange_of_wrong_type(vhost: VirtualHost) -> None:
    exchange_of_another_type(vhost)
    started = vhost.start("campaign")
    try:
        assert started.wait(process.TIMEOUT_SECONDS) == 1
    finally:
        started.kill()
        started.wait()
    assert vhost.said()[-1].startswith("samtal: The broker has another exchange campaign.events ")


def is_ready(port: int) -> bool:
    """Return whether the service on this port is ready.

    A connection error returns False, because the service may still be starting.
    """
    try:
        return requests.get(f"http://127.0.0.1:{port}/health/ready", timeout=5).ok
    except (requests.ConnectionError, requests.Timeout):
        return False


def test_other_services_keep_running_when_one_refuses_to_start(vhost: VirtualHost) -> None:
    queue_of_another_type(vhost)
    others = [name for name in SERVICES if name != "metrics"]
    started = vhost.start(*SERVICES)
    try:
        eventually(vhost.refusals, "metrics refuses")
        ports = vhost.running.ports
        for name in others:
            eventually(partial(is_ready, ports[name]), f"{name} is ready")
        with pytest.raises(requests.ConnectionError):
            requests.get(f"http://127.0.0.1:{ports['metrics']}/health/live", timeout=5)
        eventually(lambda: consumers(vhost, "rpc-campaign") == 1, "RPC of the others is answered")
        eventually(lambda: not consumers(vhost, "rpc-metrics"), "RPC of metrics is not")
        started.terminate()
        assert started.wait(process.TIMEOUT_SECONDS) == 1
    finally:
        started.kill()
        started.wait()
    assert vhost.said()[-1].startswith("samtal: The broker has another queue")


def test_service_starts_once_conflicting_queue_is_deleted(vhost: VirtualHost) -> None:
    queue_of_another_type(vhost)
    assert vhost.start("metrics").wait(process.TIMEOUT_SECONDS) == 1
    vhost.channel.queue_delete(QUEUE)
    running: ServiceProcess = fork_server.start(["metrics"], vhost.home, vhost.env)
    try:
        eventually(lambda: consumers(vhost, QUEUE), "the queue is there, and taken from")
        assert running.stop() == 0
    finally:
        running.close()


def consumers(vhost: VirtualHost, queue: str) -> int:
    """Return the number of consumers on a queue, or 0 if the queue does not exist."""
    channel = vhost.transport.channel()
    try:
        return int(channel.queue_declare(queue, passive=True).consumer_count)
    except amqp.NotFound:
        return 0
