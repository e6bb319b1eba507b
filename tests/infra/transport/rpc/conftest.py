"""Membership in a virtual host of its own, where everyone has their real broker permissions."""

import json
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import requests

from samtal.broker import definitions_json, users
from samtal.broker.broker_definitions import own_users
from tests.chaos.proxy import Network, Proxy
from tests.conftest import migrate, own_databases
from tests.servers import PostgresServer, RabbitServer
from tests.support import fork_server
from tests.support.process import ServiceProcess, eventually
from tests.support.rpc import PlainCaller

VHOST = "calls"
EXCHANGE = "ombud.rpc"


@dataclass
class Callee:
    """Membership, which reaches the broker through `proxy`."""

    home: Path
    env: dict[str, str]
    broker: RabbitServer
    network: Network
    proxy: Proxy
    membership: ServiceProcess = None  # type: ignore[assignment]

    def uri(self, user: str, proxy: Proxy | None = None) -> str:
        port = (proxy or self.broker.nodes[0]).port
        return f"amqp://{user}:of%20{user}@127.0.0.1:{port}/{VHOST}"

    def start(self) -> None:
        env = {**self.env, "SAMTAL_AMQP_URI": self.uri("membership", self.proxy)}
        ports = self.membership and self.membership.ports
        self.membership = fork_server.start(["membership"], self.home, env, ports=ports)

    def logged(self, event: str) -> list[dict[str, Any]]:
        """Return membership's log lines of one kind. Fails if any line is not JSON."""
        lines = self.membership.log.read_text(encoding="utf-8").split("\n")[:-1]
        return [line for line in map(json.loads, lines) if line["event"] == event]


@pytest.fixture(scope="package")
def callee(
    tmp_path_factory: pytest.TempPathFactory, broker: RabbitServer, databases: PostgresServer
) -> Iterator[Callee]:
    passwords = {name: f"of {name}" for name in ("membership", "access", "ombud")}
    everyone = [*own_users(), users.subscriber("ombud", is_trusted=True)]
    allowed = [user for user in everyone if user.name in passwords]
    definitions = definitions_json.definitions(VHOST, allowed, passwords)
    requests.post(f"{broker.api}/api/definitions", json=definitions, timeout=60).raise_for_status()
    home = tmp_path_factory.mktemp("calls")
    env = own_databases(databases, "calls")
    migrate(home, {**env, "SAMTAL_AMQP_URI": broker.uri})
    with closing(Network()) as network:
        found = Callee(home, env, broker, network, network.proxy(broker.nodes[0].port))
        found.start()
        try:
            queue = f"{broker.api}/api/queues/{VHOST}/rpc-membership"
            eventually(lambda: requests.get(queue, timeout=60).ok, "membership takes calls")
            yield found
        finally:
            found.membership.close()
            requests.delete(f"{broker.api}/api/vhosts/{VHOST}", timeout=60)


@pytest.fixture
def token(callee: Callee) -> str:
    return callee.membership.token()


@pytest.fixture
def plain_caller(callee: Callee) -> Iterator[PlainCaller]:
    with closing(PlainCaller(callee.uri("ombud"), "ombud", EXCHANGE)) as caller:
        yield caller
