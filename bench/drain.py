"""Counts 100,000 waiting conversations at four levels, exactly once, with Samtal and its peers.

All use one RabbitMQ and one PostgreSQL, one after the other. The peers get fewer events, because
they count them one at a time. The rate is measured from the first counted event to the last.
"""

import os
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import count
from pathlib import Path
from random import Random
from typing import Any
from uuid import uuid4

import orjson
import psycopg2

from bench import board, figures, peers, real, table
from bench.real import PEER_DATABASE, Real
from bench.table import Row
from tests import process
from tests.process import Running, eventually

EVENTS = 100_000
PEER_EVENTS = 5_000
ROUNDS = 3
DAYS = 3
QUEUE = "metrics.subscription"
ARENAS = ("door", "workplace", "neighbourhood", "online", "member_activity", "own_network", "phone")
TIMEOUT_SECONDS = 180.0
COUNTED = "SELECT coalesce(sum(value), 0) FROM year_counter WHERE unit = 'SE' AND measure ~ '^conv'"
REQUIRED = {"nameko": 25, "faststream": 20, "nodejs": 10, "pika_reading": 0.5, "celery": None}


class Reports:
    """Writes events about conversations as campaign publishes them, at clubs of every branch."""

    def __init__(self, folder: Path, clubs: Sequence[str]) -> None:
        self._folder, self._clubs = folder, clubs
        self._random = Random(1)
        self._positions = count(1)
        today = datetime.now(UTC).date()
        self._days = [(today - timedelta(days=n)).isoformat() for n in range(DAYS)]
        self._epoch = str(uuid4())

    def write(self, number: int) -> Path:
        """Write new events to a file, one per line."""
        path = self._folder / "reports.ndjson"
        with path.open("wb") as file:
            file.writelines(orjson.dumps(self._event()) + b"\n" for _ in range(number))
        return path

    def _event(self) -> dict[str, Any]:
        event_id, conversation_id = str(uuid4()), str(uuid4())
        arena = self._random.choice(ARENAS)
        return {
            "specversion": "1.0",
            "id": event_id,
            "source": "/campaign",
            "type": "campaign.conversation_logged.v1",
            "subject": f"conversation/{conversation_id}",
            "time": datetime.now(UTC).isoformat(),
            "datacontenttype": "application/json",
            "dataschema": "urn:samtal:campaign.conversation_logged.v1",
            "correlationid": event_id,
            "data": {
                "conversation_id": conversation_id,
                "unit": self._random.choice(self._clubs),
                "arena": arena,
                "online": arena == "online",
                "held_on": self._random.choice(self._days),
                "count": 1,
            },
            "position": next(self._positions),
            "epoch": self._epoch,
        }


def create_clubs(system: Real) -> list[str]:
    """Create a club in every branch, as the fourth level; returns their codes."""
    membership = system.services.running["membership"]
    codes = []
    for branch in board.branches():
        club = {"code": f"{branch}-C1", "name": "Klubb", "kind": "club", "parent": branch}
        membership.call("POST", "membership", "/units", club).raise_for_status()
        codes.append(club["code"])
    eventually(lambda: real.has_units(system.services, "metrics"), "metrics has the clubs", 60)
    return codes


def create_peer_tables(system: Real) -> None:
    peers.run("peer.counting", env=peer_env(system))


def measure(system: Real, clubs: Sequence[str], home: Path) -> dict[str, Any]:
    """Events per second of each side. Metrics must be stopped."""
    reports = Reports(home, clubs)
    sides = {
        "pika_reading": partial(read_with_pika, system, reports),
        "samtal": partial(count_with_samtal, system, reports, home),
        "celery": partial(count_with_celery, system, reports, home),
    }
    for name, (queue, command) in peer_commands(system).items():
        sides[name] = partial(count_with_peer, system, reports, home, queue, command)
    return {"events": EVENTS, **figures.compare_rates(sides, ROUNDS)}


def read_with_pika(system: Real, reports: Reports) -> float:
    """Read the queue of metrics, and do nothing with the events."""
    fill_queue(system, QUEUE, reports, EVENTS)
    return EVENTS / float(peers.run("peer.bare_read", system.broker.uri, QUEUE, str(EVENTS)))


