"""Tests when refusals count as an overload, and that a full pool is not taken for an outage."""

from collections.abc import Iterator
from types import SimpleNamespace

import pytest
from prometheus_client import REGISTRY
from sqlalchemy.exc import OperationalError
from structlog.testing import capture_logs

from infra.database.fair_semaphore import AtCapacity
from infra.observability import outage_tracker, outages, overload
from infra.observability.overload import LASTING_SECONDS, QUIET_SECONDS, Overload
from infra.security import context
from infra.transport.api.results import AT_CAPACITY, DATABASE_DOWN, as_problem

SERVICE = "flooded"
OPERATION = "POST /members"


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> Iterator[SimpleNamespace]:
    clock = SimpleNamespace(now=0)
    monkeypatch.setattr(overload, "time", SimpleNamespace(monotonic=lambda: clock.now))
    monkeypatch.setattr(overload, "_refusals", {})
    monkeypatch.setattr(outage_tracker, "_down", set())
    with context.use_context(context.Context(service=SERVICE)):
        yield clock


def refuse(clock: SimpleNamespace, times: int, interval_seconds: int = 1) -> None:
    for _ in range(times):
        clock.now += interval_seconds
        overload.end_if_quiet()
        as_problem(AtCapacity(), None, OPERATION)


def read_gauge() -> float | None:
    return REGISTRY.get_sample_value("samtal_overloaded", {"service": SERVICE})


@pytest.mark.parametrize(
    ("times", "interval_seconds"), [(1000, 0), (LASTING_SECONDS - 1, 1), (100, QUIET_SECONDS)]
)
def test_bursts_are_no_overload(clock: SimpleNamespace, times: int, interval_seconds: int) -> None:
    refuse(clock, times, interval_seconds)
    assert overload.describe(SERVICE) is None


def test_lasting_refusals_are_an_overload(clock: SimpleNamespace) -> None:
    overload.note_refusal(SERVICE, "GET /members")
    refuse(clock, LASTING_SECONDS)
    assert overload.describe(SERVICE) == Overload(LASTING_SECONDS, LASTING_SECONDS + 1, OPERATION)
    assert read_gauge() == 1


def test_overload_is_logged_once_and_ends_after_a_quiet_minute(clock: SimpleNamespace) -> None:
    with capture_logs() as lines:
        refuse(clock, 2 * LASTING_SECONDS)
        clock.now += QUIET_SECONDS
        overload.end_if_quiet()
    assert [line["event"] for line in lines] == ["overload_started", "overload_ended"]
    assert overload.describe(SERVICE) is None
    assert read_gauge() == 0


def test_request_that_finds_the_pool_full_is_told_so_and_starts_no_outage() -> None:
    assert as_problem(AtCapacity(), None, OPERATION).detail == AT_CAPACITY
    assert not outages.database(SERVICE).is_down


def test_job_that_finds_the_pool_full_starts_no_outage() -> None:
    outages.database(SERVICE).failed(AtCapacity(), "job")
    assert not outages.database(SERVICE).is_down


def test_queue_behind_a_failing_database_is_no_overload(clock: SimpleNamespace) -> None:
    outages.database(SERVICE).failed(OperationalError("", None, OSError("silent")), "job")
    refuse(clock, LASTING_SECONDS)
    assert overload.describe(SERVICE) is None
    assert as_problem(AtCapacity(), None, OPERATION).detail == DATABASE_DOWN
