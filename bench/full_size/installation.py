"""Starts an installation, and gives the parts its API, its tables and its background jobs."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import requests

from bench.results import Results
from bench.system import System, start_system
from infra.config import SERVICES
from tests.servers import free_ports, rabbitmq_with_management
from tests.servers.smtp import SmtpServer
from tests.support.declared_jobs import find_timers
from tests.support.job_control import RARE_JOB_SECONDS
from tests.support.process import PROJECT, session

JOB_TIMEOUT_SECONDS = 2 * 3600
PURPOSE = {"X-Purpose": "benchmark"}


@dataclass
class Installation:
    """`members` is the size to measure, and `results` collects what the current part finds."""

    system: System
    members: int
    relay: SmtpServer
    results: Results = field(default_factory=dict)
    http: requests.Session = field(default_factory=session)

    def token(self, **claims: Any) -> str:
        """Return a new token. By default it has all scopes, for the whole party."""
        return self.system.services["access"].token(**claims)

    def request(
        self, method: str, service: str, path: str, token: str | None = None, **options: Any
    ) -> requests.Response:
        url = self.system.services[service].url(service) + path
        headers = {"Authorization": f"Bearer {token or self.token()}", **PURPOSE}
        return self.http.request(
            method, url, headers=headers, timeout=JOB_TIMEOUT_SECONDS, **options
        )

    def call(
        self, method: str, service: str, path: str, body: object = None, token: str | None = None
    ) -> Any:
        """Send a request, and return the answer's JSON. Fails unless the request succeeds."""
        response = self.request(method, service, path, token, json=body)
        if not response.ok:
            raise AssertionError(f"{method} /{service}{path}: {response.text[:500]}")
        return response.json()

    def sql(self, service: str, *statements: str) -> str:
        return self.system.databases.execute(*statements, database=service)

    def count(self, service: str, rows: str) -> int:
        """Count the rows of an SQL source, such as `member WHERE status = 'left'`."""
        return int(self.sql(service, f"SELECT count(*) FROM {rows}"))

    def run_job(self, service: str, name: str) -> None:
        """Run a background job now, and return when it has nothing left to do."""
        url = f"http://127.0.0.1:{self.system.settings[jobs_port_variable(service)]}"
        self.http.post(url, f"{service}.{name}", timeout=JOB_TIMEOUT_SECONDS).raise_for_status()

    def wait_until_current(self) -> None:
        """Wait until every service has handled all published events. Fails if a handler has."""
        poll(lambda: all(map(self.system.is_current, self.system.services)))
        for service in self.system.services:
            if dead_letters := self.call("GET", service, "/dead-letters")["items"]:
                raise AssertionError(f"{service} has dead letters, such as {dead_letters[0]}")


def list_infrequent_jobs(service: str) -> list[str]:
    timers = find_timers(service)
    return [name for name, timer in timers.items() if timer.interval >= RARE_JOB_SECONDS]


def jobs_port_variable(service: str) -> str:
    return f"BENCH_{service.upper()}_JOBS_PORT"


def poll(condition: Callable[[], Any]) -> Any:
    """Return the condition's first truthy result.

    Each pause is a twentieth of the time so far, and at most two seconds, so that asking adds
    little to a job's time and to its processor time.
    """
    start = time.monotonic()
    while not (result := condition()):
        seconds = time.monotonic() - start
        if seconds > JOB_TIMEOUT_SECONDS:
            raise TimeoutError(f"The job has not finished after {JOB_TIMEOUT_SECONDS} s.")
        time.sleep(min(max(seconds / 20, 0.1), 2))
    return result


@contextmanager
def start_installation(
    home: Path, members: int, module: str = "samtal", data: Path | None = None
) -> Iterator[Installation]:
    """Start all services and a local mail relay. By default, there are units but no members.

    `start_system` explains `module` and `data`.
    """
    with SmtpServer(home / "relay", free_ports(1)[0]) as relay:
        settings = relay.env | {
            "PYTHONPATH": str(PROJECT),
            "SAMTAL_WEBHOOK_NETWORKS": "127.0.0.1/32",
        }
        for service, port in zip(SERVICES, free_ports(len(SERVICES)), strict=True):
            settings[jobs_port_variable(service)] = str(port)
        broker = rabbitmq_with_management  # A restore needs the management API.
        with start_system(
            home, SERVICES, settings, module, data=data, start_broker=broker
        ) as system:
            yield Installation(system, members, relay)
