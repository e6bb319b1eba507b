"""An installation that a test can load, back up, destroy and restore."""

import shutil
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from threading import Event
from typing import Any
from uuid import uuid4

from sqlalchemy.orm import Session

from infra.config import SERVICES
from infra.database import Database
from infra.security.encryption import Cipher
from tests.conftest import System
from tests.samtal import in_process
from tests.servers import free_ports
from tests.support import fork_server, process
from tests.support.databases import copy_empty_file

BRANCH = "1280"
YEAR = 2025
CIPHER = Cipher([process.DATA_KEY])


class Installation:
    def __init__(self, home: Path, env: dict[str, str]) -> None:
        self.home = home
        self.ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        extra = {"SAMTAL_WEBHOOK_NETWORKS": "127.0.0.0/8", **env}
        self.env = process.environment(home, self.ports, extra)

    def samtal(self, *arguments: object, ok: bool | None = True, **env: str) -> str:
        """Run a command and return all its output."""
        result = in_process.samtal([*map(str, arguments)], self.home, self.env | env, ok=ok)
        return result.stdout + result.stderr

    @contextmanager
    def running(self, names: Sequence[str] = SERVICES) -> Iterator[System]:
        """Run the services, and kill them at the end."""
        services = fork_server.start(names, self.home, self.env, ports=self.ports)
        try:
            yield System(dict.fromkeys(names, services), "own")
        finally:
            services.close()

    def destroy_folder(self) -> None:
        shutil.rmtree(self.home)


def empty_installation(home: Path) -> Installation:
    """Return an embedded installation whose databases have only their tables."""
    home.mkdir()
    for service in SERVICES:
        copy_empty_file(service, home / f"{service}.db")
    return Installation(home, {})


@contextmanager
def transaction(samtal: Installation, service: str) -> Iterator[Session]:
    database = Database(f"sqlite:///{samtal.home}/{service}.db", service)
    with closing(database), database.transaction() as session:
        yield session


def report(system: System) -> str:
    """Log one conversation and return its id."""
    body = {"id": str(uuid4()), "unit": BRANCH, "arena": "door", "held_on": f"{YEAR}-05-01"}
    response = system.call("POST", "campaign", "/conversations", body)
    assert response.status_code == 201, response.text
    return body["id"]


def join(system: System) -> str:
    """Register a member and return the id."""
    body = {"id": str(uuid4()), "unit": BRANCH, "joined_on": f"{YEAR}-04-05", "source": "digital"}
    response = system.call("POST", "membership", "/members", body | {"name": "Kim Öst"})
    assert response.status_code == 201, response.text
    return body["id"]


@contextmanager
def load(system: System) -> Iterator[tuple[list[str], list[str]]]:
    """Write without a pause during the block. Yields the growing (members, conversations)."""
    members = list[str]()
    conversations = list[str]()
    stop = Event()

    def repeat(write: Any, ids: list[str]) -> None:
        while not stop.is_set():
            ids.append(write(system))

    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(repeat, join, members), pool.submit(repeat, report, conversations)]
        try:
            yield members, conversations
        finally:
            stop.set()
        for writer in writers:
            writer.result()


def get(system: System, service: str, path: str) -> Any:
    response = system.call("GET", service, path)
    assert response.ok, response.text
    return response.json()


def list_all(system: System, service: str, path: str) -> list[Any]:
    page = get(system, service, f"{path}&limit=500")
    items = page["items"]
    while page["next"]:
        page = get(system, service, f"{path}&limit=500&cursor={page['next']}")
        items += page["items"]
    return list(items)
