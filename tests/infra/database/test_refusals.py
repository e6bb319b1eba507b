"""Tests that work which the database refuses is split, whereas an outage is waited out."""

from contextlib import nullcontext
from typing import Any
from unittest.mock import Mock

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from infra.database import Database, is_outage
from infra.database.job_records import skip_failed_records
from infra.events import outbox, relay
from infra.events.event import Event
from infra.events.feed_table import FeedHead
from infra.events.subscription import Handler, Subscription
from infra.observability import outages
from infra.transport.api.results import as_problem
from tests.infra.events.feeds import append
from tests.infra.fake_subscriber import (
    TYPE,
    ThingData,
    handle_messages,
    publish_bodies,
    schedule_retry,
    stored_dead_letters,
)
from tests.support.job_runs import run_job

REFUSALS = ["54000", "54001", "53400", "57014"]
OUTAGES = ["08006", "25006", "40001", "40P01", "53100", "53200", "55P03", "57P03", "58030"]
OVERFLOW = text("SELECT abs(-9223372036854775807 - 1)")


def fail(session: Session, code: str = "54000") -> None:
    """Make the database raise the error with this SQLSTATE. SQLite has only one refusal."""
    if session.get_bind().dialect.name == "sqlite":
        session.execute(OVERFLOW)
    session.execute(text(f"DO $$ BEGIN RAISE SQLSTATE '{code}'; END $$"))


def test_only_a_refusal_makes_the_guilty_event_a_dead_letter(database: Database) -> None:
    handled: list[int] = []

    def handle(session: Session, events: list[Event[Any]]) -> None:
        numbers = [event.data.number for event in events]
        if 2 in numbers:
            fail(session, code)
        handled.extend(numbers)

    bodies = publish_bodies(database, 1, 2, 3)
    for code in ["54000"] if database.is_sqlite else REFUSALS + OUTAGES:
        handled.clear()
        subscription = Subscription(code, database)
        subscription.add(Handler(TYPE, ThingData, handle))
        with pytest.raises(OperationalError) if code in OUTAGES else nullcontext():
            handle_messages(subscription, bodies)
        schedule_retry(database)
        subscription.retry()
        stored = [
            dead_letter
            for dead_letter in stored_dead_letters(database)
            if dead_letter.subscription == code
        ]
        found = [(dead_letter.body, dead_letter.attempts) for dead_letter in stored]
        assert handled == ([] if code in OUTAGES else [1, 3]), code
        assert found == ([] if code in OUTAGES else [(bodies[1], 2)]), code


@pytest.mark.parametrize("doing", ["locking", "updating", "deleting", "inserting index"])
def test_timeout_in_the_queue_for_a_row_is_an_outage(doing: str) -> None:
    cause = Mock(pgcode="57014", diag=Mock(context=f'while {doing} tuple (0,1) in relation "a"'))
    assert is_outage(OperationalError("", None, cause))


def test_full_disk_is_listed_until_a_change_is_stored(database: Database) -> None:
    def listed() -> list[bool]:
        return [outage.is_lasting for outage in outages.list_current("idle", database.shortage)]

    with pytest.raises(OperationalError), database.transaction() as session:
        fail(session, "53400")
    assert listed() == []
    with pytest.raises(OperationalError), database.transaction() as session:
        fail(session, "53100")
    with database.transaction() as session:
        session.scalar(select(FeedHead.head))
    assert listed() == ([] if database.is_sqlite else [True])
    with database.transaction() as session:
        session.scalars(select(FeedHead)).one().epoch = "changed"
    assert listed() == []


def test_job_skips_the_record_that_the_database_refuses(database: Database) -> None:
    handled = set()

    def sweep() -> bool:
        for number in skip_failed_records(range(3), "number"):
            if number == 1:
                with database.transaction() as session:
                    fail(session)
            handled.add(number)
        return False

    assert len(run_job(sweep)) == 1
    assert handled == {0, 2}


def test_relay_moves_fewer_events_after_a_refusal(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    sequence = outbox.sequence
    limits = []

    def move_few(session: Session, limit: int) -> int:
        limits.append(limit)
        if len(limits) == 5:
            running.stop()
        if limit > 2:
            fail(session)
        return sequence(session, limit)

    monkeypatch.setattr(outbox, "sequence", move_few)
    monkeypatch.setattr(relay, "BATCH_SIZE", 8)
    monkeypatch.setattr(relay, "BACKOFF_SECONDS", (0.0,))
    append(database, *range(5))
    running = relay.Relay(database)
    running.run()
    with database.read_only() as session:
        assert session.scalar(select(FeedHead.head)) == 5


def test_refused_request_is_not_told_to_try_again(database: Database) -> None:
    with pytest.raises(OperationalError) as raised, database.read_only() as session:
        fail(session)
    assert as_problem(raised.value, "endpoint", "POST /members").status == 500
