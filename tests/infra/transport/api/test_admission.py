"""Tests which requests run, wait or are refused. A request that would wait times out at once."""

from collections.abc import Iterator
from contextlib import ExitStack
from types import SimpleNamespace

import pytest

from infra.database.fair_semaphore import AtCapacity
from infra.transport.api import admission
from infra.transport.api.admission import (
    MAX_BODY_MEMORY,
    MAX_QUEUE,
    MAX_RUNNING,
    MIN_QUEUE,
    QUEUE_SECONDS,
    Admission,
    Slots,
)
from infra.transport.api.declaration import SMALL_BODY, Route

FLOODED = Route("POST", "/members", scope="any")
REFUSED = "the queue is full"
QUEUED = "too much work at once"


@pytest.fixture
def running() -> Iterator[ExitStack]:
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def gate(monkeypatch: pytest.MonkeyPatch) -> Admission:
    monkeypatch.setattr(admission, "WAIT_SECONDS", 0)
    return Admission()


def fill(gate: Admission, running: ExitStack, route: Route = FLOODED) -> None:
    for _ in range(MAX_RUNNING):
        running.enter_context(gate.admit(route, 0))


def attempt(gate: Admission, route: Route = FLOODED, *, is_call: bool = False) -> str:
    try:
        with gate.admit(route, 0, is_call=is_call):
            return "ran"
    except AtCapacity as error:
        return str(error)


@pytest.mark.parametrize(("waiting", "outcome"), [(MAX_QUEUE - 1, QUEUED), (MAX_QUEUE, REFUSED)])
def test_request_is_refused_without_waiting_if_its_queue_is_full(
    gate: Admission, running: ExitStack, monkeypatch: pytest.MonkeyPatch, waiting: int, outcome: str
) -> None:
    fill(gate, running)
    monkeypatch.setattr(Slots, "waiting", waiting)
    assert attempt(gate) == outcome


@pytest.mark.parametrize(("method", "url"), [("GET", "/members"), ("POST", "/sign-in/code")])
def test_flooded_route_shuts_out_no_other(
    gate: Admission, running: ExitStack, monkeypatch: pytest.MonkeyPatch, method: str, url: str
) -> None:
    fill(gate, running)
    monkeypatch.setattr(Slots, "waiting", admission.MAX_QUEUED)
    assert attempt(gate, Route(method, url, scope=None)) == "ran"


def test_all_queues_together_are_bounded(
    gate: Admission, running: ExitStack, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill(gate, running)
    fill(gate, running, Route("POST", "/joining", scope=None))
    monkeypatch.setattr(Slots, "waiting", 1)
    monkeypatch.setattr(admission, "MAX_QUEUED", 2)
    assert attempt(gate) == REFUSED


def test_call_over_rpc_joins_a_full_queue(
    gate: Admission, running: ExitStack, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill(gate, running)
    monkeypatch.setattr(Slots, "waiting", MAX_QUEUE)
    assert attempt(gate, is_call=True) == QUEUED


def test_route_that_is_always_admitted_needs_no_slot(gate: Admission, running: ExitStack) -> None:
    route = Route("GET", "/health/live", scope=None, is_always_admitted=True)
    fill(gate, running, route)
    assert attempt(gate, route) == "ran"


def test_paused_request_lends_its_slot(gate: Admission, running: ExitStack) -> None:
    with gate.admit(FLOODED, 0) as pause, pause():
        fill(gate, running)
        assert attempt(gate) == QUEUED


@pytest.mark.parametrize(
    ("seconds", "at_once", "length"),
    [(0.001, 1, MAX_QUEUE), (QUEUE_SECONDS / 19.5, 1, 20), (QUEUE_SECONDS / 4.9, 8, 40), (9, 1, 8)],
)
def test_queue_holds_what_its_route_serves_in_time(
    monkeypatch: pytest.MonkeyPatch, seconds: float, at_once: int, length: int
) -> None:
    clock = SimpleNamespace(now=0.0)
    monkeypatch.setattr(admission, "time", SimpleNamespace(monotonic=lambda: clock.now))
    slots = Slots(MAX_RUNNING)
    with ExitStack() as others:
        for _ in range(at_once - 1):
            others.enter_context(slots.acquire())
        for _ in range(50):
            with slots.acquire():
                clock.now += seconds

        def has_room(waiting: int) -> bool:
            monkeypatch.setattr(Slots, "waiting", waiting)
            return slots.has_room

        assert sum(map(has_room, range(MAX_QUEUE + MIN_QUEUE))) == length


def test_only_large_bodies_are_refused_when_memory_is_used_up(
    gate: Admission, running: ExitStack
) -> None:
    running.enter_context(gate.reserve_memory(MAX_BODY_MEMORY))
    running.enter_context(gate.reserve_memory(SMALL_BODY))
    with pytest.raises(AtCapacity):
        running.enter_context(gate.reserve_memory(SMALL_BODY + 1))
