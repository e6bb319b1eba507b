"""Shared fixtures that start Samtal once per worker, in embedded or real mode."""

import gc
import re
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import requests
import structlog
from hypothesis import HealthCheck, settings
from xdist.scheduler import LoadFileScheduling

from infra.config import SERVICES
from infra.observability import outages
from tests import fork_server, process
from tests.process import Running, eventually
from tests.servers import PostgresServer, RabbitServer, free_ports, managed, postgres

# A slow machine must not fail a test. In CI, Hypothesis turns its deadlines off by itself.
settings.register_profile("unhurried", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("unhurried")

# Use the same thresholds as the `samtal` command. With the defaults, garbage collection took 14 %
# of the run time.
gc.set_threshold(50_000, 20, 20)

# structlog's default prints tracebacks with all local variables, which takes seconds each.
structlog.configure(
    [structlog.dev.ConsoleRenderer(exception_formatter=structlog.dev.plain_traceback)]
)

SHARED_SYSTEMS = {
    "platform": re.compile(
        r"tests/e2e/test_(deaths|losses|outages|real|repeats|rolling_upgrade)\.py"
    ),
    "commands": re.compile(
        r"tests/samtal/(test_(board|commands|setup)|dead_letters/test_cli|importing/test_importer)"
        r"|tests/samtal/doctor/test_database.py::test_service_clock"
    ),
    "mail": re.compile(r"tests/mail/test_\w+\.py"),
    "real": re.compile(
        r"tests/e2e/test_(?!kill|permissions|traces|rebuild.*embedded)"
        r"|tests/infra/(events/test_unroutable|rabbitmq/test_connections|rpc/)"
        r"|tests/samtal/(dead_letters/test_broker_queue|doctor/test_(broker|permissions))"
        r"|tests/samtal/test_subscriber"
        r"|.*[\[-]real[\]-]"
    ),
    "embedded": re.compile(
        r"tests/access/(?!party_accounts)"
        r"|tests/contract/test_clients"
        r"|tests/web/(?!test_(first_day|goals|party_accounts)\.py)"
        r"|tests/infra/http/test_(docs_page|http)\.py"
        r"|tests/mail/unsubscribe/test_routes"
        r"|tests/membership/interest_form/test_routes"
        r"|tests/samtal/webhook/test_cli\.py"
        r"|.*[\[-]embedded[\]-]"
    ),
}
"""Maps each shared test system to a regex for the ids of the tests that use it.

A test that is missing here still passes, but may start an extra copy of the system.
"""


class Scheduling(LoadFileScheduling):
    """An xdist scheduler that runs all tests of a shared system on the same worker.

    Each system therefore starts only once. Other tests are grouped by file.

    We override a private method because xdist 3.8 ignores `xdist_group` marks under pytest 9.2.
    """

    def _split_scope(self, nodeid: str) -> str:
        systems = (name for name, tests in SHARED_SYSTEMS.items() if tests.match(nodeid))
        return next(systems, super()._split_scope(nodeid))


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> Scheduling:
    return Scheduling(config, log)


@pytest.fixture(scope="session")
def broker() -> Iterator[RabbitServer]:
    """One RabbitMQ node, with its management API."""
    with managed() as server:
        yield server


@pytest.fixture(scope="session")
def databases() -> Iterator[PostgresServer]:
    """One PostgreSQL server with a database for each service."""
    # The tests leave hundreds of databases behind. Autovacuum would start one process per database
    # per minute.
    with postgres(settings={"autovacuum": "off"}) as server:
        server.create_databases(SERVICES)
        yield server


IN_BOTH_MODES = pytest.mark.parametrize("system", ["embedded", "real"], indirect=True)
"""A marker that makes `make test` run a test in both embedded and real mode.

Use it for tests that depend on RabbitMQ or PostgreSQL behaviour.
"""


@dataclass
class System:
    """All running services, either in one shared process or in separate processes."""

    running: dict[str, Running]
    mode: str

    def url(self, service: str) -> str:
        """The base URL of a service."""
        return self.running[service].url(service)

    def token(self, *args: object, **kwargs: object) -> str:
        """A token that all services accept. See `Running.token`."""
        return self.running["metrics"].token(*args, **kwargs)  # type: ignore[arg-type]

    def call(
        self, method: str, service: str, path: str, body: object = None, token: str | None = None
    ) -> requests.Response:
        """Send a request. See `Running.call`."""
        return self.running[service].call(method, service, path, body, token)

    def settle(self) -> None:
        """Wait until all services have handled every event."""
        # Membership also consumes what the others publish, and metrics counts what follows.
        for service in (*SERVICES, "membership", "metrics"):
            eventually(lambda name=service: self._is_current(name), f"{service} is current")

    def settle_mail(self) -> None:
        """Also wait until mail has sent what is due, which writes to the members' access logs."""
        self.settle()
        eventually(self._has_sent_all, "mail has sent what is due")
        # A welcome is an offer of the introduction, which training and metrics then follow.
        self.settle()

    def _has_sent_all(self) -> bool:
        status = self.call("GET", "mail", "/status").json()
        return not (status["waiting"] or status["wait_seconds"])

    def _is_current(self, service: str) -> bool:
        return bool(self.call("GET", service, "/freshness").json()["current"])


@pytest.fixture(scope="session")
def embedded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """All services in one process, with SQLite and the in-process bus."""
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("embedded"))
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
            running[name] = fork_server.launch([name], home, env, ports=ports)
            stack.callback(running[name].close)
        for each in running.values():
            each.wait_ready()
        system = System(running, "real")
        fork_server.samtal(
            ["import", "units", str(process.ORGANISATION)],
            home,
            {**env, **running["membership"].env},
        )
        system.settle()
        yield system


@pytest.fixture(params=["embedded", pytest.param("real", marks=pytest.mark.long)])
def system(request: pytest.FixtureRequest) -> System:
    """Run the test against Samtal in embedded mode and in real mode.

    `make test` skips real mode unless the test is marked with IN_BOTH_MODES.
    """
    chosen: System = request.getfixturevalue(request.param)
    return chosen


@pytest.fixture(autouse=True)
def _no_earlier_outages(monkeypatch: pytest.MonkeyPatch) -> None:
    """Forget the outages of earlier tests, whose reminders would appear in this test's log."""
    monkeypatch.setattr(outages, "_down", set())
    for dependencies in (
        outages.database,
        outages.broker,
        outages.feed,
        outages.bounce_mailbox,
        outages.calls,
        outages.mail_server,
    ):
        dependencies.cache_clear()
