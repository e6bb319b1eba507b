"""Tests epochs and cursors when a real PostgreSQL server goes back in time."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, closing

import pytest
from sqlalchemy import func, select

from infra.database import Database, migrate
from infra.events.feed import END_OF_FEED, LocalFeed
from infra.events.feed_reader import FeedReader
from infra.events.feed_table import EmptyEpoch, Entry, FeedHead
from infra.events.versions import next_version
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


@pytest.mark.parametrize(
    "going_back",
    [
        PostgresServer.failover,
        PostgresServer.copied_back,
        lambda server: server.restored_from_dump("metrics"),
    ],
    ids=["failover", "copied volume", "dump"],
)
def test_replicas_begin_one_epoch_after_the_database_has_gone_back(
    server: PostgresServer,
    database: Database,
    going_back: Callable[[PostgresServer], AbstractContextManager[None]],
) -> None:
    published(database, 1)
    with going_back(server):
        database.close()
        lost = published(database, 2)[-1]
    database.close()
    with database.read_only() as session:
        empty_epochs = session.scalar(select(func.count(EmptyEpoch.epoch)))

    assert in_threads(*[lambda: sequence(database)] * 4) == []
    new = published(database, 3)[-1]

    assert new.position == lost.position
    assert new.epoch != lost.epoch
    resumed = LocalFeed(database).read(lost.position, 100, epoch=lost.epoch)
    assert resumed.entries[-1].event_id == new.id
    with database.read_only() as session:
        assert session.scalar(select(func.count(EmptyEpoch.epoch))) == empty_epochs
        assert session.scalar(select(FeedHead.restored_at)) is None


def version_after(database: Database, current: int) -> int:
    with database.transaction() as session:
        return next_version(session, current)


@pytest.mark.parametrize(
    "going_back",
    [PostgresServer.failover, lambda server: server.restored_from_dump("metrics")],
    ids=["failover", "dump"],
)
def test_next_version_exceeds_the_lost_ones_before_and_after_the_epoch_begins(
    server: PostgresServer,
    database: Database,
    going_back: Callable[[PostgresServer], AbstractContextManager[None]],
) -> None:
    published(database, 1)
    with going_back(server):
        database.close()
        lost = version_after(database, 4)
    database.close()

    assert version_after(database, 4) > lost
    sequence(database)
    assert version_after(database, 4) > lost


def test_orderly_restart_does_not_make_versions_jump(
    server: PostgresServer, database: Database
) -> None:
    published(database, 1)
    before = version_after(database, 4)

    server.restart()
    database.close()
    published(database, 2)

    assert version_after(database, 4) == before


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
