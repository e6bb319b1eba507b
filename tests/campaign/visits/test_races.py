"""Tests for concurrent visit reports on PostgreSQL."""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from threading import Barrier
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select, text

from infra.database import Database
from infra.errors import Conflict
from infra.organisation import units
from services.campaign.areas.households import add_households, area_summaries, get_area_summary
from services.campaign.conversations.models import Conversation
from services.campaign.member_events.use_cases import erase_members
from services.campaign.visits.schemas import VisitRequest
from services.campaign.visits.use_cases import log_visits
from tests.campaign.visits.sample_visits import (
    assigned,
    doors,
    logged,
    made_on_server,
    published,
    reported,
    rounds,
    visit,
)
from tests.process import eventually
from tests.servers import PostgresServer

VOLUNTEERS = 6


@pytest.fixture(scope="module")
def shared(databases: PostgresServer) -> Iterator[Database]:
    """Yield a campaign database on PostgreSQL."""
    database = made_on_server(databases, "campaign_visit_races")
    yield database
    database.close()


def at_once(works: Sequence[Callable[[], Any]]) -> list[Any]:
    """Run the functions concurrently and return their results."""
    barrier = Barrier(len(works))

    def begin(work: Callable[[], Any]) -> Any:
        barrier.wait(timeout=90)
        return work()

    with ThreadPoolExecutor(len(works)) as pool:
        return list(pool.map(begin, works))


def sending(database: Database, requests: list[VisitRequest]) -> Callable[[], list[Any]]:
    """Return a function that logs the visits as one batch."""
    return lambda: logged(database, *requests)


def spoken(database: Database) -> int:
    """Return the number of `conversation_logged` events."""
    return len(reported(database))


def test_concurrent_conversations_at_same_door_count_once(shared: Database) -> None:
    before = spoken(shared)
    for _ in range(5):
        area_id = assigned(shared)
        works = [
            sending(shared, [visit(area_id, "a", "conversation", 1 + number / 100)])
            for number in range(VOLUNTEERS)
        ]
        results = [answer for (answer,) in at_once(works)]

        assert results.count(True) == 1
        assert results.count({"household"}) == VOLUNTEERS - 1
        assert rounds(shared, area_id) == [(1, 1, 1, 1)]
        assert published(shared, area_id) == [("2026-03-02", 0, 0, 0, 1)]
    assert spoken(shared) == before + 5


def test_concurrent_overlapping_batches_count_each_visit_once(shared: Database) -> None:
    area_id = assigned(shared, 20)
    sent = [visit(area_id, str(door), "conversation", 1 + door / 100) for door in range(20)]
    before = spoken(shared)

    parts = [sent, sent[::-1], sent[5:], sent[:15], sent[::2], sent]
    results = at_once([sending(shared, part) for part in parts])

    flat = [answer for part in results for answer in part]
    assert flat.count(True) == 20
    assert flat.count(False) == sum(map(len, parts)) - 20
    assert rounds(shared, area_id) == [(1, 20, 20, 20)]
    assert sum(numbers[-1] for numbers in published(shared, area_id)) == 20
    assert sorted(ordinal for ordinal, *_ in doors(shared, area_id).values()) == list(range(1, 21))
    assert spoken(shared) == before + 20


def test_concurrent_batches_across_areas_do_not_deadlock(
    shared: Database,
) -> None:
    areas = [assigned(shared, VOLUNTEERS * 4) for _ in range(4)]

    def batch(number: int) -> list[VisitRequest]:
        turned = areas[number % 4 :] + areas[: number % 4]
        return [
            visit(area_id, f"{number} {door}", "declined") for area_id in turned for door in "abcd"
        ]

    for results in at_once([sending(shared, batch(number)) for number in range(VOLUNTEERS)]):
        assert results == [True] * 16
    for area_id in areas:
        assert rounds(shared, area_id) == [(1, VOLUNTEERS * 4, VOLUNTEERS * 4, 0)]


def test_concurrent_id_reuse_across_areas_stores_only_one_visit(
    shared: Database,
) -> None:
    one, other = assigned(shared), assigned(shared)
    request = visit(one, "a", "conversation")
    both = [replace(request, area_id=area_id) for area_id in (one, other)]

    results = at_once([partial(sent_or_refused, shared, each) for each in both])

    assert sorted(results) == [False, True]
    assert sorted(len(rounds(shared, area_id)) for area_id in (one, other)) == [0, 1]
    assert sorted(len(doors(shared, area_id)) for area_id in (one, other)) == [0, 1]


def sent_or_refused(database: Database, request: VisitRequest) -> bool:
    """Log the visit. Return False if the visit or its whole batch was rejected."""
    try:
        return logged(database, request) == [True]
    except Conflict:
        return False


def test_concurrently_added_households_get_consecutive_ordinals(shared: Database) -> None:
    area_id = assigned(shared, 40)

    def listing(names: list[str]) -> int:
        with shared.transaction() as session:
            return add_households(session, get_area_summary(session, area_id, lock=True), names)

    names = [f"h{number}" for number in range(20)]
    works: list[Callable[[], Any]] = [
        partial(listing, names),
        partial(listing, names[::-1]),
        sending(shared, [visit(area_id, name, "no_answer") for name in names[5:]]),
        sending(shared, [visit(area_id, f"new {name}", "no_answer") for name in names]),
    ]
    at_once(works)

    assert sorted(ordinal for ordinal, *_ in doors(shared, area_id).values()) == list(range(1, 41))


def test_visit_and_erasure_of_its_volunteer_do_not_deadlock(
    shared: Database,
) -> None:
    member = uuid4()
    area_id = assigned(shared, assignee=str(member))

    def erase() -> None:
        with shared.transaction() as session:
            erase_members(session, {member})

    with ThreadPoolExecutor(1) as pool:
        with shared.transaction() as session:
            areas = area_summaries(session, [area_id], lock=True)
            erased = pool.submit(erase)
            eventually(lambda: waits(shared), "the erasure waits")
            request = visit(area_id, "a", "conversation")
            (outcome,) = log_visits(session, units.load_tree(session), areas, [request])
        erased.result(timeout=90)

    assert outcome.created
    with shared.read_only() as session:
        loggers = select(Conversation.logged_by).where(Conversation.logged_by == str(member))
        assert session.scalars(loggers).all() == []


def waits(database: Database) -> bool:
    """Return whether any transaction is waiting for a lock."""
    with database.read_only() as session:
        return bool(session.scalar(text("SELECT count(*) FROM pg_locks WHERE NOT granted")))
