"""Tests that a job runs batch after batch, and survives errors."""

import time
from itertools import count
from pathlib import Path
from typing import Any

import eventlet
import pytest
from eventlet.event import Event
from nameko.containers import ServiceContainer
from sqlalchemy.exc import OperationalError
from structlog.testing import capture_logs

from infra import config
from infra.database import engine
from infra.service import timer
from infra.transport.workers import Resources
from tests.support.databases import new_database

OUTAGE = OperationalError("SELECT 1", {}, ConnectionError("gone"))


@pytest.fixture(autouse=True)
def _own_home(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    for service in ("training", "mail"):
        new_database(config.load().database(service), service).close()


def run_job(outcomes: list[Any], interval_seconds: Any) -> list[str]:
    """Run a job until it has returned or raised each outcome, and return the logged events."""

    class Sweeper:
        name = "training"

        @timer(interval=interval_seconds, eager=True)
        def sweep(self) -> bool:
            outcome = outcomes.pop(0) if outcomes else False
            if isinstance(outcome, Exception):
                raise outcome
            return bool(outcome)

    container = ServiceContainer(Sweeper, {})
    with capture_logs() as lines, eventlet.Timeout(60):
        container.start()
        while outcomes:
            eventlet.sleep(0.001)
        container.stop()
    return [line["event"] for line in lines]


def test_job_continues_at_once_while_it_returns_true() -> None:
    assert run_job([True, True, False], interval_seconds=3600) == []


def test_job_keeps_its_interval_when_clock_goes_back(monkeypatch: pytest.MonkeyPatch) -> None:
    hours_back = count(time.time(), -3600)
    monkeypatch.setattr(time, "time", lambda: next(hours_back))
    assert run_job([False, False, False], interval_seconds=0.01) == []


@pytest.mark.parametrize(
    ("error", "events"),
    [(OUTAGE, ["outage_started", "outage_ended"]), (KeyError(), ["job_failed"])],
)
def test_failed_job_is_logged_and_runs_again(error: Exception, events: list[str]) -> None:
    assert run_job([error, False], interval_seconds=0.01) == events


def test_job_runs_concurrent_calls() -> None:
    started = eventlet.Queue()
    finish = Event()

    class Sender:
        name = "mail"

        @timer(interval=3600, eager=True, concurrency=3)
        def send(self) -> bool:
            started.put(None)
            finish.wait()
            return False

    container = ServiceContainer(Sender, {})
    with eventlet.Timeout(60):
        container.start()
        for _ in range(3):
            started.get()
        finish.send()
        container.stop()
    assert started.empty()


def test_job_rests_until_its_service_writes(monkeypatch: pytest.MonkeyPatch) -> None:
    runs = eventlet.Queue()
    skipped = eventlet.Queue()
    should_poll = engine.Database.should_poll

    def note_skips(database: engine.Database, polled_at: float) -> bool:
        if not (is_due := should_poll(database, polled_at)):
            skipped.put(None)
        return is_due

    class Sender:
        name = "mail"

        @timer(interval=0.01, eager=True)  # type: ignore[arg-type]
        def send(self) -> bool:
            runs.put(None)
            return False

    monkeypatch.setattr(engine.Database, "should_poll", note_skips)
    monkeypatch.setattr(engine, "RESTING_POLL_SECONDS", 3600)
    container = ServiceContainer(Sender, {})
    database = container.shared_extensions[Resources].database
    database.written_at -= engine.ACTIVE_SECONDS
    with eventlet.Timeout(60):
        container.start()
        runs.get()
        with database.transaction() as session:
            session.info[engine.UNCHANGED] = True
        for _ in range(3):
            skipped.get()
        assert runs.empty()
        with database.transaction():
            pass
        runs.get()
        container.stop()
