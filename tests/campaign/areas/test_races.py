"""Tests for race conditions when areas are created, assigned and released."""

from collections import Counter
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from threading import Barrier
from typing import Any
from uuid import uuid4

import pytest

from infra.core.errors import Conflict, Invalid, Problem
from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.areas.assignments import assign_area, expire_assignments, release_area
from services.campaign.areas.models import Area
from services.campaign.areas.queries import assigned_conflict
from services.campaign.areas.schemas import AreaAssignmentRequest, ReleaseRequest
from services.campaign.areas.use_cases import begin_round, create_area
from tests.campaign.factories.activities import make_activity
from tests.campaign.factories.areas import (
    DAY,
    HOUR,
    active_assignment,
    area_request,
    assign,
    assignment_fields,
    hand_out,
    make_area,
    release,
    square,
    submit_area,
)
from tests.campaign.factories.outbox import published_events
from tests.support.concurrency import is_waiting_for_lock
from tests.support.example_counts import examples
from tests.support.process import eventually

pytestmark = pytest.mark.slow

CROWD = 200
TIMES = examples(9)


def run_concurrently(works: Sequence[Callable[[], Any]]) -> list[Any]:
    """Run the callables concurrently. Return each one's result, or the Problem it raised."""
    barrier = Barrier(len(works))

    def begin(work: Callable[[], Any]) -> Any:
        barrier.wait(timeout=90)
        try:
            return work()
        except Problem as problem:
            return problem

    with ThreadPoolExecutor(len(works)) as pool:
        return list(pool.map(begin, works))


def run_overlapping(
    database: Database, first: Callable[[Any], Any], second: Callable[[], Any]
) -> Future[Any]:
    """Run two functions so that the second one blocks on a lock held by the first.

    The first function's transaction is committed once the second function is waiting. Returns a
    Future with the second function's result.
    """
    with ThreadPoolExecutor(1) as pool:
        with database.transaction() as session:
            first(session)
            later = pool.submit(second)
            eventually(lambda: later.done() or is_waiting_for_lock(database), "the second waits")
            assert not later.done()
        later.exception(timeout=90)
    return later


def three_hour_assignment(**changes: Any) -> dict[str, Any]:
    """Return the fields of an assignment request that ends three hours from now."""
    return assignment_fields(until=clock.now() + 3 * HOUR, **changes)


def test_exactly_one_concurrent_request_gets_the_area(any_database: Database) -> None:
    for column in range(TIMES):
        area_id = make_area(any_database, column)
        requests = [three_hour_assignment(assignee=str(number)) for number in range(CROWD)]

        result = run_concurrently(
            [partial(assign, any_database, area_id, **request) for request in requests]
        )

        lost = [outcome for outcome in result if isinstance(outcome, Problem)]
        (won,) = [outcome for outcome in result if not isinstance(outcome, Problem)]
        assert len(lost) == CROWD - 1
        assert won.is_new is True
        assert {type(problem) for problem in lost} == {Conflict}
        assert {problem.detail for problem in lost} == {assigned_conflict(won.value).detail}
        assert active_assignment(any_database, area_id).id == won.value.id
    assert len(published_events(any_database, "area_assigned")) == TIMES


def test_concurrent_replays_create_one_assignment(any_database: Database) -> None:
    area_id = make_area(any_database)
    request = three_hour_assignment()

    result = run_concurrently([lambda: assign(any_database, area_id, **request)] * 50)

    assert Counter(created.is_new for created in result) == {True: 1, False: 49}
    assert {created.value.id for created in result} == {request["id"]}


def test_concurrent_hand_out_requests_assign_each_area_once(any_database: Database) -> None:
    ids = {make_area(any_database, column) for column in range(30)}

    result = run_concurrently(
        [lambda: hand_out(any_database, **three_hour_assignment()) for _ in range(60)]
    )

    assigned_ids = [outcome.value.area_id for outcome in result if not isinstance(outcome, Problem)]
    assert len(assigned_ids) == len(ids)
    assert set(assigned_ids) == ids


def test_area_is_not_handed_out_twice_via_activity_and_unit(any_database: Database) -> None:
    ids = [make_area(any_database, column) for column in range(20)]
    with any_database.transaction() as session:
        fields: dict[str, Any] = {"unit": "skane", "kind": "door_knocking", "areas": ids}
        canvass = make_activity(session, **fields).id
    requests = [three_hour_assignment(activity_id=canvass), three_hour_assignment()] * 20

    result = run_concurrently(
        [partial(hand_out, any_database, **{**request, "id": uuid4()}) for request in requests]
    )

    assigned_ids = [outcome.value.area_id for outcome in result if not isinstance(outcome, Problem)]
    assert len(assigned_ids) == len(ids)
    assert set(assigned_ids) == set(ids)


