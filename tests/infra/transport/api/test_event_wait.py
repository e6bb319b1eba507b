"""Tests what a request or a batch does about a refusal that a late event can explain."""

from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass, field
from typing import Any
from unittest.mock import Mock
from uuid import UUID, uuid4

import pytest
from structlog.testing import capture_logs

from infra.core.errors import Invalid, Unavailable, invalid, unknown_member
from infra.database.fair_semaphore import AtCapacity
from infra.database.idempotent_create import CreateResult
from infra.transport.api import admission
from infra.transport.api.admission import HEAVY_BODY, MAX_HEAVY, MAX_PAUSED, Admission, Pause
from infra.transport.api.declaration import MAX_BODY, Route
from infra.transport.api.event_wait import EventWait, with_event_wait
from infra.transport.http.batch import PART_ITEMS, LoadedItems, store_items
from infra.validation.batch_results import BatchResponse

KNOWN = 1
"""A member who is known at once."""
LATE = 2
"""A member whose event arrives during the wait."""
WRONG = 3
"""A member who does not exist."""


@dataclass(frozen=True, kw_only=True)
class Item:
    id: UUID = field(default_factory=uuid4)
    member: int


class Service:
    """A service during one request. `is_current` is what its wait for membership finds."""

    def __init__(self, *, is_current: bool, pause: Pause | None = None) -> None:
        self.known = {KNOWN}
        self.stored = list[int]()
        self.wait = Mock(return_value=is_current)
        progress: dict[str, Any] = {"membership": Mock(wait=self.wait)}
        self.event_wait = EventWait(progress.get, pause, lambda: self.known.add(LATE))

    def check(self, item: Item) -> None:
        if item.member not in self.known:
            raise unknown_member("member")

    @with_event_wait
    def run(self, work: Callable[[], None]) -> None:
        work()

    def store_one(self, member: int) -> None:
        self.run(lambda: self.check(Item(member=member)))

    def store_all(self, items: list[dict[str, Any]]) -> BatchResponse:
        def store(part: LoadedItems[Item]) -> list[CreateResult[Item]]:
            part.check(self.check)
            self.stored += [item.member for item in part.valid_items]
            return [CreateResult(item.id, item, created=True) for item in part.valid_items]

        return store_items(Item, items, store, self.event_wait)


@pytest.mark.parametrize("is_current", [True, False])
def test_request_succeeds_if_its_event_arrives_during_the_wait(is_current: bool) -> None:
    service = Service(is_current=is_current)
    service.store_one(LATE)
    assert service.wait.call_count == 1


@pytest.mark.parametrize("is_current", [True, False])
def test_read_that_waits_goes_on_with_the_events_that_have_arrived(is_current: bool) -> None:
    service = Service(is_current=is_current)
    service.event_wait.wait_for("membership")
    assert service.wait.call_count == 1
    assert LATE in service.known


def test_required_events_refuse_a_request_only_while_their_source_is_up() -> None:
    def require(*, is_current: bool, is_up: bool) -> None:
        progress = Mock(wait=Mock(return_value=is_current), has_read_feed=Mock(return_value=is_up))
        EventWait(lambda _: progress, None, Mock()).require_current("membership")

    require(is_current=True, is_up=True)
    require(is_current=False, is_up=False)
    with pytest.raises(Unavailable):
        require(is_current=False, is_up=True)


def test_request_that_needs_certainty_is_refused_while_the_source_is_down() -> None:
    progress = Mock(wait=Mock(return_value=False), has_read_feed=Mock(return_value=False))
    with pytest.raises(Unavailable):
        EventWait(lambda _: progress, None, Mock()).require_current("membership", even_if_down=True)


def test_unknown_id_is_refused_only_if_the_service_is_not_behind() -> None:
    with pytest.raises(Invalid) as refusal:
        Service(is_current=True).store_one(WRONG)
    assert refusal.value.code == "unknown_member"
    with pytest.raises(Unavailable):
        Service(is_current=False).store_one(WRONG)


def test_other_requests_neither_wait_nor_run_twice() -> None:
    service = Service(is_current=False)
    work = Mock(side_effect=invalid("day", "Too late."))
    service.store_one(KNOWN)
    with pytest.raises(Invalid):
        service.run(work)
    assert work.call_count == 1
    assert service.wait.call_count == 0


def test_batch_waits_once_and_stores_each_item_once() -> None:
    service = Service(is_current=True)
    members = [LATE, WRONG, *[KNOWN] * PART_ITEMS, WRONG, LATE]

    response = service.store_all([{"member": member} for member in members])

    assert [result.status == "rejected" for result in response.results] == [
        m == WRONG for m in members
    ]
    assert response.results[1].type == "unknown_member"
    assert sorted(service.stored) == [KNOWN] * PART_ITEMS + [LATE] * 2
    assert service.wait.call_count == 1


def test_batch_is_unavailable_while_the_service_is_behind() -> None:
    with pytest.raises(Unavailable):
        Service(is_current=False).store_all(
            [{"id": str(uuid4()), "member": KNOWN}, {"member": WRONG}]
        )


def test_unavailable_batch_logs_no_rejected_items() -> None:
    with capture_logs() as lines, pytest.raises(Unavailable):
        Service(is_current=False).store_all([{"member": WRONG}, {}])
    assert lines == []


def test_batch_that_a_retry_would_duplicate_rejects_only_the_late_items() -> None:
    response = Service(is_current=False).store_all([{"member": KNOWN}, {"member": WRONG}])

    assert [result.status for result in response.results] == ["created", "rejected"]
    assert response.results[1].type == "unavailable"


def test_heavy_request_releases_its_slot_only_while_it_waits(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(admission, "WAIT_SECONDS", 0)
    gate = Admission()
    route = Route("POST", "/batch", scope="any", max_body=MAX_BODY)

    def run_another(*_: object) -> bool:
        with gate.admit(route, HEAVY_BODY + 1):
            return True

    with ExitStack() as running:
        pauses = [
            running.enter_context(gate.admit(route, HEAVY_BODY + 1)) for _ in range(MAX_HEAVY)
        ]
        service = Service(is_current=True, pause=pauses[0])
        service.wait.side_effect = run_another

        service.store_one(LATE)

        assert service.wait.call_count == 1
        with pytest.raises(AtCapacity):
            run_another()


def test_batch_that_has_begun_finishes_although_its_slot_was_taken(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(admission, "WAIT_SECONDS", 0)
    gate = Admission()
    route = Route("POST", "/batch", scope="any", max_body=MAX_BODY)

    with ExitStack() as running:

        def take_all_slots(*_: object) -> bool:
            for _slot in range(MAX_HEAVY):
                running.enter_context(gate.admit(route, HEAVY_BODY + 1))
            return True

        pause = running.enter_context(gate.admit(route, HEAVY_BODY + 1))
        service = Service(is_current=True, pause=pause)
        service.wait.side_effect = take_all_slots

        service.store_one(LATE)

        assert service.wait.call_count == 1


def test_waiting_requests_cannot_keep_unlimited_parsed_bodies_in_memory(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(admission, "WAIT_SECONDS", 0)
    gate = Admission()
    route = Route("POST", "/batch", scope="any", max_body=MAX_BODY)

    with ExitStack() as waiting:
        for _ in range(MAX_PAUSED + MAX_HEAVY):
            pause = waiting.enter_context(gate.admit(route, HEAVY_BODY + 1))
            waiting.enter_context(pause())

        with pytest.raises(AtCapacity), gate.admit(route, HEAVY_BODY + 1):
            pass
