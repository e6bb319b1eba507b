"""Tests point-in-time recovery as described in docs/operating/back-up.md.

PostgreSQL is restored from a base backup and the write-ahead log, and RabbitMQ starts empty.
Subscribers must then fetch their unhandled events from the publishers' event feeds.
"""

import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import requests

from infra.config import SERVICES
from tests.conftest import System
from tests.samtal import in_process
from tests.samtal.broker_admin import manage, virtual_host
from tests.servers import PostgresServer, RabbitServer, free_ports, postgres
from tests.servers.process import folder_for
from tests.support import fork_server
from tests.support.process import ServiceProcess, eventually

pytestmark = [pytest.mark.servers("postgresql", "rabbitmq"), pytest.mark.extended]

VHOST = "restore"
PUBLISHERS = ("membership", "campaign")
SUBSCRIBERS = tuple(name for name in SERVICES if name not in PUBLISHERS)
BRANCH = "1280"
YEAR = 2025


class Installation:
    """An installation whose database server and virtual host the test can destroy."""

    def __init__(self, home: Path, broker: RabbitServer) -> None:
        self.home = home
        self.broker = broker
        self.ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        self.env = {"SAMTAL_AMQP_URI": f"{broker.uri}{VHOST}"}

    @contextmanager
    def running(self, databases: PostgresServer) -> Iterator[System]:
        """Run all services in two processes: one for publishers and one for subscribers."""
        self.env["SAMTAL_DATABASE_URL"] = databases.url_template
        with ExitStack() as stack:
            found: dict[str, ServiceProcess] = {}
            for group in PUBLISHERS, SUBSCRIBERS:
                one = fork_server.start(group, self.home, self.env, ports=self.ports)
                stack.callback(one.close)
                found |= dict.fromkeys(group, one)
            yield System(found, "real")

    def samtal(self, *arguments: str) -> None:
        """Run a `samtal` command against this installation."""
        addresses = {f"SAMTAL_{s.upper()}_ADDRESS": f"127.0.0.1:{p}" for s, p in self.ports.items()}
        in_process.samtal(arguments, self.home, self.env | addresses)

    def lose_broker(self) -> None:
        """Delete the virtual host, then restore all its definitions but the services' queues."""
        found = requests.get(f"{self.broker.api}/api/definitions/{VHOST}", timeout=90).json()
        for kind, queue in (("queues", "name"), ("bindings", "destination")):
            found[kind] = [
                definition for definition in found[kind] if ".subscription" not in definition[queue]
            ]
        manage(self.broker, "DELETE", f"vhosts/{VHOST}")
        manage(self.broker, "PUT", f"vhosts/{VHOST}")
        manage(self.broker, "POST", f"definitions/{VHOST}", found)


@pytest.fixture
def installation(tmp_path: Path, broker: RabbitServer) -> Iterator[Installation]:
    """An installation with its own virtual host and no services running yet."""
    with virtual_host(broker, VHOST):
        yield Installation(tmp_path, broker)


def report_and_register(system: System, conversations: int, member: str, unit: str) -> None:
    """Report conversations, register a member, and register a unit."""
    talk = {"unit": BRANCH, "arena": "door", "held_on": f"{YEAR}-05-01", "count": 1}
    join = {"id": member, "unit": BRANCH, "joined_on": f"{YEAR}-04-05", "source": "digital"}
    club = {"code": unit, "name": unit, "kind": "association", "parent": BRANCH}
    for service, path, body in (
        ("campaign", "/conversations/batch", {"items": [talk] * conversations}),
        ("membership", "/members", join | {"name": "Kim Öst"}),
        ("membership", "/units", club),
    ):
        response = system.call("POST", service, path, body)
        assert response.ok, response.text


def branch_goals(system: System) -> Any:
    """Return the test branch's goals from the metrics service."""
    return system.call("GET", "metrics", f"/goals?unit={BRANCH}&year={YEAR}").json()["goals"]


