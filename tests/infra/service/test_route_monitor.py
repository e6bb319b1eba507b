"""Tests when a route's failures are reported, across replicas and restarts."""

from collections.abc import Callable
from datetime import timedelta
from pathlib import Path

import pytest
from nameko.containers import ServiceContainer
from structlog.testing import capture_logs

from infra.database import Database
from infra.localisation import clock
from infra.observability.route_outcomes import RouteOutcomes
from infra.security.context import Context, use_context
from infra.service.route_monitor import FailingRoute, RefusedConnection, RouteMonitor

JOIN = "POST /members"

Wait = Callable[[float], None]


class Replica:
    """A process whose requests the test reports, and which stores each outcome at once."""

    def __init__(self, database: Database) -> None:
        class Register:
            name = "membership"
            monitor = RouteMonitor()

        self._container = ServiceContainer(Register, {})
        self._container.extensions.all.setup()
        [self.monitor] = self._container.dependencies
        self.monitor.resources.database = database
        self.monitor.outcomes = RouteOutcomes()

    def fail(self, request_id: str = "0a1b") -> None:
        with use_context(Context(request_id)):
            self.monitor.outcomes.failed(JOIN, KeyError("Åsa"))
        self.monitor.sync()

    def succeed(self, operation: str = JOIN) -> None:
        self.monitor.outcomes.succeeded(operation)
        self.monitor.sync()

    def write(self, *, refused: int = 0) -> None:
        """Refuse so many writes of the website, or accept one."""
        with use_context(Context("4e5f", caller="website")):
            for _ in range(refused):
                self.monitor.outcomes.refused_write("invalid")
            if not refused:
                self.monitor.outcomes.accepted_write()
        self.monitor.sync()

    def refused(self) -> list[RefusedConnection]:
        return self.monitor.report().connections

    def failing(self) -> list[FailingRoute]:
        return list(self.monitor.report().routes)


@pytest.fixture(autouse=True)
def _own_home(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))


@pytest.fixture
def wait(monkeypatch: pytest.MonkeyPatch) -> Wait:
    """A function that moves the clock forward by some minutes."""
    now = clock.now

    def move_clock(minutes: float) -> None:
        offset = clock.now() - now() + timedelta(minutes=minutes)
        monkeypatch.setattr(clock, "now", lambda: now() + offset)

    return move_clock


def test_stray_errors_are_not_reported(database: Database, wait: Wait) -> None:
    replica = Replica(database)
    for _ in range(4):
        replica.fail()
        assert replica.failing() == []
        replica.succeed()
        wait(4)


@pytest.mark.parametrize("minutes_apart", [0, 1, 7 * 24 * 60])
def test_two_failures_in_a_row_are_reported_until_the_route_succeeds(
    database: Database, wait: Wait, minutes_apart: int
) -> None:
    written_at = database.written_at
    Replica(database).fail("0a1b")
    wait(minutes_apart)
    second = Replica(database)
    second.fail("2c3d")
    second.succeed("GET /members")

    [route] = second.failing()
    assert route.operation == JOIN
    assert route.request_id == "2c3d"
    assert route.error == "KeyError"
    assert route.is_recent

    Replica(database).succeed()
    assert second.failing() == []
    assert database.written_at == written_at


def test_fault_outlives_a_restart_but_is_no_longer_recent(database: Database) -> None:
    replica = Replica(database)
    replica.fail()
    replica.fail()
    [route] = Replica(database).failing()
    assert not route.is_recent


def test_route_that_nobody_calls_is_forgotten(database: Database, wait: Wait) -> None:
    replica = Replica(database)
    replica.fail()
    replica.fail()
    wait(8 * 24 * 60)
    assert replica.failing() == []
    replica.fail()
    assert replica.failing() == []


def test_working_replica_does_not_hide_a_broken_one(database: Database, wait: Wait) -> None:
    broken = Replica(database)
    working = Replica(database)
    for _ in range(3):
        broken.fail()
        wait(1)
        working.succeed()
        wait(1)
    assert len(working.failing()) == 1
    wait(1)
    assert working.failing() == []


def test_brief_burst_is_not_reported(database: Database) -> None:
    replica = Replica(database)
    for _ in range(5):
        replica.fail()
        replica.succeed()
    assert replica.failing() == []


@pytest.mark.parametrize("minutes_apart", [1, 24 * 60])
def test_connection_is_reported_while_all_its_writes_are_refused(database, wait, minutes_apart):
    replica = Replica(database)
    replica.write(refused=9)
    wait(minutes_apart)
    Replica(database).write(refused=1)
    assert replica.refused() == [RefusedConnection("website", 10, "invalid", "4e5f")]
    assert replica.failing() == []
    replica.write()
    assert replica.refused() == []


def test_ordinary_refusals_are_not_reported(database, wait):
    replica = Replica(database)
    for _ in range(3):
        replica.write(refused=5)
        wait(1)
        replica.write(refused=4)
        assert replica.refused() == []
        replica.write()
    replica.write(refused=100)
    assert replica.refused() == []


def test_untraced_failure_gets_an_id_to_follow() -> None:
    outcomes = RouteOutcomes()
    with capture_logs() as lines:
        outcomes.failed("POST /panel/answers", KeyError())
    assert lines[0]["correlation_ids"] == [outcomes.failures["POST /panel/answers"].request_id]
