"""Tests for concurrent visit reports on PostgreSQL."""

from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from threading import Barrier
from typing import Any
from uuid import uuid4

from sqlalchemy import select

from infra.core.errors import Conflict
from infra.database import Database
from infra.domain.organisation import units
from services.campaign.areas.doors import append_doors
from services.campaign.areas.summaries import area_summaries, get_area_summary
from services.campaign.conversations.models import Conversation
from services.campaign.door_knocking.schemas import VisitRequest
from services.campaign.door_knocking.visits import log_visits
from services.campaign.members.changes import erase_members
from tests.campaign.factories.visits import (
    door_states,
    log_batch,
    make_assigned_area,
    published_conversations,
    published_visit_counts,
    round_totals,
    visit_request,
)
from tests.support.concurrency import is_waiting_for_lock
from tests.support.process import eventually

VOLUNTEERS = 6


def run_concurrently(works: Sequence[Callable[[], Any]]) -> list[Any]:
    """Run the functions concurrently and return their results."""
    barrier = Barrier(len(works))

    def begin(work: Callable[[], Any]) -> Any:
        barrier.wait(timeout=90)
        return work()

    with ThreadPoolExecutor(len(works)) as pool:
        return list(pool.map(begin, works))


def log_action(database: Database, requests: list[VisitRequest]) -> Callable[[], list[Any]]:
    """Return a function that logs the visits as one batch."""
    return lambda: log_batch(database, *requests)


def count_conversations(database: Database) -> int:
    """Return the number of `conversation_logged` events."""
    return len(published_conversations(database))


def test_concurrent_conversations_at_same_door_count_once(postgresql: Database) -> None:
    before = count_conversations(postgresql)
    for _ in range(5):
        area_id = make_assigned_area(postgresql)
        works = [
            log_action(postgresql, [visit_request(area_id, "a", "conversation", 1 + number / 100)])
            for number in range(VOLUNTEERS)
        ]
        results = [answer for (answer,) in run_concurrently(works)]

        assert results.count(True) == 1
        assert results.count({"door"}) == VOLUNTEERS - 1
        assert round_totals(postgresql, area_id) == [(1, 1, 1, 1)]
        assert published_visit_counts(postgresql, area_id) == [("2026-03-02", 0, 0, 0, 1)]
    assert count_conversations(postgresql) == before + 5


def test_concurrent_overlapping_batches_count_each_visit_once(postgresql: Database) -> None:
    area_id = make_assigned_area(postgresql, 20)
    sent = [visit_request(area_id, str(door), "conversation", 1 + door / 100) for door in range(20)]
    before = count_conversations(postgresql)

    parts = [sent, sent[::-1], sent[5:], sent[:15], sent[::2], sent]
    results = run_concurrently([log_action(postgresql, part) for part in parts])

    flat = [answer for part in results for answer in part]
    assert flat.count(True) == 20
    assert flat.count(False) == sum(map(len, parts)) - 20
    assert round_totals(postgresql, area_id) == [(1, 20, 20, 20)]
    assert sum(numbers[-1] for numbers in published_visit_counts(postgresql, area_id)) == 20
    assert sorted(ordinal for ordinal, *_ in door_states(postgresql, area_id).values()) == list(
        range(1, 21)
    )
    assert count_conversations(postgresql) == before + 20


def test_concurrent_batches_across_areas_do_not_deadlock(
    postgresql: Database,
) -> None:
    areas = [make_assigned_area(postgresql, VOLUNTEERS * 4) for _ in range(4)]

    def batch(number: int) -> list[VisitRequest]:
        turned = areas[number % 4 :] + areas[: number % 4]
        return [
            visit_request(area_id, f"{number} {door}", "declined")
            for area_id in turned
            for door in "abcd"
        ]

    for results in run_concurrently(
        [log_action(postgresql, batch(number)) for number in range(VOLUNTEERS)]
    ):
        assert results == [True] * 16
    for area_id in areas:
        assert round_totals(postgresql, area_id) == [(1, VOLUNTEERS * 4, VOLUNTEERS * 4, 0)]


def test_concurrent_visits_with_same_id_store_only_one(
    postgresql: Database,
) -> None:
    one = make_assigned_area(postgresql)
    other = make_assigned_area(postgresql)
    request = visit_request(one, "a", "conversation")
    both = [replace(request, area_id=area_id) for area_id in (one, other)]

    results = run_concurrently(
        [partial(try_to_log, postgresql, rival_request) for rival_request in both]
    )

    assert sorted(results) == [False, True]
    assert sorted(len(round_totals(postgresql, area_id)) for area_id in (one, other)) == [0, 1]
    assert sorted(len(door_states(postgresql, area_id)) for area_id in (one, other)) == [0, 1]


def try_to_log(database: Database, request: VisitRequest) -> bool:
    """Log the visit. Return False if the visit or its whole batch was rejected."""
    try:
        return log_batch(database, request) == [True]
    except Conflict:
        return False


def test_concurrently_added_doors_get_consecutive_ordinals(postgresql: Database) -> None:
    area_id = make_assigned_area(postgresql, 40)

    def listing(names: list[str]) -> int:
        with postgresql.transaction() as session:
            return append_doors(session, get_area_summary(session, area_id, lock=True), names)

    names = [f"h{number}" for number in range(20)]
    works: list[Callable[[], Any]] = [
        partial(listing, names),
        partial(listing, names[::-1]),
        log_action(postgresql, [visit_request(area_id, name, "no_answer") for name in names[5:]]),
        log_action(
            postgresql, [visit_request(area_id, f"new {name}", "no_answer") for name in names]
        ),
    ]
    run_concurrently(works)

    assert sorted(ordinal for ordinal, *_ in door_states(postgresql, area_id).values()) == list(
        range(1, 41)
    )


def test_logging_visit_while_erasing_volunteer_does_not_deadlock(
    postgresql: Database,
) -> None:
    member = uuid4()
    area_id = make_assigned_area(postgresql, assignee=str(member))

    def erase() -> None:
        with postgresql.transaction() as session:
            erase_members(session, {member})

    with ThreadPoolExecutor(1) as pool:
        with postgresql.transaction() as session:
            areas = area_summaries(session, [area_id], lock=True)
            erased = pool.submit(erase)
            eventually(lambda: is_waiting_for_lock(postgresql), "the erasure waits")
            request = visit_request(area_id, "a", "conversation")
            (outcome,) = log_visits(session, units.load_tree(session), areas, [request])
        erased.result(timeout=90)

    assert outcome.created
    with postgresql.read_only() as session:
        loggers = select(Conversation.logged_by).where(Conversation.logged_by == str(member))
        assert session.scalars(loggers).all() == []
