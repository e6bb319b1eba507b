"""Tests for race conditions between replicas on PostgreSQL."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import date
from uuid import uuid4

import pytest

from infra.database import Database
from infra.events.event import Event
from infra.formats import json
from services.training.obligations.deadline_run import mark_overdue
from services.training.obligations.events import ObligationOverdue
from services.training.offers.schemas import OfferRequest
from services.training.offers.use_cases import record_offer
from tests.databases import copied, new_database
from tests.process import eventually
from tests.servers import PostgresServer
from tests.training.sample_events import (
    EDUCATION,
    INTRODUCTION,
    deliver,
    joined,
    left,
    published,
    states,
)
from tests.training.sample_events import one as as_it_is
from tests.typed_requests import request_of

NAME = "training_races"
JOINED = date(2026, 1, 31)
WAITING = """
SELECT count(*) FROM pg_stat_activity
WHERE wait_event_type = 'Lock' AND datname = current_database()
"""


@pytest.fixture(scope="module")
def shared(databases: PostgresServer) -> Iterator[Database]:
    database = new_database(copied(databases, NAME, "training"), "training")
    yield database
    database.close()


def handle(database: Database, events: list[Event]) -> None:
    """Handle a batch of events in a separate transaction."""
    with database.transaction() as session:
        deliver(session, events)


@pytest.mark.parametrize("join_first", [True, False])
def test_concurrent_join_and_leave_cancel_obligations(
    shared: Database, databases: PostgresServer, join_first: bool
) -> None:
    member = uuid4()
    first, second = [joined(JOINED, member)], [left(date(2026, 3, 1), member)]
    if not join_first:
        first, second = second, first
    with ThreadPoolExecutor(1) as other:
        with shared.transaction() as session:
            deliver(session, first)
            future = other.submit(handle, shared, second)
            eventually(lambda: databases.execute(WAITING, database=NAME) == "1", "the other waits")
        future.result(timeout=90)
    with shared.read_only() as session:
        assert states(session, member) == {INTRODUCTION: "cancelled", EDUCATION: "cancelled"}


def test_concurrent_overdue_runs_share_work_without_blocking(shared: Database) -> None:
    members = [uuid4(), uuid4()]
    handle(shared, [joined(date(1950, 1, 1), each) for each in members])
    today = date(1950, 3, 1)
    with shared.transaction() as one, shared.transaction() as another:
        assert mark_overdue(one, today, limit=1) == 1
        assert mark_overdue(another, today, limit=1) == 1
    with shared.transaction() as session:
        assert mark_overdue(session, today, 500) == 0
        assert [states(session, each)[INTRODUCTION] for each in members] == ["overdue"] * 2
        for each in members:
            events = published(session, INTRODUCTION)
            ((name, fact),) = [one for one in events[-2:] if one[1]["member_id"] == str(each)]
            overdue = as_it_is(session, INTRODUCTION, each).event(ObligationOverdue)
            assert name == "obligation_overdue"
            assert fact == json.plain(overdue.data())


def test_concurrent_duplicate_offer_is_stored_once(
    shared: Database, databases: PostgresServer
) -> None:
    member = uuid4()
    handle(shared, [joined(JOINED, member)])
    sent = {
        "id": uuid4(),
        "member_id": member,
        "kind": EDUCATION,
        "offered_on": date(2026, 2, 1),
        "via": None,
    }

    def send() -> bool:
        with shared.transaction() as session:
            return record_offer(session, lambda unit: True, request_of(OfferRequest, sent))[1]

    with ThreadPoolExecutor(1) as other:
        with shared.transaction() as session:
            assert record_offer(session, lambda unit: True, request_of(OfferRequest, sent))[1]
            future = other.submit(send)
            eventually(lambda: databases.execute(WAITING, database=NAME) == "1", "the other waits")
        assert future.result(timeout=90) is False
