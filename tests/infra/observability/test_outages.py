"""Tests that an outage is logged at its start, once a minute, and at its end."""

from collections.abc import Callable, Iterator
from typing import Any
from unittest.mock import Mock

import pytest
from psycopg2.errors import DeadlockDetected, LockNotAvailable, ReadOnlySqlTransaction
from sqlalchemy.exc import IntegrityError, OperationalError
from structlog.testing import capture_logs

from infra.observability import outage_tracker, outages
from infra.observability.outage_tracker import Dependency

REFUSED = ConnectionError("Connection refused")
LOCKED = OperationalError("INSERT", {}, LockNotAvailable("lock timeout"))
Lines = list[Any]


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> Mock:
    monotonic = Mock(return_value=1000.0)
    monkeypatch.setattr(outages, "time", Mock(monotonic=monotonic))
    monkeypatch.setattr(outage_tracker, "time", Mock(monotonic=monotonic))
    monkeypatch.setattr(outage_tracker, "_down", set())
    monkeypatch.setattr(outage_tracker, "_startup", outage_tracker.Startup())
    return monotonic


@pytest.fixture
def lines() -> Iterator[Lines]:
    with capture_logs() as captured:
        yield captured


@pytest.fixture
def dependency() -> Dependency:
    return Dependency("campaign", "broker", "Start it.")


def summary(lines: Lines) -> list[tuple[str, float | None]]:
    return [(line["event"].removeprefix("outage_"), line.get("seconds")) for line in lines]


def test_outage_is_repeated_every_minute_until_it_ends(
    dependency: Dependency, clock: Mock, lines: Lines
) -> None:
    for _ in range(150):
        dependency.failed(REFUSED, "relay")
        outages.log_reminders()
        clock.return_value += 1
    dependency.succeeded("relay")
    clock.return_value += 100
    outages.log_reminders()
    expected = [("started", None), ("continued", 60), ("continued", 120), ("ended", 150)]
    assert summary(lines) == expected
    assert {(line["service"], line["down"]) for line in lines} == {("campaign", "broker")}
    assert {line["remedy"] for line in lines[:3]} == {"Start it."}


def test_second_outage_right_after_the_first_is_logged(
    dependency: Dependency, lines: Lines
) -> None:
    for _ in range(2):
        dependency.failed(REFUSED, "relay")
        dependency.succeeded("relay")
    assert summary(lines) == [("started", None), ("ended", 0)] * 2


def test_outage_lasts_until_every_reporter_succeeds(dependency: Dependency, lines: Lines) -> None:
    dependency.failed(REFUSED, "consumer")
    dependency.failed(REFUSED, "rpc")
    dependency.succeeded("relay")
    dependency.succeeded("rpc")
    assert summary(lines) == [("started", None)]
    dependency.succeeded("consumer")
    assert summary(lines)[1:] == [("ended", 0)]


def test_alternating_failures_and_successes_are_one_outage(
    dependency: Dependency, clock: Mock, lines: Lines
) -> None:
    for _ in range(10):
        dependency.failed(REFUSED)
        clock.return_value += 1
        dependency.succeeded()
    clock.return_value += outage_tracker.SETTLE_SECONDS
    dependency.succeeded()
    assert summary(lines) == [("started", None), ("ended", 10)]


@pytest.mark.parametrize(
    ("error", "logged"),
    [
        (OperationalError("SELECT 1", {}, Exception("timeout\nDETAIL: Åsa")), "timeout"),
        (IntegrityError("INSERT", {}, KeyError("Key (name)=(Åsa)")), "KeyError"),
        (ValueError("Åsa"), "ValueError"),
    ],
)
def test_outage_line_quotes_no_data(
    dependency: Dependency, lines: Lines, error: Exception, logged: str
) -> None:
    dependency.failed(error)
    assert lines[0]["error"] == logged


def test_deadlock_is_logged_but_is_no_outage(dependency: Dependency, lines: Lines) -> None:
    dependency.failed(OperationalError("SELECT 1", {}, DeadlockDetected("DETAIL: Åsa")))
    assert not dependency.is_down
    assert summary(lines) == [("transaction_deadlocked", None)]
    assert "Åsa" not in str(lines)


@pytest.mark.parametrize("cause", [outages.database, outages.broker])
def test_failed_call_is_no_outage_while_its_cause_lasts(
    cause: Callable[[str], Dependency], lines: Lines
) -> None:
    cause("mail").failed(REFUSED, "relay")
    outages.calls("mail", "membership").failed(REFUSED)
    cause("mail").succeeded("relay")
    assert "membership" not in [line["down"] for line in lines]
    outages.calls("mail", "membership").failed(REFUSED)
    assert lines[-1]["down"] == "membership"


def test_remedy_in_compose_has_the_command(monkeypatch: pytest.MonkeyPatch, lines: Lines) -> None:
    monkeypatch.setenv("SAMTAL_INSTALLATION", "compose")
    outages.database("mail").failed(REFUSED)
    assert "`scripts/compose up --detach postgres`" in lines[0]["remedy"]


