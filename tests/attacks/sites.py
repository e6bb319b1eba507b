"""Isolated installations of Samtal, in embedded and real mode, that record all output."""

import json
import random
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

import pika
import requests

from infra.config import SERVICES
from tests.conftest import System, migrate, real_environment
from tests.servers import free_ports, postgres, rabbitmq
from tests.support import fork_server, poison, process
from tests.support.gateway import gateway

Place = tuple[Path, str]
"""A folder and a glob pattern for the files in it."""

SUBSCRIBER = "subscriber"
"""The name of a queue that receives every event."""

CONTROL_WORD = "".join(random.Random(3).choices("abcdef", k=16))
"""The control marker. It is hexadecimal, so that it reaches the logs as a request id."""


@dataclass
class Site:
    """An isolated installation of Samtal and its recorded output.

    The `running` attribute lists the files to search for leaks while Samtal runs. The `stopped`
    attribute lists the files to search after shutdown. The `control` attribute is a harmless
    marker. Finding it in every location proves that the search works.
    """

    system: System
    home: Path
    env: dict[str, str]
    running: dict[str, Place]
    stopped: dict[str, Place]
    without_database: Callable[[], AbstractContextManager[None]]
    closed_table: Callable[[str], AbstractContextManager[None]]
    stop: Callable[[], None]
    deliveries: Callable[[], Iterator[str]] = lambda: iter(())
    gateway_url: str | None = None
    said: list[str] = field(default_factory=list)
    control: str = CONTROL_WORD

    def ask(
        self, method: str, service: str, path: str, data: Any = None, **headers: str
    ) -> requests.Response:
        """Send a request. Bytes in `data` are sent unchanged, and other values as JSON."""
        body = data if isinstance(data, bytes) or data is None else json.dumps(data).encode()
        default_headers = {"Content-Type": "application/json", "X-Request-Id": self.control}
        default_headers["Authorization"] = f"Bearer {self.system.token()}"
        named = {name.replace("_", "-"): value for name, value in headers.items()}
        url = self.system.url(service) + path
        if self.gateway_url and path != "/prometheus":
            url = f"{self.gateway_url}/{service}{path}"
        return requests.request(method, url, data=body, headers=default_headers | named, timeout=60)

    def tell(self, *args: Any, **headers: str) -> requests.Response:
        """Send a request, and record the response so that it is checked for leaks later."""
        response = self.ask(*args, **headers)
        assert response.status_code < 500 or response.status_code == 503, response.text
        self.said += [response.text, str(response.headers)]
        return response

    def run(self, *arguments: str, ok: bool = True) -> None:
        """Run a `samtal` command and record its output."""
        result = fork_server.samtal(arguments, self.home, self.env, ok=ok)
        self.said += [result.stdout, result.stderr]

    @property
    def unit(self) -> str:
        """The code of the unit that the test people belong to."""
        return f"1280-{self.control}"


@contextmanager
def embedded(tmp_path: Path) -> Iterator[Site]:
    """Start an isolated site in one process, with SQLite and the in-process bus."""
    home = tmp_path / "home"
    running = fork_server.start(SERVICES, home)
    try:
        yield Site(
            System(dict.fromkeys(SERVICES, running), "embedded"),
            home,
            dict(running.env),
            {"SQLite": (home, "*.db*")},
            {"SQLite, stopped": (home, "*.db*"), "the logs": (home, "*.log")},
            nullcontext,
            partial(poison.failing_counters_on_sqlite, home),
            lambda: _ended(running),
        )
    finally:
        running.close()


@contextmanager
def real(tmp_path: Path) -> Iterator[Site]:
    """Start one process per service, with a dedicated gateway, RabbitMQ and PostgreSQL."""
    home = tmp_path / "home"
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    with rabbitmq() as broker, postgres() as server, ExitStack() as stack:
        server.create_databases(SERVICES)
        env = real_environment(broker, server)
        home.mkdir()
        migrate(home, env)
        running = {}
        for name in SERVICES:
            running[name] = fork_server.launch([name], home, env, ports=ports)
            stack.callback(running[name].close)
        for service_process in running.values():
            service_process.wait_ready()
        subscribe(broker.uri)
        env |= running["membership"].env
        (tmp_path / "gateway").mkdir()
        gateway_url, _ = stack.enter_context(gateway(tmp_path / "gateway", services=ports))

        @contextmanager
        def without_database() -> Iterator[None]:
            server.stop()
            yield
            server.start()
            for started_process in running.values():
                started_process.wait_ready()

        def stop() -> None:
            for running_process in running.values():
                _ended(running_process)
            broker.stop()
            server.stop()

        yield Site(
            System(running, "real"),
            home,
            env,
            {"RabbitMQ": (broker.nodes[0]._folder, "*")},
            {
                "PostgreSQL": (server._folder, "*"),
                "PostgreSQL's tables": (server._folder / "data" / "base", "*"),
                "PostgreSQL's write-ahead log": (server._folder / "data" / "pg_wal", "*"),
                "RabbitMQ, stopped": (broker.nodes[0]._folder, "*"),
                "the logs": (home, "*.log"),
                "the gateway": (tmp_path / "gateway", "*"),
            },
            without_database,
            partial(poison.failing_counters_on_postgresql, server),
            stop,
            partial(deliveries, broker.uri),
            gateway_url,
        )


def subscribe(uri: str) -> None:
    """Declare a queue that gets every event."""
    with pika.BlockingConnection(pika.URLParameters(uri)) as connection:
        channel = connection.channel()
        channel.queue_declare(SUBSCRIBER, durable=True)
        for service in SERVICES:
            channel.queue_bind(SUBSCRIBER, f"{service}.events", "#")


def deliveries(uri: str) -> Iterator[str]:
    """Yield each message in the subscriber queue as text, including its properties."""
    with pika.BlockingConnection(pika.URLParameters(uri)) as connection:
        channel = connection.channel()
        while (message := channel.basic_get(SUBSCRIBER, auto_ack=True))[0]:
            yield str(message)


def _ended(running: process.ServiceProcess) -> None:
    assert running.stop() == 0
