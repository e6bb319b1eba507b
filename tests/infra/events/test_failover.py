"""Tests epochs and cursors across a failover of a real PostgreSQL server."""

from collections.abc import Iterator, Sequence
from contextlib import closing

import pytest
from sqlalchemy import select

from infra.database import Database, migrate
from infra.events.feed import END_OF_FEED, LocalFeed
from infra.events.feed_reader import FeedReader
from infra.events.feed_table import EmptyEpoch, Entry, FeedHead
from tests.infra.events.feeds import in_threads, sequence
from tests.infra.fake_subscriber import FakeSubscriber
from tests.infra.samples import published
from tests.servers import PostgresServer, postgres

pytestmark = pytest.mark.servers("postgresql")


@pytest.fixture(scope="module")
def server() -> Iterator[PostgresServer]:
    with postgres() as own:
        own.create_databases(["metrics"])
        yield own


@pytest.fixture(scope="module")
def database(server: PostgresServer) -> Iterator[Database]:
    with closing(
        Database(server.url("metrics").replace("postgresql:", "postgresql+psycopg2:"), "metrics")
    ) as own:
        migrate.upgrade(own.engine, "metrics")
        yield own


def test_replicas_begin_one_epoch_after_a_failover_and_none_after_a_restart(
    server: PostgresServer, database: Database
) -> None:
    kept = published(database, 1)[-1]
    server.restart()
    database.close()
    with server.failover():
        lost = published(database, 2)[-1]
    database.close()

    assert in_threads(*[lambda: sequence(database)] * 4) == []
    new = published(database, 3)[-1]

    assert new.position == lost.position
    assert new.epoch != lost.epoch == kept.epoch
    resumed = LocalFeed(database).read(lost.position, 10, epoch=lost.epoch)
    assert [entry.event_id for entry in resumed.entries] == [new.id]
    with database.read_only() as session:
        assert session.scalar(select(EmptyEpoch)) is None
        assert session.scalar(select(FeedHead.restored_at)) is None


def test_cursor_does_not_pass_events_whose_handling_a_failover_has_undone(
    server: PostgresServer, database: Database
) -> None:
    fake_subscriber = FakeSubscriber(database)
    reader = FeedReader(fake_subscriber.subscription, {"sample": LocalFeed(database)})
    published(database, 7)

    def handle_in_vain(source: str, entries: Sequence[Entry]) -> None:
        with server.failover():
            fake_subscriber.subscription.process_feed(source, entries)
        database.close()
        fake_subscriber.handled.clear()

    reader.advance("sample", lambda: True, handle_in_vain, END_OF_FEED)
    reader.run("sample", lambda: True)
    assert 7 in fake_subscriber.handled