@pytest.mark.parametrize(("error", "remedy"), [(REFUSED, "Start"), (TimeoutError(), "Run")])
def test_only_a_stopped_server_is_to_be_started(
    error: Exception, remedy: str, lines: Lines
) -> None:
    outages.feed("mail", "campaign").failed(error)
    outages.calls("mail", "campaign").failed(error)
    outages.mail_server().failed(error)
    outages.broker("mail").failed(error)
    outages.database("mail").failed(error)
    assert [line["remedy"].split()[0] for line in lines] == [remedy] * 5


def test_refusal_under_eventlet_says_to_start_the_service(lines: Lines) -> None:
    error = OSError(
        "NewConnectionError: Failed to establish a connection: [Errno 111] ECONNREFUSED"
    )
    outages.feed("mail", "campaign").failed(error)
    assert lines[0]["remedy"].startswith("Start campaign")


def test_service_lists_its_own_outages_while_work_fails(clock: Mock) -> None:
    full = OperationalError("INSERT", {}, Exception("No space left on device"))
    outages.database("campaign").failed(full, "request")
    outages.calls("access", "mail").failed(REFUSED)
    clock.return_value += outage_tracker.EXPIRY_SECONDS - 1
    outages.database("campaign").failed(full, "request")
    assert [listed_outage.down for listed_outage in outages.list_current("access")] == ["mail"]
    clock.return_value += 1
    assert outages.list_current("access") == []
    [outage] = outages.list_current("campaign")
    assert outage.down == "database"
    assert outage.error == "No space left on device"
    assert outage.seconds == outage_tracker.EXPIRY_SECONDS


def test_outage_is_lasting_once_its_failures_span_some_time(clock: Mock) -> None:
    outages.database("mail").failed(LOCKED, "request")
    clock.return_value += outage_tracker.LASTING_SECONDS
    assert [outage.is_lasting for outage in outages.list_current("mail")] == [False]
    outages.database("mail").failed(LOCKED, "request")
    assert [outage.is_lasting for outage in outages.list_current("mail")] == [True]


def test_each_new_cause_is_named_once(lines: Lines) -> None:
    read_only = OperationalError("INSERT", {}, ReadOnlySqlTransaction())
    for error in [LOCKED, TimeoutError(), read_only] * 2:
        outages.database("mail").failed(error)
    first, second = lines
    assert "holds a lock" in first["remedy"]
    assert "read-only" in second["remedy"]


def test_lock_lasts_until_the_blocked_work_succeeds(clock: Mock, lines: Lines) -> None:
    database = outages.database("mail")
    for _ in range(10):
        database.failed(LOCKED, "route")
        clock.return_value += 12
        database.succeeded("relay")
    database.succeeded_if_awaited("route")
    assert summary(lines) == [("started", None), ("ended", 120)]


@pytest.mark.parametrize(
    ("error", "seconds", "end"),
    [
        (LOCKED, outage_tracker.EXPIRY_SECONDS, "expired"),
        (REFUSED, outage_tracker.SETTLE_SECONDS, "ended"),
    ],
)
def test_request_that_is_not_repeated_leaves_no_outage_open(
    error: Exception, seconds: float, end: str, clock: Mock, lines: Lines
) -> None:
    database = outages.database("mail")
    database.failed(error, "route")
    clock.return_value += seconds
    database.succeeded_if_awaited("route without a query")
    assert database.is_down
    database.succeeded("relay")
    assert summary(lines) == [("started", None), (end, seconds)]


def test_reminders_name_only_the_cause(clock: Mock, lines: Lines) -> None:
    outages.feed("metrics", "campaign").failed(TimeoutError())
    outages.database("metrics").failed(REFUSED, "relay")
    clock.return_value += outage_tracker.REMINDER_INTERVAL_SECONDS
    outages.log_reminders()
    assert [line["down"] for line in lines if line["event"] == "outage_continued"] == ["database"]


def test_advice_to_start_a_dependency_waits_until_it_has_had_time_to_start(
    dependency: Dependency, clock: Mock, lines: Lines
) -> None:
    outage_tracker.note_startup()
    dependency.failed(REFUSED, "relay")
    clock.return_value += outage_tracker.STARTING_SECONDS
    dependency.failed(REFUSED, "relay")
    assert [line["log_level"] for line in lines] == ["info", "warning"]
    assert [line["remedy"] for line in lines] == [outage_tracker.STARTING_REMEDY, "Start it."]


def test_container_that_has_no_address_yet_may_still_be_starting(
    dependency: Dependency, lines: Lines
) -> None:
    outage_tracker.note_startup()
    dependency.failed(OSError(113, "EHOSTUNREACH"), "relay")
    assert [line["remedy"] for line in lines] == [outage_tracker.STARTING_REMEDY]
