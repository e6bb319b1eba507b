"""Tests that a partitioned feed behaves like a single table."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from sqlalchemy import event, text

from infra.database import Database, partitions
from infra.events import feed_table, outbox
from infra.events.feed import LocalFeed
from infra.events.feed_reader import FeedReader
from infra.events.lag_report import LagReport
from tests.infra.events.feeds import (
    append,
    in_threads,
    positions_and_numbers,
    read_page,
    sequence,
    tables,
)
from tests.infra.fake_subscriber import FakeSubscriber
from tests.infra.samples import published

pytestmark = pytest.mark.slow

SIZE = 40
on_postgresql = pytest.mark.parametrize("database", ["postgresql"], indirect=True)


@pytest.fixture(autouse=True)
def small_partitions(monkeypatch: pytest.MonkeyPatch) -> None:
    """Shrink the partitions, so that a few hundred events span several."""
    monkeypatch.setattr(partitions, "PARTITION_POSITIONS", SIZE)


def test_feed_is_read_in_order_across_partitions(database: Database) -> None:
    numbers = list(range(1, 331))
    for start in range(0, 330, 30):
        append(database, *numbers[start : start + 30])
        assert sequence(database) == 30
    assert positions_and_numbers(database) == [(number, number) for number in numbers]
    assert [entry.position for entry in read_page(database, SIZE - 2, 4).entries] == [
        39,
        40,
        41,
        42,
    ]


@on_postgresql
def test_next_partition_is_created_before_it_is_needed(database: Database) -> None:
    for head in range(1, 3 * SIZE):
        published(database, head)
        partitioned_until = sum(1 for _ in tables(database)) * SIZE
        assert partitioned_until >= head + SIZE // 2
        assert partitioned_until < head + SIZE // 2 + SIZE, "and not long before"
    assert tables(database) == {"feed_1": SIZE, "feed_41": SIZE, "feed_81": SIZE - 1, "feed_121": 0}


@on_postgresql
def test_one_batch_can_span_several_partitions(database: Database) -> None:
    append(database, *range(1, 201))
    assert sequence(database) == 200
    assert list(tables(database).values()) == [SIZE] * 5 + [0]
    assert positions_and_numbers(database)[-1] == (200, 200)


@on_postgresql
def test_rolled_back_transaction_creates_no_partition(database: Database) -> None:
    def fail() -> None:
        with database.transaction() as session:
            outbox.sequence(session)
            raise RuntimeError

    append(database, *range(1, 101))
    with pytest.raises(RuntimeError):
        fail()
    assert tables(database) == {"feed_1": 0}
    assert sequence(database) == 100
    assert list(tables(database).values()) == [40, 40, 20]


@on_postgresql
def test_changed_partition_size_applies_only_to_new_partitions(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    published(database, *range(1, 51))
    monkeypatch.setattr(partitions, "PARTITION_POSITIONS", 100)
    published(database, *range(51, 121))
    assert tables(database) == {"feed_1": 40, "feed_41": 40, "feed_81": 20, "feed_101": 20}


@on_postgresql
def test_positions_have_no_gaps_when_assigned_concurrently_across_partitions(
    database: Database,
) -> None:
    per_producer = 400

    def produce(name: int) -> None:
        for start in range(0, per_producer, 5):
            append(database, *range(name * per_producer + start, name * per_producer + start + 5))
            sequence(database, limit=7)

    assert in_threads(*(lambda name=name: produce(name) for name in range(4))) == []
    while sequence(database):
        pass
    found = positions_and_numbers(database)
    assert [position for position, _ in found] == list(range(1, 4 * per_producer + 1))
    assert sorted(number for _, number in found) == list(range(4 * per_producer))


@on_postgresql
def test_creating_partition_does_not_block_readers_or_writers(
    database: Database,
) -> None:
    published(database, 1)
    append(database, *range(2, 102))
    with database.read_only() as reader, database.transaction() as writer:
        assert len(feed_table.read(reader, 0, 10).entries) == 1
        writer.execute(text("UPDATE feed SET name = name"))
        with database.transaction() as session:
            session.execute(text("SET LOCAL lock_timeout = '1s'"))
            outbox.sequence(session)
            assert read_page(database, 0, 10).head == 1, "the partitions are not committed yet"
            append(database, 102)
        assert len(feed_table.read(reader, 0, 200).entries) == 101


@on_postgresql
def test_only_needed_partitions_are_scanned_when_reading_feed(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    append(database, *range(1, 16 * SIZE - SIZE // 2))
    sequence(database)
    assert len(tables(database)) == 16
    feed = LocalFeed(database)
    subscription = fake_subscriber.subscription
    with plans(database) as first_page:
        feed.read(0, 10)
    with plans(database) as last_page:
        feed.read(15 * SIZE + 3, 1000)
    with plans(database) as nothing_new:
        feed.read(2**53 - 1, 1)
    FeedReader(subscription, {"sample": feed}).run("sample", lambda: True)
    append(database, 1)
    sequence(database)
    with plans(database) as freshness:
        LagReport(subscription, {"sample": feed}).report()
    append(database, 1)
    with plans(database) as sequencing:
        sequence(database)
    assert first_page == {"feed_1"}
    assert last_page == {"feed_601"}
    assert nothing_new == set()
    assert sequencing == set()
    assert freshness == {"feed_601"}


@contextmanager
def plans(database: Database) -> Iterator[set[str]]:
    """Yield a set that collects the names of all feed partitions scanned by queries."""
    scanned: set[str] = set()

    def explain(_conn: Any, cursor: Any, statement: str, parameters: Any, *_: Any) -> None:
        if "FROM feed \n" in statement or "FROM feed\n" in statement:
            cursor.execute(f"EXPLAIN (ANALYZE, FORMAT JSON) {statement}", parameters)
            found = cursor.fetchone()[0]
            plan = json.loads(found) if isinstance(found, str) else found
            scanned.update(relations(plan[0]["Plan"]))

    event.listen(database.engine, "before_cursor_execute", explain)
    try:
        yield scanned
    finally:
        event.remove(database.engine, "before_cursor_execute", explain)


def relations(plan: dict[str, Any]) -> Iterator[str]:
    """Yield the tables that a query plan actually scanned."""
    if plan["Actual Loops"] and "Relation Name" in plan:
        yield plan["Relation Name"]
    for part in plan.get("Plans", []):
        yield from relations(part)


@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_feed_is_not_partitioned_on_sqlite(database: Database) -> None:
    published(database, *range(1, 101))
    with database.read_only() as session:
        query = "SELECT name FROM sqlite_master WHERE name LIKE 'feed%' AND type = 'table'"
        names = session.scalars(text(query))
        assert set(names) == {"feed", "feed_head", "feed_epoch", "feed_checkpoint"}
