"""Runs Samtal as its users do: in a separate process, on free ports, in its own folder."""

import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

import requests

from infra.config import SERVICES
from infra.config.secrets import Secrets
from infra.security.auth import Tokens
from infra.security.caller import LinkSession, Person
from infra.security.scopes import SCOPES
from tests.servers import free_ports

TOKEN_KEY = "a key for tests alone, of more than 32 bytes"
DATA_KEY = "dGVzdHMgYWxvbmUgdXNlIHRoaXMga2V5LCAzMiBieXQ="
PROJECT = Path(__file__).resolve().parents[2]
TIMEOUT_SECONDS = 120.0
"""The timeout for polling, requests and shutdowns. It is long to allow for busy machines."""

JOBS_PORT_VARIABLE = "TEST_JOBS_PORT"
SHARED_VARIABLE = "TEST_SHARED_INSTALLATION"
SHARED = {SHARED_VARIABLE: "1"}
"""The environment of an installation that tests share. It differs from a real one in three ways:

- Most jobs run only when a test asks. See `tests.support.job_control`.
- The other jobs and the consumers poll less often while nothing is written.
- Services read uploaded files themselves, which saves starting processes for each file. The reader
  then has no memory limit. The routes' tests in tests/membership/importing and
  tests/campaign/uploads have the real one.
"""

CACHED_FILES_VARIABLE = "TEST_CACHED_FILES"
CACHED_FILES = {CACHED_FILES_VARIABLE: "1"}
"""The environment in which browsers need not revalidate a page's files, for tests of many loads."""

STORED_STATE_VARIABLE = "TEST_STORED_STATE"
STORED_STATE = {STORED_STATE_VARIABLE: "1"}
"""The environment in which a test can read and put back all that is stored."""


def environment(home: Path, ports: Mapping[str, int], extra: Mapping[str, str]) -> dict[str, str]:
    """The environment of a Samtal process, without the caller's own SAMTAL_ variables."""
    return {
        **{name: value for name, value in os.environ.items() if not name.startswith("SAMTAL_")},
        "SAMTAL_HOME": str(home),
        "SAMTAL_TOKEN_KEY": TOKEN_KEY,
        "SAMTAL_DATA_KEY": DATA_KEY,
        "SAMTAL_LOG_FORMAT": "json",
        **{f"SAMTAL_{name.upper()}_ADDRESS": f"127.0.0.1:{ports[name]}" for name in ports},
        **extra,
    }


def answer_token(member_id: object, consultation_id: object) -> str:
    """Return the token that lets a member answer one consultation (a member poll)."""
    return Tokens(Secrets(token_key=TOKEN_KEY)).sign(
        str(member_id), "campaign:answer", "SE", 3600, ["campaign"], resource=str(consultation_id)
    )


def eventually(condition: Callable[[], Any], what: str, seconds: float = TIMEOUT_SECONDS) -> Any:
    """Poll the condition and return its first truthy result.

    Raises AssertionError on timeout. `what` describes the condition in the error message.
    """
    deadline = time.monotonic() + seconds
    pause = 0.01
    while True:
        result = condition()
        if result:
            return result
        if time.monotonic() > deadline:
            raise AssertionError(f"not in {seconds} s: {what}")
        # Constant polling would leave the service no time for its work.
        pause = min(pause * 1.3, 0.1)
        time.sleep(pause)


def session() -> requests.Session:
    """Return an HTTP session that skips proxy lookup and encoding detection, for speed."""

    def set_encoding(response: requests.Response, *_: Any, **__: Any) -> None:
        response.encoding = "utf-8"

    http = requests.Session()
    http.trust_env = False
    http.hooks["response"].append(set_encoding)
    return http