def test_concurrent_replays_are_handed_the_same_area(any_database: Database) -> None:
    for column in range(4):
        make_area(any_database, column)
    request = three_hour_assignment(unit="1280")

    result = run_concurrently([lambda: hand_out(any_database, **request)] * 8)

    assert len({created.value.area_id for created in result}) == 1
    assert Counter(created.is_new for created in result) == {True: 1, False: 7}
    assert len(published_events(any_database, "area_assigned")) == 1


def test_concurrent_requests_cannot_create_overlapping_areas(any_database: Database) -> None:
    squares = [square(shift / 100) for shift in range(20)]

    result = run_concurrently(
        [partial(submit_area, any_database, polygon=polygon) for polygon in squares]
    )

    lost = [outcome for outcome in result if isinstance(outcome, Problem)]
    assert len(lost) == 19
    assert {type(problem) for problem in lost} == {Invalid}
    assert {tuple(problem.errors) for problem in lost} == {("polygon",)}


def test_adjacent_areas_can_be_created_concurrently(any_database: Database) -> None:
    result = run_concurrently([partial(make_area, any_database, column) for column in range(20)])

    assert len(set(result)) == 20


def test_overlap_check_waits_for_uncommitted_area(postgresql: Database) -> None:
    first = area_request()

    def draw_first(session: Any) -> None:
        create_area(session, units.load_tree(session), first)

    later = run_overlapping(
        postgresql, draw_first, lambda: submit_area(postgresql, polygon=square(0.5))
    )

    assert isinstance(later.exception(), Invalid)


def test_area_can_be_assigned_while_expiry_job_runs(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    area_id = make_area(postgresql)
    first = assign(postgresql, area_id, **three_hour_assignment()).value
    monkeypatch.setattr(clock, "now", lambda: first.until)

    later = run_overlapping(
        postgresql,
        lambda session: expire_assignments(session, first.until, 100),
        lambda: assign(postgresql, area_id, until=first.until + DAY),
    )

    assert later.result().is_new
    (released,) = [
        data["assignment_id"] for _, data in published_events(postgresql, "area_released")
    ]
    assert released == str(first.id)


def test_expiry_job_skips_assignment_locked_by_request(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    area_id = make_area(postgresql)
    other = make_area(postgresql, 1)
    first = assign(postgresql, area_id, **three_hour_assignment()).value
    assign(postgresql, other, **three_hour_assignment())
    monkeypatch.setattr(clock, "now", lambda: first.until + HOUR)

    with postgresql.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        request = AreaAssignmentRequest(**assignment_fields(until=first.until + DAY))
        assign_area(session, units.load_tree(session), area, request)
        with postgresql.transaction() as timer:
            assert expire_assignments(timer, clock.now(), 100) == 1

    with postgresql.transaction() as timer:
        assert expire_assignments(timer, clock.now(), 100) == 0
    assert len(published_events(postgresql, "area_released")) == 2


def test_two_replicas_never_expire_the_same_assignment(postgresql: Database) -> None:
    for column in range(2):
        assign(postgresql, make_area(postgresql, column), **three_hour_assignment())
    over = clock.now() + 4 * HOUR

    with postgresql.transaction() as session:
        assert expire_assignments(session, over, 1) == 1
        with postgresql.transaction() as other:
            assert expire_assignments(other, over, 100) == 1

    released = [data["assignment_id"] for _, data in published_events(postgresql, "area_released")]
    assert len(set(released)) == len(released) == 2


def test_assignment_made_during_round_change_belongs_to_new_round(postgresql: Database) -> None:
    area_id = make_area(postgresql)

    def begin(session: Any) -> None:
        begin_round(session, get_row(session, Area, area_id, lock=True), 2)

    created = run_overlapping(
        postgresql, begin, lambda: assign(postgresql, area_id, **three_hour_assignment())
    ).result()

    assert created.value.round == 2


def test_concurrent_releases_publish_one_event(postgresql: Database) -> None:
    area_id = make_area(postgresql)
    assign(postgresql, area_id, **three_hour_assignment())
    request = ReleaseRequest(assignment_id=None, reason=None)

    def release_first(session: Any) -> None:
        area = get_row(session, Area, area_id, lock=True)
        release_area(session, area, request)

    repeated = run_overlapping(
        postgresql, release_first, lambda: release(postgresql, area_id)
    ).result()

    assert not repeated.has_changed
    assert len(published_events(postgresql, "area_released")) == 1


def test_concurrent_requests_cannot_reuse_id_for_different_areas(postgresql: Database) -> None:
    request = {**three_hour_assignment(), "id": uuid4()}
    ids = [make_area(postgresql, column) for column in range(2)]

    result = run_concurrently([partial(assign, postgresql, area_id, **request) for area_id in ids])

    assert sorted(isinstance(outcome, Conflict) for outcome in result) == [False, True]
    assert len(published_events(postgresql, "area_assigned")) == 1
