"""Tests when a job's fault is reported, and that it is cleared only by a successful run."""

import time
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path

import pytest
import time_machine
from nameko.containers import ServiceContainer
from sqlalchemy.exc import OperationalError
from structlog.testing import capture_logs

from infra.database import Database, job_records
from infra.localisation import clock
from infra.observability import outage_tracker, outages
from infra.service import timers
from infra.service.job_monitor import JobFault, JobMonitor


class Replica:
    """A process with one daily job, whose timers the test drives."""

    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        self.work: Callable[[], object] = lambda: None
        self._monkeypatch = monkeypatch
        replica = self

        class Sweeper:
            name = "campaign"
            monitor = JobMonitor()

            @timers.timer(interval=24 * 3600)
            def sweep(self) -> bool:
                replica.work()
                return False

        container = ServiceContainer(Sweeper, {})
        self._container = container
        container.extensions.all.setup()
        [self.job] = container.entrypoints
        [self.monitor] = container.dependencies
        self.job.resources.database = database

    def state(self) -> str:
        """Let half a minute pass, and return the job's state."""
        self.monitor.sync()
        later = clock.now() + timedelta(seconds=30)
        self._monkeypatch.setattr(clock, "now", lambda: later)
        return str(self.monitor.report().jobs[0].state)

    def run(self) -> str:
        self.job.handle_timer_tick()
        return self.state()


@pytest.fixture(autouse=True)
def _isolated(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    monkeypatch.setattr(job_records, "RETRY_SECONDS", 0)
    monkeypatch.setattr(outages, "database", outages.database.__wrapped__)
    monkeypatch.setattr(outage_tracker, "_down", set())


def time_out() -> None:
    raise OperationalError("SELECT 1", {}, OSError("statement timeout"))


def fail_on_record() -> None:
    for name in job_records.skip_failed_records(["Åsa"], "name"):
        raise KeyError(name)


@pytest.mark.parametrize(("work", "state"), [(time_out, "failing"), (fail_on_record, "skipping")])
def test_repeated_fault_outlives_a_restart_until_the_job_succeeds(
    database: Database, monkeypatch: pytest.MonkeyPatch, work: Callable[[], None], state: str
) -> None:
    first = Replica(database, monkeypatch)
    written_at = database.written_at
    first.work = work
    assert first.run() == "retrying"
    assert first.state() == "retrying"
    assert first.run() == state
    assert "Åsa" not in str(first.monitor.report())

    second = Replica(database, monkeypatch)
    assert second.state() == state
    assert second.job.due_at == 0
    first.monitor.sync()
    assert second.run() == state, "the first replica still has the fault"
    assert second.run() == "well"
    assert database.written_at == written_at


def test_every_replica_reports_the_id_of_the_logged_errors(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = Replica(database, monkeypatch)
    first.work = fail_on_record
    with capture_logs() as lines:
        first.run()
        first.run()
    [job] = Replica(database, monkeypatch).monitor.report().jobs
    assert job.request_id is not None
    assert [line["correlation_id"] for line in lines] == [job.request_id] * 2


def test_hanging_job_is_reported_by_every_replica(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(timers, "MAX_CALL_SECONDS", 0)
    first = Replica(database, monkeypatch)
    second = Replica(database, monkeypatch)
    states: list[str] = []
    first.work = lambda: states.extend([first.state(), first.state(), second.state()])
    first.run()
    assert first.state() == "well"
    assert states == ["stalled"] * 3


def test_job_waits_during_a_leap_and_runs_soon_after_it(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    replica = Replica(database, monkeypatch)
    runs: list[str] = []
    replica.work = lambda: runs.append("run")
    with time_machine.travel(clock.now() + timedelta(days=1000)):
        replica.job.handle_timer_tick()
        assert replica.monitor.report().clock_leap.jobs == ["sweep"]
    assert runs == []
    assert replica.job.due_at <= time.monotonic() + timers.RETRY_SECONDS
    replica.job.handle_timer_tick()
    assert runs == ["run"]
    assert replica.monitor.report().clock_leap is None


def test_fault_stored_under_a_wrong_clock_is_forgotten(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    later = clock.now() + timedelta(days=1000)
    times = {"since": later, "failed_at": later + timedelta(minutes=1), "renewed_at": later}
    with database.transaction() as session:
        session.add(JobFault(job="sweep", state="failing", error="KeyError", **times))
    assert Replica(database, monkeypatch).state() == "well"