def count_with_samtal(
    system: Real, reports: Reports, home: Path, module: Sequence[str] = ("samtal",)
) -> float:
    """Start metrics on a full queue."""
    fill_queue(system, QUEUE, reports, EVENTS)
    stopped = system.services.running["metrics"]
    with counting_rate(system, "metrics") as rate:
        env = samtal_env(stopped)
        metrics = process.start(["metrics"], home, env, ports=stopped.ports, module=module)
        try:
            return rate(EVENTS)
        finally:
            metrics.stop()


def peer_commands(system: Real) -> dict[str, tuple[str, list[str]]]:
    """The queue and the command of each peer."""
    python, uri = str(peers.environment()), system.broker.uri
    nameko_queue = "evt-campaign-conversation_logged--counting.count"
    return {
        "nameko": (nameko_queue, [python, "-m", "peer.nameko_service", uri]),
        "faststream": ("faststream", [python, "-m", "peer.faststream_app", uri]),
        "nodejs": ("nodejs", peers.nodejs()),
    }


def count_with_peer(
    system: Real,
    reports: Reports,
    home: Path,
    queue: str,
    command: Sequence[str],
    number: int = PEER_EVENTS,
) -> float:
    """Start a peer on a full queue. An earlier start declares the queue."""
    with running_peer(system, home, command):
        pass
    fill_queue(system, queue, reports, number)
    with counting_rate(system, PEER_DATABASE) as rate, running_peer(system, home, command):
        return rate(number)


def count_with_celery(system: Real, reports: Reports, home: Path) -> float:
    """Start Celery's two worker processes on a full queue."""
    path = reports.write(PEER_EVENTS)
    peers.run("peer.celery_app", str(path), str(PEER_EVENTS), env=peer_env(system))
    options = ("-A", "peer.celery_app", "worker", "-c", "2", "-l", "ERROR")
    command = [str(peers.environment()), "-m", "celery", *options]
    with (
        counting_rate(system, PEER_DATABASE) as rate,
        running_peer(system, home, command, ready_message=""),
    ):
        return rate(PEER_EVENTS)


def fill_queue(system: Real, queue: str, reports: Reports, number: int) -> None:
    path = str(reports.write(number))
    peers.run("peer.bare_publish", system.broker.uri, queue, path, str(number))


@contextmanager
def counting_rate(system: Real, database: str) -> Iterator[Callable[[int], float]]:
    """Yields a function that waits until so many events are counted; it returns events per second.

    It fails if more are counted.
    """
    connection = psycopg2.connect(system.databases.url(database))
    connection.autocommit = True
    cursor = connection.cursor()

    def total() -> int:
        cursor.execute(COUNTED)
        return int((cursor.fetchone() or (0,))[0])

    before = total()

    def rate(number: int) -> float:
        first = eventually(lambda: total() - before, "an event is counted", TIMEOUT_SECONDS)
        start = time.perf_counter()
        eventually(lambda: total() - before >= number, "all are counted", TIMEOUT_SECONDS)
        seconds = time.perf_counter() - start
        if total() - before != number:
            raise AssertionError(f"{total() - before} events were counted, not {number}")
        return float(number - first) / seconds

    yield rate
    connection.close()


@contextmanager
def running_peer(
    system: Real, home: Path, command: Sequence[str], ready_message: str = "the peer is ready"
) -> Iterator[None]:
    path = home / "peer.log"
    with path.open("wb") as log:
        peer = subprocess.Popen(
            command, cwd=peers.BENCH, env=peer_env(system), stdout=log, stderr=log
        )
    try:
        is_ready = partial(_has_printed, path, ready_message)
        eventually(is_ready, f"{command} is ready", 60)
        yield
    finally:
        peer.terminate()
        peer.wait(timeout=30)


def _has_printed(log: Path, message: str) -> bool:
    return message in log.read_text(encoding="utf-8")


def peer_env(system: Real) -> dict[str, str]:
    url = system.databases.url(PEER_DATABASE)
    return {**os.environ, "PEER_DATABASE_URL": url, "PEER_AMQP_URI": system.broker.uri}


def samtal_env(running: Running) -> dict[str, str]:
    """The settings with which a service was started."""
    return {name: value for name, value in running.env.items() if name.startswith("SAMTAL_")}


def rows(results: dict[str, Any]) -> Iterator[Row]:
    yield from table.rates("100,000 waiting into the counters", results, REQUIRED)
