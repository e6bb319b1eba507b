"""A full deployment with RabbitMQ and PostgreSQL that end-to-end tests can break."""

import json
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

import pika

from infra.config import SERVICES
from tests.chaos.proxy import Network
from tests.samtal import in_process
from tests.servers import PostgresServer, RabbitServer, free_ports, postgres, rabbitmq
from tests.support import fork_server
from tests.support.databases import is_published
from tests.support.process import ServiceProcess, eventually


class Platform:
    """The broker, databases and services, with a fault proxy in front of the broker."""

    def __init__(self, home: Path, broker: RabbitServer, database: PostgresServer) -> None:
        self.home = home
        self.broker = broker
        self.database = database
        self.network = Network()
        self.to_broker = self.network.proxy(broker.nodes[0].port)
        self.env = {
            "SAMTAL_AMQP_URI": f"amqp://guest:guest@127.0.0.1:{self.to_broker.port}/",
            "SAMTAL_DATABASE_URL": database.url_template,
        }
        self.ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        self.all: list[ServiceProcess] = []
        self.running: dict[str, ServiceProcess] = {}

    def start(self, *services: str) -> None:
        """Start the given services in parallel."""
        for name in services:
            self.running[name] = fork_server.launch([name], self.home, self.env, ports=self.ports)
            self.all.append(self.running[name])
        for name in services:
            self.running[name].wait_ready()

    def replica(self, name: str, ports: dict[str, int] | None = None) -> ServiceProcess:
        """Start another process of a service, on a free port unless `ports` is given."""
        own = ports or {**self.ports, name: free_ports(1)[0]}
        return self.host([name], own)

    def host(self, services: list[str], ports: dict[str, int]) -> ServiceProcess:
        """Start one process that hosts several services."""
        started = fork_server.start(services, self.home, self.env, ports=ports)
        self.all.append(started)
        return started

    def settle(self) -> None:
        """Wait until every event has reached its subscribers."""
        for name in ("campaign", "training", "metrics"):
            eventually(lambda at=name: self.is_current(at), f"{name} is current")

    def report(self, count: int = 1, to: ServiceProcess | None = None, unit: str = "1280") -> None:
        body = {
            "id": str(uuid4()),
            "unit": unit,
            "arena": "door",
            "held_on": "2026-03-03",
            "count": count,
        }
        response = (to or self.running["campaign"]).call("POST", "campaign", "/conversations", body)
        assert response.status_code == 201, response.text

    def conversations(self, unit: str = "SE") -> int:
        goal = self.get("metrics", f"/goals/conversations?unit={unit}&year=2026")
        return int(goal["value"])

    def get(self, service: str, path: str) -> Any:
        """Return the JSON of a GET request, retrying while the service responds with 503."""

        def answers() -> list[Any]:
            response = self.running[service].call("GET", service, path)
            return [] if response.status_code == 503 else [response.json()]

        (body,) = eventually(answers, f"{service} answers {path}")
        return body

    def assert_count(self, expected: int) -> None:
        """Wait for all events, then assert that the conversation count is exactly `expected`."""
        eventually(lambda: self.conversations() >= expected, f"{expected} counted")
        self.settle()
        assert self.conversations() == expected

    def last_event(self) -> dict[str, Any]:
        """Return the latest event that the campaign service has published."""
        head = eventually(lambda: self._events(0)["head"], "campaign has published")
        (event,) = self._events(head - 1)["items"]
        return dict(event)

    def _events(self, after: int) -> Any:
        return self.get("campaign", f"/events?after={after}&limit=1")

    def publish_raw(self, *messages: tuple[bytes, dict[str, Any]]) -> None:
        """Publish (body, properties) pairs directly to the campaign service's exchange."""
        with closing(pika.BlockingConnection(pika.URLParameters(self.broker.uri))) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for body, properties in messages:
                channel.basic_publish(
                    "campaign.events",
                    "conversation_logged",
                    body,
                    pika.BasicProperties(**properties),
                )

    def delete_queues(self, *names: str) -> None:
        with closing(pika.BlockingConnection(pika.URLParameters(self.broker.uri))) as connection:
            for name in names:
                connection.channel().queue_delete(name)

    def queue_status(self, name: str) -> Any:
        """Return the queue's `message_count` and `consumer_count`."""
        with closing(pika.BlockingConnection(pika.URLParameters(self.broker.uri))) as connection:
            return connection.channel().queue_declare(name, passive=True).method

    def forged_event(self, count: int) -> bytes:
        """Return the body of a valid conversation event with a random id and feed epoch."""
        event = self.last_event()
        data = {**event["data"], "count": count}
        return json.dumps(
            {**event, "id": str(uuid4()), "epoch": uuid4().hex[:12], "position": 1, "data": data}
        ).encode()

    def join(self) -> None:
        """Register a new member."""
        body = {
            "id": str(uuid4()),
            "unit": "1280",
            "joined_on": "2026-03-03",
            "source": "digital",
            "name": "Kim Larsson",
        }
        response = self.running["membership"].call("POST", "membership", "/members", body)
        assert response.status_code == 201, response.text

    def is_published(self) -> bool:
        """Return whether the broker has confirmed all events from the campaign service."""
        return is_published(self.database)

    def is_current(self, service: str) -> bool:
        """Return whether the service has received every event, including events that failed."""
        sources = self.get(service, "/freshness")["sources"]
        return all(source["behind_events"] == 0 for source in sources)

    def dead_letter_count(self) -> int:
        """Return the number of failed events that the metrics service has stored."""
        return int(self.get("metrics", "/freshness")["dead_letters"])

    def close(self) -> None:
        """Stop all services and proxies."""
        for running in self.all:
            running.close()
        self.network.close()


@contextmanager
def started_platform(home: Path) -> Iterator[Platform]:
    """Start the servers and all services, and import the organisation."""
    with rabbitmq() as broker, postgres() as server:
        server.create_databases(SERVICES)
        platform = Platform(home, broker, server)
        try:
            in_process.samtal(["migrate"], home, platform.env)
            platform.start(*SERVICES)
            platform.settle()
            yield platform
        finally:
            platform.close()
