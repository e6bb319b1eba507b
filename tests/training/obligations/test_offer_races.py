"""Tests for race conditions between replicas on PostgreSQL."""

from concurrent.futures import ThreadPoolExecutor
from datetime import date
from uuid import uuid4

import pytest

from infra.database import Database
from infra.events.event import Event
from infra.formats import json
from services.training.obligations.events import ObligationOverdue
from services.training.obligations.offers import record_offer
from services.training.obligations.overdue import mark_overdue
from services.training.obligations.schemas import OfferRequest
from tests.servers import PostgresServer
from tests.support.process import eventually
from tests.support.typed_requests import request_of
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    create_open_course,
    deliver,
    get_obligation,
    joined,
    left,
    obligation_statuses,
    published,
)

JOINED = date(2026, 1, 31)
WAITING = """
SELECT count(*) FROM pg_stat_activity
WHERE wait_event_type = 'Lock' AND datname = current_database()
"""


def is_waiting(server: PostgresServer, database: Database) -> bool:
    """Whether one transaction is waiting for a lock."""
    return server.execute(WAITING, database=str(database.engine.url.database)) == "1"


def handle(database: Database, events: list[Event[object]]) -> None:
    """Handle a batch of events in a separate transaction."""
    with database.transaction() as session:
        deliver(session, events)


@pytest.mark.parametrize("join_first", [True, False])
def test_obligations_are_cancelled_if_joining_races_with_leaving(
    postgresql: Database, databases: PostgresServer, join_first: bool
) -> None:
    member = uuid4()
    first = [joined(JOINED, member)]
    second = [left(date(2026, 3, 1), member)]
    if not join_first:
        first, second = second, first
    with ThreadPoolExecutor(1) as second_session:
        with postgresql.transaction() as session:
            deliver(session, first)
            future = second_session.submit(handle, postgresql, second)
            eventually(lambda: is_waiting(databases, postgresql), "the other waits")
        future.result(timeout=90)
    with postgresql.read_only() as session:
        assert obligation_statuses(session, member) == {
            INTRODUCTION: "cancelled",
            EDUCATION: "cancelled",
        }


def test_concurrent_overdue_jobs_do_not_block_each_other(postgresql: Database) -> None:
    members = [uuid4(), uuid4()]
    handle(postgresql, [joined(date(1950, 1, 1), member_id) for member_id in members])
    today = date(1950, 3, 1)
    with postgresql.transaction() as first_session, postgresql.transaction() as another:
        assert mark_overdue(first_session, today, limit=1) == 1
        assert mark_overdue(another, today, limit=1) == 1
    with postgresql.transaction() as session:
        assert mark_overdue(session, today, 500) == 0
        assert [obligation_statuses(session, member_id)[INTRODUCTION] for member_id in members] == [
            "overdue"
        ] * 2
        for member_id in members:
            events = published(session, INTRODUCTION)
            ((name, payload),) = [
                event for event in events[-2:] if event[1]["member_id"] == str(member_id)
            ]
            overdue = get_obligation(session, INTRODUCTION, member_id).event(ObligationOverdue)
            assert name == "obligation_overdue"
            assert payload == json.plain(overdue.data())


def test_concurrent_duplicate_offer_is_stored_once(
    postgresql: Database, databases: PostgresServer
) -> None:
    member = uuid4()
    handle(postgresql, [joined(JOINED, member)])
    with postgresql.transaction() as session:
        session_id = create_open_course(session)
    sent = {
        "id": uuid4(),
        "member_id": member,
        "session_id": session_id,
        "offered_on": date(2026, 2, 1),
        "via": None,
    }

    def send() -> bool:
        with postgresql.transaction() as session:
            return record_offer(session, lambda unit: True, request_of(OfferRequest, sent)).is_new

    with ThreadPoolExecutor(1) as second_session:
        with postgresql.transaction() as session:
            assert record_offer(session, lambda unit: True, request_of(OfferRequest, sent)).is_new
            future = second_session.submit(send)
            eventually(lambda: is_waiting(databases, postgresql), "the other waits")
        assert future.result(timeout=90) is False
