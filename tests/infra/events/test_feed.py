"""Tests where feed pages begin, and that they do not overlap."""

from datetime import UTC, datetime, timedelta, timezone
from importlib import import_module

import orjson
import pytest
import time_machine
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import delete, select, text

from infra.database import Database
from infra.events import feed, feed_responses, feed_table
from infra.events.feed_table import FeedCheckpoint
from tests.infra.events.feeds import append, sequence
from tests.infra.samples import published

NOON = datetime(2026, 5, 1, 12, tzinfo=UTC)
MINUTES = (10, 40, 20, 21, 22, 23, 50, 50, 5, 60, 55, 70, 30)
"""The times of a feed's events, in minutes after noon. They fall in several places."""


def test_feed_pages_continue_without_gaps_or_overlap(database: Database) -> None:
    published(database, 1, 2, 3, 4, 5)
    pages = []
    after = 0
    with database.read_only() as session:
        for _ in range(3):
            page = feed_table.read(session, after, 2)
            pages.append([entry.position for entry in page.entries])
            after = page.next
    assert pages == [[1, 2], [3, 4], [5]]
    assert after == 5


@pytest.mark.parametrize(("after", "has_more"), [(0, True), (1, False), (3, False), (9, False)])
def test_empty_page_says_whether_the_feed_has_more(
    database: Database, monkeypatch: pytest.MonkeyPatch, after: int, has_more: bool
) -> None:
    monkeypatch.setattr(feed_table, "SCAN_POSITIONS", 2)
    published(database, 1, 2, 3)
    page = orjson.loads(feed_responses.render(feed.LocalFeed(database).read(after, 10, ["other"])))
    assert page["items"] == []
    assert page["has_more"] is has_more


def test_stream_leaves_out_events_published_after_its_start(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed_responses, "STREAM_BATCH_SIZE", 2)
    published(database, 1, 2, 3)
    first, rest = feed_responses.lines(database, feed_responses.Unread(0))
    assert rest is not None
    published(database, 4, 5, 6)
    second, rest = feed_responses.lines(database, rest)
    assert first.count(b"\n") == 2
    assert second.count(b"\n") == 1
    assert rest is None
    assert feed_responses.lines(database, feed_responses.Unread(9)) == (b"", None)


def test_filtered_stream_ends_at_its_first_head(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed_table, "SCAN_POSITIONS", 2)
    unread = feed_responses.Unread(2, published(database, 1, 2, 3)[0].epoch, 3)
    assert feed_responses.lines(database, feed_responses.Unread(0), ["other"]) == (b"", unread)
    published(database, 4)
    with database.read_only() as session:
        name = feed_table.read(session, 0, 1).entries[0].name
    last, rest = feed_responses.lines(database, unread, [name])
    assert last.count(b"\n") == 1
    assert rest is None


def at(minute: int) -> datetime:
    return NOON + timedelta(minutes=minute)


def publish_at(database: Database, *minutes: int) -> None:
    for minute in minutes:
        with time_machine.travel(at(minute), tick=False):
            append(database, minute)
        sequence(database)


@pytest.fixture
def dense_checkpoints(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(feed_table, "CHECKPOINT_INTERVAL", 2)
    monkeypatch.setattr(feed_table, "MAX_CHECKPOINT_GAP", 3)


def check_every_minute(database: Database) -> None:
    for minute in range(75):
        first = next((n for n, own in enumerate(MINUTES, 1) if own >= minute), len(MINUTES) + 1)
        page = feed.LocalFeed(database).read(0, 100, since=at(minute))
        assert [entry.position for entry in page.entries] == [*range(first, len(MINUTES) + 1)]
        assert page.next == len(MINUTES)


@pytest.mark.usefixtures("dense_checkpoints")
def test_since_begins_at_first_event_of_that_time_although_times_fall(database: Database) -> None:
    publish_at(database, *MINUTES)
    check_every_minute(database)


@pytest.mark.usefixtures("dense_checkpoints")
def test_missing_checkpoints_lose_no_event_and_are_made_up_for(database: Database) -> None:
    publish_at(database, *MINUTES[:7])
    with database.transaction() as session:
        session.execute(delete(FeedCheckpoint))
    publish_at(database, *MINUTES[7:])
    check_every_minute(database)
    with database.read_only() as session:
        assert set(session.scalars(select(FeedCheckpoint.position))) == {3, 6, 9}


def test_migration_adds_checkpoints_for_earlier_events(database: Database) -> None:
    for minute in (40, 10, 50):
        with time_machine.travel(at(minute), tick=False):
            append(database, *range(900))
        sequence(database)
    migration = import_module("infra.database.migrations.versions.0004_feed_checkpoints")
    with database.transaction() as session:
        session.execute(text("DROP TABLE feed_checkpoint"))
        with Operations.context(MigrationContext.configure(session.connection())):
            migration.upgrade()
        times = {row.position: row.latest_time for row in session.scalars(select(FeedCheckpoint))}
    assert times == {1000: at(40), 2000: at(50)}


def test_since_can_stay_in_the_query_while_paging(database: Database) -> None:
    publish_at(database, 10, 20, 30)
    since = at(15).astimezone(timezone(timedelta(hours=2)))
    first = feed.LocalFeed(database).read(0, 1, since=since)
    second = feed.LocalFeed(database).read(first.next, 1, epoch=first.epoch, since=since)
    assert [entry.position for entry in first.entries + second.entries] == [2, 3]
