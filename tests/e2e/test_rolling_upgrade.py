"""Tests a rolling upgrade, as Kubernetes does it, against a fake next release."""

import shutil
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from infra.config import SERVICES
from tests.e2e.shared import Platform
from tests.support.process import PROJECT, Running, environment, eventually

REPORT = {"unit": "1280", "arena": "door", "held_on": "2026-03-03", "count": 1}
JOIN = {"unit": "1280", "joined_on": "2026-03-03", "source": "digital", "name": "Kim Öst"}
REQUESTS: dict[str, tuple[str, str, Any, int]] = {
    **dict.fromkeys(SERVICES, ("GET", "/freshness", None, 200)),
    "membership": ("POST", "/members", JOIN, 201),
    "campaign": ("POST", "/conversations", REPORT, 201),
    "training": ("GET", "/courses", None, 200),
    "metrics": ("GET", "/goals/conversations?unit=SE&year=2026", None, 200),
}
"""One request per service: its method, path, body and expected status."""

NEXT_MIGRATION = """
from runpy import run_path

import sqlalchemy as sa
from alembic import op

revision = "next"
down_revision = run_path({last!r})["revision"]


def upgrade():
    op.add_column({table!r}, sa.Column("added", sa.Integer, nullable=False, server_default="0"))
"""
CHANGED_TABLES = {
    "infra/database": "unit",
    "services/membership": "member",
    "services/campaign": "conversation",
    "services/training": "obligation",
    "services/metrics": "day_counter",
}


class Traffic:
    """Sends requests to one replica of each service, as the gateway does."""

    def __init__(self, replicas: dict[str, Running]) -> None:
        self.statuses: Counter[tuple[str, int]] = Counter()
        self._replicas = dict(replicas)
        self._lock = threading.Lock()

    @contextmanager
    def flowing(self) -> Iterator[None]:
        is_over = threading.Event()
        with ThreadPoolExecutor(1) as threads:
            sender = threads.submit(self._send_until, is_over)
            try:
                yield
            finally:
                is_over.set()
                sender.result()

    def switch(self, service: str, replica: Running) -> None:
        """Send the service's future requests to the given replica, and stop the old replica."""
        with self._lock:
            previous, self._replicas[service] = self._replicas[service], replica
            sent = self.statuses.total()
        assert previous.stop() == 0
        eventually(lambda: self.statuses.total() > sent, f"the new {service} has answered")

    def _send_until(self, is_over: threading.Event) -> None:
        while not is_over.wait(0.2):
            with self._lock:
                for service, (method, path, body, _) in REQUESTS.items():
                    response = self._replicas[service].call(method, service, path, body)
                    self.statuses[service, response.status_code] += 1


def write_next_release(folder: Path) -> None:
    """Copy the code to `folder` and add migrations that each add one column."""
    for package in ("infra", "programmes", "samtal", "services", "web"):
        shutil.copytree(PROJECT / package, folder / package)
    for part, table in CHANGED_TABLES.items():
        versions = folder / part / "migrations" / "versions"
        migration = NEXT_MIGRATION.format(last=str(max(versions.glob("*.py"))), table=table)
        (versions / "next.py").write_text(migration, encoding="utf-8")


def restart(platform: Platform, traffic: Traffic, service: str) -> None:
    """Restart a service on its usual port while a temporary replica serves the traffic."""
    traffic.switch(service, platform.replica(service))
    platform.start(service)
    traffic.switch(service, platform.running[service])


def test_no_request_is_lost_during_rolling_upgrade(
    platform: Platform, before: int, tmp_path: Path
) -> None:
    """The platform keeps the added columns, which later tests must not notice either."""

    def count(column: str) -> int:
        query = f"SELECT count({column}) FROM conversation"
        return int(platform.database.execute(query, database="campaign"))

    write_next_release(tmp_path)
    traffic, letters, stored = Traffic(platform.running), platform.kept(), count("id")
    with traffic.flowing():
        env = environment(platform.home, {}, platform.env)
        migrate = [sys.executable, "-m", "samtal", "migrate"]
        subprocess.run(migrate, cwd=tmp_path, env=env, check=True)
        for service in SERVICES:
            restart(platform, traffic, service)

    assert set(traffic.statuses) == {(name, each[-1]) for name, each in REQUESTS.items()}
    platform.counts(before + traffic.statuses["campaign", 201])
    assert platform.kept() == letters
    assert count("added") == stored + traffic.statuses["campaign", 201]
