"""Shared fixtures that start Samtal once per worker, in embedded or real mode."""

import gc
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest
import requests
import structlog
from hypothesis import HealthCheck, settings

from infra.config import SERVICES
from infra.observability import outage_tracker, outages
from tests.servers import (
    PostgresServer,
    RabbitServer,
    free_ports,
    postgres,
    rabbitmq_with_management,
)
from tests.support import fork_server
from tests.support.example_counts import EXAMPLES
from tests.support.process import SHARED, ServiceProcess, eventually

# Let a failed assertion show its values in support modules too.
pytest.register_assert_rewrite("tests")

# Neither a slow machine nor chance may fail a test, so only `make chaos` draws new examples.
settings.register_profile(
    "repeatable",
    deadline=None,
    derandomize=EXAMPLES != "all",
    suppress_health_check=[HealthCheck.too_slow],
)
settings.load_profile("repeatable")

# Use the same thresholds as the `samtal` command. With the defaults, garbage collection took 14 %
# of the run time.
gc.set_threshold(50_000, 20, 20)

# structlog's default prints tracebacks with all local variables, which takes seconds each.
structlog.configure(
    [structlog.dev.ConsoleRenderer(exception_formatter=structlog.dev.plain_traceback)]
)

BOTH_MODES = ["embedded", pytest.param("real", marks=pytest.mark.extended)]


@pytest.fixture(scope="session")
def broker() -> Iterator[RabbitServer]:
    """One RabbitMQ node, with its management API."""
    with rabbitmq_with_management() as server:
        yield server


@pytest.fixture(scope="session")
def databases() -> Iterator[PostgresServer]:
    """One PostgreSQL server with a database for each service."""
    # The tests leave hundreds of databases behind. Autovacuum would start one process per database
    # per minute.
    with postgres(settings={"autovacuum": "off"}) as server:
        server.create_databases(SERVICES)
        yield server


@dataclass
class System:
    """All running services, either in one shared process or in separate processes."""

    running: dict[str, ServiceProcess]
    mode: str

    def url(self, service: str) -> str:
        """The base URL of a service."""
        return self.running[service].url(service)

    def token(self, *args: object, **kwargs: object) -> str:
        """A token that all services accept. See `ServiceProcess.token`."""
        return self.running["metrics"].token(*args, **kwargs)  # type: ignore[arg-type]

    def call(
        self, method: str, service: str, path: str, body: object = None, token: str | None = None
    ) -> requests.Response:
        """Send a request. See `ServiceProcess.call`."""
        return self.running[service].call(method, service, path, body, token)

    def run_jobs(self, *names: str) -> None:
        """Run background jobs now, each in its service's process. See `ServiceProcess.run_jobs`."""
        for name in names:
            self.running[name.partition(".")[0]].run_jobs(name)

    def settle(self) -> None:
        """Wait until all services have handled every event, and run the jobs that follow them.

        Fails at once if a service has a dead letter. See `ServiceProcess.wait_for_events`.
        """
        self._wait_for_events()
        self.run_jobs("access", "campaign", "membership")
        # Membership also consumes what the others publish, and metrics counts what follows.
        self._wait_for_events()

    def settle_mail(self) -> None:
        """Also wait until mail has sent what is due, which writes to the members' access logs."""
        self.settle()
        eventually(self._has_sent_all, "mail has sent what is due")
        # A welcome is an offer of the introduction, which training and metrics then follow.
        self.settle()

    def _wait_for_events(self) -> None:
        for service in SERVICES:
            self.running[service].wait_for_events(service)

    def _has_sent_all(self) -> bool:
        self.run_jobs("mail")
        status = self.call("GET", "mail", "/status").json()
        return not (status["waiting"] or status["wait_seconds"])


@pytest.fixture(scope="session")
def embedded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """All services in one process, with SQLite and the in-process bus."""
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("embedded"), SHARED)
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


def real_environment(broker: RabbitServer, databases: PostgresServer) -> dict[str, str]:
    """The environment variables for the real broker and database."""
    return {"SAMTAL_AMQP_URI": broker.uri, "SAMTAL_DATABASE_URL": databases.url_template}


def own_databases(server: PostgresServer, prefix: str) -> dict[str, str]:
    """Create a separate set of service databases, named with `prefix`.

    Returns the environment variable that points the services to them.
    """
    server.create_databases(f"{prefix}_{service}" for service in SERVICES)
    template = server.url_template.replace("{service}", f"{prefix}_{{service}}")
    return {"SAMTAL_DATABASE_URL": template}


def migrate(home: Path, env: dict[str, str]) -> None:
    """Bring the databases to the current schema, as an operator would."""
    fork_server.samtal(["migrate"], home, env)


@pytest.fixture(scope="session")
def real(
    tmp_path_factory: pytest.TempPathFactory, broker: RabbitServer, databases: PostgresServer
) -> Iterator[System]:
    """One process per service, with RabbitMQ and PostgreSQL."""
    home = tmp_path_factory.mktemp("real")
    env = real_environment(broker, databases)
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    migrate(home, env)
    with ExitStack() as stack:
        running = {}
        for name in SERVICES:
            running[name] = fork_server.launch([name], home, env | SHARED, ports=ports)
            stack.callback(running[name].close)
        for process in running.values():
            process.wait_ready()
        system = System(running, "real")
        system.settle()
        yield system


@pytest.fixture(params=BOTH_MODES)
def system(request: pytest.FixtureRequest) -> System:
    """Run the test in both modes, the real one as an extended test.

    Use `embedded` if the modes cannot differ.
    """
    chosen: System = request.getfixturevalue(request.param)
    return chosen


@pytest.fixture(autouse=True)
def _no_earlier_outages(monkeypatch: pytest.MonkeyPatch) -> None:
    """Forget the outages of earlier tests, whose reminders would appear in this test's log."""
    monkeypatch.setattr(outage_tracker, "_down", set())
    for dependencies in (
        outages.database,
        outages.broker,
        outages.publishing,
        outages.feed,
        outages.bounce_mailbox,
        outages.calls,
        outages.mail_server,
    ):
        dependencies.cache_clear()