def talked(system: System) -> int:
    """Return the branch's conversation count from metrics."""
    path = f"/goals/conversations?unit={BRANCH}&year={YEAR}"
    return int(system.call("GET", "metrics", path).json()["value"])


def owing(system: System) -> set[str]:
    """Return the ids of the branch's members who have training obligations."""
    found = system.call("GET", "training", f"/obligations?unit={BRANCH}&limit=100").json()
    return {obligation["member_id"] for obligation in found["items"]}


def units(system: System) -> set[int]:
    """Return the distinct unit counts that the services report.

    The set has one element if all services agree.
    """
    ready = [requests.get(f"{system.url(name)}/health/ready", timeout=10) for name in SERVICES]
    return {response.json()["units"] for response in ready}


@contextmanager
def archiving(folder: Path) -> Iterator[PostgresServer]:
    """Run a PostgreSQL server that archives its write-ahead log to `folder`."""
    keep = f"test ! -f {folder}/%f && cp %p {folder}/%f"
    with postgres(settings={"archive_mode": "on", "archive_command": keep}) as server:
        server.create_databases(SERVICES)
        yield server


def archive(server: PostgresServer) -> None:
    """Switch WAL segments and wait until all committed transactions are archived."""
    last = server.execute("SELECT pg_walfile_name(pg_switch_wal())")
    query = "SELECT coalesce(max(last_archived_wal), '') FROM pg_stat_archiver"
    eventually(lambda: server.execute(query) >= last, f"{last} is in the archive")


@contextmanager
def as_of(moment: str, folder: Path) -> Iterator[PostgresServer]:
    """Run a server restored to `moment` from the base backup and WAL archive in `folder`."""
    (folder / "base" / "data" / "recovery.signal").touch()
    settings = {
        "restore_command": f"cp {folder}/%f %p",
        "recovery_target_time": moment,
        "recovery_target_action": "promote",
    }
    server = PostgresServer(folder / "base", settings)
    try:
        server.start()
        eventually(lambda: server.execute("SELECT pg_is_in_recovery()") == "f", "it is restored")
        yield server
    finally:
        server.discard()


def live(
    installation: Installation, server: PostgresServer, folder: Path, members: list[str]
) -> tuple[str, int]:
    """Take a base backup, then write data before and after a recovery point.

    Returns (recovery timestamp, unit count). The units are counted after the first write, which all
    services handle before the recovery point.
    """
    with installation.running(server) as system:
        system.settle()
        server.back_up(folder / "base")
        report_and_register(system, 10, members[0], "kept")
        system.settle()
        [known] = units(system)
        # Pause the subscribers, so that the next events are unhandled at the recovery point.
        system.running["metrics"].process.send_signal(signal.SIGSTOP)
        report_and_register(system, 20, members[1], "unheard")
        moment = server.execute("SELECT clock_timestamp()")
        system.running["metrics"].process.send_signal(signal.SIGCONT)
        report_and_register(system, 40, members[2], "lost")
        system.settle()
        assert talked(system) == 70
        assert units(system) == {known + 2}
        assert owing(system) == set(members)
        archive(server)
    return moment, known


def test_backup_can_be_restored_consistently_after_broker_is_lost(
    installation: Installation,
) -> None:
    members = [str(uuid4()) for _ in range(3)]
    with folder_for("backup", None) as folder:
        folder.chmod(0o777)
        with archiving(folder) as server:
            installation.env["SAMTAL_DATABASE_URL"] = server.url_template
            installation.samtal("migrate")
            moment, known = live(installation, server, folder, members)
        installation.lose_broker()
        with as_of(moment, folder) as server:
            installation.env["SAMTAL_DATABASE_URL"] = server.url_template
            installation.samtal("finish-restore")
            with installation.running(server) as system:
                system.settle()
                assert talked(system) == 30
                assert units(system) == {known + 1}
                assert owing(system) == set(members[:2])
                shown = branch_goals(system)
                installation.samtal("rebuild")
                assert branch_goals(system) == shown
                report_and_register(system, 5, members[2], "lost")
                system.settle()
                assert talked(system) == 35
                assert owing(system) == set(members)
