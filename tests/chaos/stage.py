"""The system under test: a broker cluster, a database, a mail server, services and proxies."""

import hashlib
import signal
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import requests

from infra.config import SERVICES
from infra.config.secrets import Secrets
from infra.security.auth import Tokens
from infra.security.scopes import SCOPES
from tests.chaos.clock import Clock
from tests.chaos.disk import Disk
from tests.chaos.proxy import Network
from tests.chaos.traffic import Reporter
from tests.chaos.watch import Watch
from tests.e2e import scripted
from tests.samtal import in_process
from tests.servers import PostgresServer, RabbitServer, ServerFailed, free_ports, postgres, rabbitmq
from tests.servers.guard import Guard
from tests.servers.smtp import SmtpServer
from tests.support import process
from tests.support.process import PROJECT, ServiceProcess, eventually

NODES = 3
# Make the cluster drop an unresponsive node within seconds, as the cluster of tests/containers
# does.
CLUSTER = """\
net_ticktime = 3
cluster_partition_handling = pause_minority
"""
ADVANCED = PROJECT / "infra/deploy/rabbitmq/advanced.config"
DEAD_LETTERS = "SELECT encode(sha256(body), 'hex') || ' ' || error FROM dead_letter"


class Stage:
    """The whole platform, with each service in a process that can be killed and restarted."""

    def __init__(
        self,
        home: Path,
        broker: RabbitServer,
        database: PostgresServer,
        disk: Disk | None = None,
        mutation: str | None = None,
    ) -> None:
        self.home = home
        self.broker = broker
        self.database = database
        self.disk = disk
        self.mutation = mutation
        self.clock = Clock(home)
        self.network = Network()
        self.to_broker = [self.network.proxy(node.port) for node in broker.nodes]
        self.to_database = self.network.proxy(database.port)
        self.smtp = SmtpServer(home / "smtp", free_ports(1)[0]).start()
        self.to_smtp = self.network.proxy(self.smtp.port)
        self.ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        self.env = {
            **self.clock.env,
            **self.smtp.env,
            "SAMTAL_SMTP_URL": f"smtp+plain://127.0.0.1:{self.to_smtp.port}",
            "SAMTAL_AMQP_URI": ";".join(
                f"amqp://guest:guest@127.0.0.1:{proxy.port}/" for proxy in self.to_broker
            ),
            "SAMTAL_DATABASE_URL": database.url_template.replace(
                f":{database.port}/", f":{self.to_database.port}/"
            ),
        }
        self.own_env: dict[str, dict[str, str]] = {name: {} for name in SERVICES}
        """The settings in which a service differs from `env`."""
        self.running: dict[str, ServiceProcess] = {}
        self.complaints: list[str] = []
        self.expected_dead_letters: set[str] = set()
        self.reporters: list[Reporter] = []
        self.has_lost_events = False
        self.lost_member_ids: set[str] = set()
        """The members whose registration was accepted, and then lost in a failover."""
        self.offered_again = 0
        self.nodes_restarted = 0
        # The token must stay valid for the whole run, even when the clock is set ahead.
        tokens = Tokens(Secrets(token_key=process.TOKEN_KEY))
        self.token = tokens.sign("chaos", " ".join(SCOPES), "SE", 24 * 3600)
        self._guard = Guard()
        self._turn = threading.RLock()

    @property
    def urls(self) -> dict[str, str]:
        """The base URL of each service."""
        return {name: f"http://127.0.0.1:{port}" for name, port in self.ports.items()}

    def describe_servers(self) -> str:
        """Return the servers' versions, such as "RabbitMQ 4.3.1 and PostgreSQL 18.3"."""
        broker = self.broker.ctl("version").strip()
        database = self.database.execute("SHOW server_version").strip()
        return f"RabbitMQ {broker} and PostgreSQL {database}"

    def get(self, service: str, path: str) -> Any:
        """Return the JSON of a GET request, retrying while the service is unavailable."""
        asking = partial(self._answers, service, path)
        (answer,) = eventually(asking, f"{service} answers {path}", 120)
        answer.raise_for_status()
        return answer.json()

    def board(self, unit: str, year: int) -> dict[str, Any]:
        """Return the response of GET /goals for the unit and year."""
        found: dict[str, Any] = self.get("metrics", f"/goals?unit={unit}&year={year}")
        return found

    def start(self, *services: str, probe: str = "live") -> None:
        """Start the given services in parallel."""
        with ThreadPoolExecutor() as pool:
            started = pool.map(lambda name: self.replica(name, self.ports, probe), services)
            self.running |= dict(zip(services, started, strict=True))

    def replica(
        self, name: str, ports: dict[str, int] | None = None, probe: str = "live"
    ) -> ServiceProcess:
        """Start another process of a service, on a free port unless `ports` is given."""
        own = ports or {**self.ports, name: free_ports(1)[0]}
        script = [str(PROJECT / "tests/chaos/command.py"), self.mutation or "as-promised"]
        env = self.env | self.own_env[name]
        started = scripted.start(script, [name], self.home, env, own, probe)
        self._guard.process_started(started.process.pid, signal.SIGKILL)
        return started

    def kill(self, *running: ServiceProcess) -> None:
        """Kill the processes with SIGKILL, all at the same time."""
        for service in running:
            service.process.kill()
        for service in running:
            service.kill()
            self._ended(service)

    def stop(self, running: ServiceProcess) -> None:
        """Stop a process gracefully. Raises AssertionError on a timeout.

        A non-zero exit status is recorded in `complaints`.
        """
        name = running.services[0]
        try:
            status = running.stop()
        except TimeoutError as error:
            raise AssertionError(f"{name} does not stop") from error
        if status != 0:
            self.complaints.append(f"{name} stopped with status {status}")
        self._ended(running)

    def restart_crashed(self) -> None:
        """Restart any service that exited unexpectedly, and record it in `complaints`."""
        with self._turn:
            for name, running in list(self.running.items()):
                if running.process.poll() is not None:
                    self.complaints.append(
                        f"{name} died by itself, status {running.process.returncode}"
                    )
                    self._ended(running)
                    self.start(name)

    def waiting(self) -> int:
        """Return the number of ready or unacknowledged messages in the subscription queues."""
        lines = eventually(self._queues, "the broker lists its queues", 120)
        return sum(int(line.split()[1]) for line in lines if ".subscription" in line)

    def expect_dead_letter(self, body: bytes) -> None:
        """Record that the metrics service should dead-letter this message body."""
        self.expected_dead_letters.add(hashlib.sha256(body).hexdigest())

    def dead_letters(self) -> dict[str, str]:
        """Return the metrics service's dead letters as {SHA-256 of body: error message}."""
        lines = self.database.execute(DEAD_LETTERS, database="metrics").splitlines()
        return dict(line.split(" ", 1) for line in lines if " " in line)

    def is_current(self) -> bool:
        """Whether every event has reached its subscribers."""
        reports = [self.get(name, "/freshness") for name in SERVICES]
        behind = [s["behind_events"] for report in reports for s in report["sources"]]
        # Events that are waiting for a retry have not been handled yet.
        tried_again = [report["dead_letters"] - report["exhausted"] for report in reports]
        is_rebuilding = reports[SERVICES.index("metrics")]["lost"]
        return not is_rebuilding and all(n == 0 for n in behind + tried_again)

    def settle(self, seconds: float = 180.0) -> None:
        """Wait until all events are handled and the queues are empty."""
        eventually(self.is_current, "every subscription is current", seconds)
        eventually(lambda: self.waiting() == 0, "the queues are empty", seconds)

    def close(self) -> None:
        """Stop all services, the proxies and the mail server."""
        for running in self.running.values():
            running.close()
        self.network.close()
        self.smtp.stop()
        self._guard.close()

    def _answers(self, service: str, path: str) -> list[requests.Response]:
        try:
            answer = self.running[service].call("GET", service, path, token=self.token)
        except requests.RequestException:
            return []
        return [answer] if answer.status_code != 503 else []

    def _queues(self) -> list[str]:
        try:
            lines = self.broker.ctl("list_queues", "--no-table-headers", "name", "messages")
        except ServerFailed:
            # A node can restart itself some seconds after a partition has healed.
            return []
        return lines.splitlines()

    def _ended(self, running: ServiceProcess) -> None:
        self._guard.process_ended(running.process.pid, signal.SIGKILL)


