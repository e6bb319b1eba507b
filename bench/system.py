"""Starts RabbitMQ, PostgreSQL and one process per service, and reads the goal board."""

import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import cache, partial
from pathlib import Path

from infra.config import SERVICES
from infra.programme.current import PROGRAMME
from tests.servers import PostgresServer, RabbitServer, free_ports, postgres, rabbitmq
from tests.support import process
from tests.support.process import PROJECT, ServiceProcess, eventually

PEERS = PROJECT / "bench/peer"
PEER_PYTHON = PROJECT / "build/peers/bin/python"
TIMEOUT_SECONDS = 180
POSTGRES_SETTINGS = {"shared_buffers": "256MB"}
"""The same settings as in docker-compose.yml."""

DISTRICT_OF = {unit.code: unit.parent or "" for unit in PROGRAMME.units if unit.kind == "branch"}
BRANCHES = list(DISTRICT_OF)
PARENTS = {"SE": None, **dict.fromkeys(DISTRICT_OF.values(), "SE"), **DISTRICT_OF}


@dataclass
class System:
    home: Path
    databases: PostgresServer
    broker: RabbitServer
    ports: dict[str, int]
    settings: Mapping[str, str]
    module: str
    code: Path
    services: dict[str, ServiceProcess] = field(default_factory=dict)

    @property
    def env(self) -> dict[str, str]:
        urls = {
            "SAMTAL_AMQP_URI": self.broker.uri,
            "SAMTAL_DATABASE_URL": self.databases.url_template,
        }
        if self.broker.api:
            urls["SAMTAL_BROKER_API"] = self.broker.api
        return process.environment(self.home, self.ports, {**urls, **self.settings})

    def start(self, *names: str) -> None:
        for name in names:
            self.services[name] = process.launch(
                [name], self.home, self.env, ports=self.ports, module=[self.module], code=self.code
            )
        for name in names:
            self.services[name].wait_ready()

    def stop(self, *names: str) -> None:
        for name in names:
            self.services.pop(name).stop()

    def close(self) -> None:
        for service in self.services.values():
            service.close()

    def run_command(self, *arguments: str) -> None:
        """Run a `samtal` command. Fails with the end of its output unless it succeeds."""
        command = [sys.executable, "-m", "samtal", *arguments]
        done = subprocess.run(
            command, cwd=self.code, env=self.env, capture_output=True, text=True, check=False
        )
        if done.returncode:
            raise AssertionError(f"samtal {arguments[0]}: {(done.stdout + done.stderr)[-1000:]}")

    def wait_for_consumers(self) -> None:
        """Wait until every running service has handled all published events."""
        for name in self.services:
            eventually(partial(self.is_current, name), f"{name} has no lag", 600)

    def is_current(self, name: str) -> bool:
        response = self.services[name].call("GET", name, "/freshness")
        if response.status_code == 503:  # The service is overloaded.
            return False
        sources = response.json()["sources"]
        return all(s["behind_events"] == 0 for s in sources if s["source"] in self.services)

    def goal(self, key: str, unit: str = "SE") -> int:
        """Return the unit's current total for the goal."""
        response = self.services["metrics"].call("GET", "metrics", f"/goals?unit={unit}")
        response.raise_for_status()
        return next(int(goal["value"]) for goal in response.json()["goals"] if goal["key"] == key)

    def wait_for_goal(self, key: str, unit: str, expected: int, interval_seconds: float) -> None:
        """Poll until the goal's total is `expected`.

        Fails if the total exceeds `expected`, or after 5 minutes.
        """
        deadline = time.monotonic() + 300
        while (value := self.goal(key, unit)) != expected:
            if value > expected or time.monotonic() > deadline:
                raise AssertionError(f"{key} of {unit} is {value}, not {expected}")
            time.sleep(interval_seconds)

    def post_batch(self, service: str, path: str, items: Sequence[object]) -> None:
        """Post the items as one batch, waiting for a busy service. Fails unless all are created."""
        post = partial(self.services[service].call, "POST", service, path, {"items": items})
        deadline = time.monotonic() + 300
        while (response := post()).status_code == 503 and time.monotonic() < deadline:
            time.sleep(int(response.headers["Retry-After"]))
        if not response.ok or response.json()["created"] != len(items):
            raise AssertionError(f"{path}: {response.text[:500]}")

    def create_peer_database(self, parents: Mapping[str, str | None]) -> None:
        rows = ", ".join(f"('{code}', '{parent or ''}')" for code, parent in parents.items())
        self.databases.create_databases(["peer"])
        self.databases.execute(
            "CREATE TABLE unit (code varchar(64) PRIMARY KEY, parent varchar(64))",
            f"INSERT INTO unit SELECT column1, nullif(column2, '') FROM (VALUES {rows}) units",
            database="peer",
        )

    @contextmanager
    def run_process(self, *command: str | Path) -> Iterator[None]:
        """Run `command` during the `with` block. Prints the end of its log if the block fails."""
        env = {**self.env, "PEER_DATABASE_URL": self.databases.url("peer")}
        log = self.home / "log"
        with log.open("wb") as output:
            child = subprocess.Popen(command, cwd=PROJECT, env=env, stdout=output, stderr=output)
        try:
            yield
        except Exception:
            print(log.read_text(encoding="utf-8")[-3000:])
            raise
        finally:
            child.terminate()
            child.wait(timeout=60)


def wait_until(condition: Callable[[], bool], interval_seconds: float = 0.02) -> float:
    """Poll until `condition` is true, and return the time when the last poll started.

    A poll can be slow when the broker is busy. Using the start time keeps that delay out of the
    measurement.
    """
    deadline = time.perf_counter() + TIMEOUT_SECONDS
    while (now := time.perf_counter()) < deadline:
        if condition():
            return now
        time.sleep(interval_seconds)
    raise TimeoutError(f"The queue or the counters were not as expected after {TIMEOUT_SECONDS} s.")


@cache
def install_peers() -> None:
    """Give FastAPI and FastStream an environment of their own, with our interpreter."""
    subprocess.run([sys.executable, "-m", "venv", "--clear", PEER_PYTHON.parents[1]], check=True)
    options = ("--quiet", "--disable-pip-version-check", "--only-binary=:all:", "--require-hashes")
    lock = PEERS / "requirements.lock"
    subprocess.run([PEER_PYTHON, "-m", "pip", "install", *options, "-r", lock], check=True)


@contextmanager
def start_system(
    home: Path,
    services: Sequence[str],
    settings: Mapping[str, str] | None = None,
    module: str = "samtal",
    *,
    code: Path = PROJECT,
    data: Path | None = None,
    start_broker: Callable[[], AbstractContextManager[RabbitServer]] = rabbitmq,
) -> Iterator[System]:
    """Start the services and import the party's units.

    `services` must include "membership". `module` is the program that runs each service, and
    `code` is the folder with the version of Samtal to run. PostgreSQL starts empty, or with a copy
    of the data folder `data`.
    """
    with ExitStack() as stack:
        databases = stack.enter_context(postgres(settings=POSTGRES_SETTINGS, data=data))
        if not data:
            databases.create_databases(SERVICES)
        broker = stack.enter_context(start_broker())
        ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        system = System(home, databases, broker, ports, settings or {}, module, code)
        stack.callback(system.close)
        system.run_command("migrate")
        system.start(*services)
        system.wait_for_consumers()
        yield system
