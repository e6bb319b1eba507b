"""Everything as of an earlier moment, as docs/operating/back-up.md has it, with the broker lost.

PostgreSQL goes back by a base backup and the log since; RabbitMQ begins empty. What the services
had not yet heard of each other at that moment only the feeds still know.
"""

import json
import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import requests

from infra.config import SERVICES
from tests import fork_server
from tests.conftest import System, migrate
from tests.process import ORGANISATION, Running, eventually
from tests.servers import PostgresServer, RabbitServer, free_ports, postgres
from tests.servers.process import folder_for

pytestmark = pytest.mark.long
VHOST = "restore"
PEOPLE = ("users", "vhosts", "permissions", "topic_permissions", "parameters", "policies")
"""The definitions that are kept: a queue made by an import would hide what it missed."""
PUBLISHERS, SUBSCRIBERS = ("membership", "campaign"), ("training", "metrics", "access")
BRANCH, YEAR = "1280", 2025


class Site:
    """Samtal with a database server and a virtual host that the test may lose."""

    def __init__(self, home: Path, broker: RabbitServer) -> None:
        self.home, self.broker = home, broker
        self.ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        self.env = {"SAMTAL_AMQP_URI": f"{broker.uri}{VHOST}"}

    @contextmanager
    def running(self, databases: PostgresServer) -> Iterator[System]:
        """All of them, in two processes: who tells most, and who hears most."""
        self.env["SAMTAL_DATABASE_URL"] = databases.url_template
        with ExitStack() as stack:
            found: dict[str, Running] = {}
            for group in PUBLISHERS, SUBSCRIBERS:
                one = fork_server.start(group, self.home, self.env, ports=self.ports)
                stack.callback(one.close)
                found |= dict.fromkeys(group, one)
            yield System(found, "real")

    def samtal(self, *arguments: str) -> None:
        """A command of an operator."""
        addresses = {f"SAMTAL_{s.upper()}_ADDRESS": f"127.0.0.1:{p}" for s, p in self.ports.items()}
        fork_server.samtal(arguments, self.home, self.env | addresses)

    def lose_broker(self) -> None:
        """All it held is gone; who may do what comes back from the definitions."""
        found = json.loads(self.broker.ctl("export_definitions", "-"))
        kept = self.home / "definitions.json"
        kept.write_text(json.dumps({name: found[name] for name in PEOPLE}), encoding="utf-8")
        self.broker.ctl("delete_vhost", VHOST)
        self.broker.ctl("import_definitions", str(kept))


@pytest.fixture
def site(tmp_path: Path, broker: RabbitServer) -> Iterator[Site]:
    """Nothing runs yet but the broker."""
    broker.ctl("add_vhost", VHOST)
    broker.ctl("set_permissions", "-p", VHOST, "guest", ".*", ".*", ".*")
    yield Site(tmp_path, broker)
    broker.ctl("delete_vhost", VHOST)


def tell(system: System, conversations: int, member: str, unit: str) -> None:
    """Report conversations, let somebody join, register a unit."""
    talk = {"unit": BRANCH, "arena": "door", "held_on": f"{YEAR}-05-01", "count": 1}
    join = {"id": member, "unit": BRANCH, "joined_on": f"{YEAR}-04-05", "source": "digital"}
    club = {"code": unit, "name": unit, "kind": "association", "parent": BRANCH}
    for service, path, body in (
        ("campaign", "/conversations/batch", {"items": [talk] * conversations}),
        ("membership", "/members", join | {"name": "Kim Öst"}),
        ("membership", "/units", club),
    ):
        answer = system.call("POST", service, path, body)
        assert answer.ok, answer.text


def boards(system: System) -> Any:
    """All goals of the branch."""
    return system.call("GET", "metrics", f"/goals?unit={BRANCH}&year={YEAR}").json()["goals"]


def talked(system: System) -> int:
    """The conversations that are counted."""
    path = f"/goals/conversations?unit={BRANCH}&year={YEAR}"
    return int(system.call("GET", "metrics", path).json()["value"])


def owing(system: System) -> set[str]:
    """The members of whom training knows, and that they have something to learn."""
    found = system.call("GET", "training", f"/obligations?unit={BRANCH}&limit=100").json()
    return {each["member_id"] for each in found["items"]}


def units(system: System) -> set[int]:
    """How many units each service knows."""
    ready = [requests.get(f"{system.url(name)}/health/ready", timeout=10) for name in SERVICES]
    return {answer.json()["units"] for answer in ready}


@contextmanager
def archiving(folder: Path) -> Iterator[PostgresServer]:
    """A database server that keeps its log in `folder`, as any server in earnest should."""
    keep = f"test ! -f {folder}/%f && cp %p {folder}/%f"
    with postgres(settings={"archive_mode": "on", "archive_command": keep}) as server:
        server.create_databases(SERVICES)
        yield server


def archive(server: PostgresServer) -> None:
    """Have all that was committed so far in the archive, as archive_timeout does."""
    last = server.execute("SELECT pg_walfile_name(pg_switch_wal())")
    asked = "SELECT coalesce(max(last_archived_wal), '') FROM pg_stat_archiver"
    eventually(lambda: server.execute(asked) >= last, f"{last} is in the archive")


@contextmanager
def as_of(moment: str, folder: Path) -> Iterator[PostgresServer]:
    """A server from the base backup in `folder`, brought to `moment` by the log beside it."""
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


def live(site: Site, server: PostgresServer, folder: Path, members: list[str]) -> tuple[str, int]:
    """Back up, go on, and note a moment after which more comes; that, and the units before."""
    with site.running(server) as system:
        site.samtal("import", "units", str(ORGANISATION))
        system.settle()
        server.back_up(folder / "base")
        tell(system, 10, members[0], "kept")
        system.settle()
        [known] = units(system)
        # What is told now, metrics and training do not hear before the moment.
        system.running["metrics"].process.send_signal(signal.SIGSTOP)
        tell(system, 20, members[1], "unheard")
        moment = server.execute("SELECT clock_timestamp()")
        system.running["metrics"].process.send_signal(signal.SIGCONT)
        tell(system, 40, members[2], "lost")
        system.settle()
        assert (talked(system), units(system), owing(system)) == (70, {known + 2}, set(members))
        archive(server)
    return moment, known


def test_all_of_it_as_of_an_earlier_moment_with_the_broker_lost(site: Site) -> None:
    members = [str(uuid4()) for _ in range(3)]
    with folder_for("backup", None) as folder:
        folder.chmod(0o777)
        with archiving(folder) as server:
            migrate(site.home, site.env | {"SAMTAL_DATABASE_URL": server.url_template})
            moment, known = live(site, server, folder, members)
        site.lose_broker()
        with as_of(moment, folder) as server:
            site.env["SAMTAL_DATABASE_URL"] = server.url_template
            for service in SERVICES:
                site.samtal("begin-epoch", service)
            with site.running(server) as system:
                system.settle()
                assert (talked(system), units(system)) == (30, {known + 1})
                assert owing(system) == set(members[:2])
                shown = boards(system)
                site.samtal("rebuild")
                assert boards(system) == shown
                tell(system, 5, members[2], "lost")
                system.settle()
                assert (talked(system), owing(system)) == (35, set(members))
