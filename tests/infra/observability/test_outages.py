"""Tests that an outage is logged at its start, once a minute, and at its end."""

from collections.abc import Iterator
from typing import Any
from unittest.mock import Mock

import pytest
from sqlalchemy.exc import IntegrityError, OperationalError
from structlog.testing import capture_logs

from infra.observability import outages
from infra.observability.outages import Dependency

REFUSED = ConnectionError("Connection refused")
Lines = list[Any]


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> Mock:
    monotonic = Mock(return_value=1000.0)
    monkeypatch.setattr(outages, "time", Mock(monotonic=monotonic))
    monkeypatch.setattr(outages, "_down", set())
    return monotonic


@pytest.fixture
def lines() -> Iterator[Lines]:
    with capture_logs() as captured:
        yield captured


@pytest.fixture
def broker() -> Dependency:
    return Dependency("campaign", "broker", "Start it.")


def summary(lines: Lines) -> list[tuple[str, float | None]]:
    return [(line["event"].removeprefix("outage_"), line.get("seconds")) for line in lines]


def test_outage_is_repeated_every_minute_until_it_ends(
    broker: Dependency, clock: Mock, lines: Lines
) -> None:
    for _ in range(150):
        broker.failed(REFUSED, "relay")
        outages.log_reminders()
        clock.return_value += 1
    broker.succeeded("relay")
    clock.return_value += 100
    outages.log_reminders()
    expected = [("started", None), ("continued", 60), ("continued", 120), ("ended", 150)]
    assert summary(lines) == expected
    assert {(line["service"], line["down"]) for line in lines} == {("campaign", "broker")}
    assert {line["remedy"] for line in lines[:3]} == {"Start it."}


def test_second_outage_right_after_the_first_is_logged(broker: Dependency, lines: Lines) -> None:
    for _ in range(2):
        broker.failed(REFUSED, "relay")
        broker.succeeded("relay")
    assert summary(lines) == [("started", None), ("ended", 0)] * 2


def test_outage_lasts_until_every_reporter_succeeds(broker: Dependency, lines: Lines) -> None:
    broker.failed(REFUSED, "consumer")
    broker.failed(REFUSED, "rpc")
    broker.succeeded("relay")
    broker.succeeded("rpc")
    assert summary(lines) == [("started", None)]
    broker.succeeded("consumer")
    assert summary(lines)[1:] == [("ended", 0)]


def test_alternating_failures_and_successes_are_one_outage(
    broker: Dependency, clock: Mock, lines: Lines
) -> None:
    for _ in range(10):
        broker.failed(REFUSED)
        clock.return_value += 1
        broker.succeeded()
    clock.return_value += outages.SETTLE_SECONDS
    broker.succeeded()
    assert summary(lines) == [("started", None), ("ended", 10)]


@pytest.mark.parametrize(
    ("error", "logged"),
    [
        (OperationalError("SELECT 1", {}, Exception("deadlock\nDETAIL: Åsa")), "deadlock"),
        (IntegrityError("INSERT", {}, KeyError("Key (name)=(Åsa)")), "KeyError"),
        (ValueError("Åsa"), "ValueError"),
    ],
)
def test_outage_line_quotes_no_data(
    broker: Dependency, lines: Lines, error: Exception, logged: str
) -> None:
    broker.failed(error)
    assert lines[0]["error"] == logged