@dataclass
class ServiceProcess:
    """One process that hosts some services."""

    process: subprocess.Popen[bytes]
    services: Sequence[str]
    ports: Mapping[str, int]
    env: Mapping[str, str]
    log: Path
    jobs_port: int | None = None
    http: requests.Session = field(default_factory=session)

    def url(self, service: str) -> str:
        """The base URL of a service."""
        return f"http://127.0.0.1:{self.ports[service]}"

    def token(
        self,
        scopes: str = " ".join(SCOPES),
        unit: str = "SE",
        seconds: int = 3600,
        subject: str = "test",
        session: LinkSession | None = None,
        person: Person | None = None,
    ) -> str:
        """A token that this process accepts."""
        return Tokens(Secrets(token_key=TOKEN_KEY)).sign(
            subject, scopes, unit, seconds, session=session, person=person
        )

    def call(
        self,
        method: str,
        service: str,
        path: str,
        body: Any = None,
        token: str | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> requests.Response:
        """Send a request. The default token has all scopes, for the whole party."""
        headers = {"Authorization": f"Bearer {token or self.token()}", **(headers or {})}
        return self.http.request(
            method, self.url(service) + path, json=body, headers=headers, timeout=TIMEOUT_SECONDS
        )

    def run_jobs(self, *names: str) -> None:
        """Run background jobs now, and return when they have nothing left to do.

        A name is a job, such as `training.mark_overdue`, or a service, which stands for its jobs
        that normally run every few seconds. Only a process from `fork_server` can be asked. Any
        other runs exactly as in production, so its jobs follow their timers.
        """
        if self.jobs_port and self.process.poll() is None:
            url = f"http://127.0.0.1:{self.jobs_port}"
            response = self.http.post(url, " ".join(names), timeout=TIMEOUT_SECONDS)
            assert response.ok, response.text

    def advance_clock(self, instant: datetime) -> None:
        """Move the clock of a process from `fork_server` to an instant, unless that has passed."""
        url = f"http://127.0.0.1:{self.jobs_port}/clock"
        response = self.http.post(url, str(instant.timestamp()), timeout=TIMEOUT_SECONDS)
        assert response.ok, response.text

    def wait_for_events(self, service: str, token: str | None = None) -> None:
        """Wait until the service has handled every event that has been published.

        Raises AssertionError at once if a handler has failed, with the errors of the dead letters,
        and otherwise after `TIMEOUT_SECONDS`.
        """
        eventually(lambda: self._is_current(service, token), f"{service} is current")

    def wait_ready(self, probe: str = "ready") -> None:
        """Wait until every service in the process passes the given health check."""
        for service in self.services:
            eventually(lambda name=service: self._is_up(name, probe), self._failure(service))

    def stop(self) -> int:
        """Send SIGTERM, wait for the process to exit and return its exit code."""
        self.process.send_signal(signal.SIGTERM)
        return self.process.wait(timeout=TIMEOUT_SECONDS)

    def kill(self) -> None:
        """Send SIGKILL and wait."""
        self.process.kill()
        self.process.wait(timeout=TIMEOUT_SECONDS)

    def close(self) -> None:
        """Kill the process if it still runs, and close the HTTP session."""
        if self.process.poll() is None:
            self.kill()
        self.http.close()

    def _is_current(self, service: str, token: str | None) -> bool:
        lag = self.call("GET", service, "/freshness", token=token).json()
        if lag["dead_letters"]:
            dead_letters = self.call("GET", service, "/dead-letters", token=token).json()["items"]
            errors = [f"{item['type']}: {item['error']}" for item in dead_letters]
            raise AssertionError(
                "\n".join([f"{service} has dead letters. See {self.log}.", *errors])
            )
        return bool(lag["current"])

    def _is_up(self, service: str, probe: str) -> bool:
        if self.process.poll() is not None:
            raise AssertionError(self._failure(service))
        try:
            return requests.get(f"{self.url(service)}/health/{probe}", timeout=5).ok
        except (requests.ConnectionError, requests.Timeout):
            return False

    def _failure(self, service: str) -> str:
        return f"{service} ready; its log:\n{self.log.read_text(encoding='utf-8')[-3000:]}"


def samtal(
    arguments: Sequence[str],
    home: Path,
    env: Mapping[str, str],
    *,
    ok: bool = True,
    seconds: float = 120,
) -> subprocess.CompletedProcess[str]:
    """Run a `samtal` command in a subprocess and return the result.

    Asserts that the command succeeds. With `ok=False`, asserts that it fails.
    """
    result = subprocess.run(
        [sys.executable, "-m", "samtal", *arguments],
        env=environment(home, {}, env),
        cwd=PROJECT,
        capture_output=True,
        text=True,
        timeout=seconds,
        check=False,
    )
    if (result.returncode == 0) != ok:
        raise AssertionError(
            f"samtal {arguments}: {result.returncode}\n{result.stdout}{result.stderr}"
        )
    return result


def start(
    services: Sequence[str],
    home: Path,
    env: Mapping[str, str] | None = None,
    *,
    ports: Mapping[str, int] | None = None,
    probe: str = "ready",
    module: Sequence[str] = ("samtal",),
) -> ServiceProcess:
    """Start services in one process and wait until they pass the given health check."""
    running = launch(services, home, env, ports=ports, module=module)
    try:
        running.wait_ready(probe)
    except BaseException:
        running.close()
        raise
    return running


def launch(
    services: Sequence[str],
    home: Path,
    env: Mapping[str, str] | None = None,
    *,
    ports: Mapping[str, int] | None = None,
    module: Sequence[str] = ("samtal",),
    code: Path = PROJECT,
) -> ServiceProcess:
    """Start services in one process without waiting for them to be ready.

    The command line is `python -m <module...> run <services...>`, run in the folder `code`.
    """
    ports = ports or dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    home.mkdir(parents=True, exist_ok=True)
    log = home / f"{'-'.join(services)}.log"
    variables = environment(home, ports, env or {})
    with log.open("ab") as output:
        process = subprocess.Popen(
            [sys.executable, "-m", *module, "run", *services],
            env=variables,
            cwd=code,
            stdout=output,
            stderr=subprocess.STDOUT,
        )
    return ServiceProcess(process, services, ports, variables, log)