@contextmanager
def stage(
    home: Path,
    disk: Disk | None = None,
    mutation: str | None = None,
    prepare: Callable[[Stage], None] = lambda _: None,
    nodes: int = NODES,
) -> Iterator[Stage]:
    """Start all services and import the sample organisation file.

    If `disk` is given, PostgreSQL stores its data there. `prepare` runs before any service starts.
    """
    with ExitStack() as stack, ThreadPoolExecutor() as pool:
        broker = rabbitmq(nodes=nodes, config=CLUSTER, advanced=ADVANCED.read_text("utf-8"))
        cluster = pool.submit(stack.enter_context, broker)
        place = disk.folder / "postgres" if disk else None
        database = stack.enter_context(postgres(place, {"max_wal_size": "256MB"}))
        database.create_databases(SERVICES)
        found = Stage(home, cluster.result(), database, disk, mutation)
        stack.callback(found.close)
        in_process.samtal(["migrate"], home, found.env)
        # Mail ignores events that are older than its database, and a fault sets the clock back.
        database.execute("UPDATE feed_head SET created_at = '2020-01-01'", database="mail")
        prepare(found)
        # The first start also starts the fork server, which parallel ones would each do.
        found.start(SERVICES[0], probe="ready")
        found.start(*SERVICES[1:], probe="ready")
        found.settle()
        # Wait until the queues are on disk. Killing a node earlier would lose them permanently.
        found.broker.settle()
        yield found


@contextmanager
def watched(found: Stage) -> Iterator[Watch]:
    """Monitor event progress in the stage's databases for the duration of the block."""
    watch = Watch(found.database)
    watch.start()
    try:
        yield watch
    finally:
        watch.close()
