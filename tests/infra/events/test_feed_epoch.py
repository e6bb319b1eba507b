"""Tests feed epochs, which keep event positions unambiguous after a database restore."""

import time
from contextlib import closing
from pathlib import Path

from sqlalchemy import update

from infra.database import Database, migrate
from infra.events import feed_table, inbox, losses
from infra.events.cursor import Cursor
from infra.events.feed import LocalFeed, parse
from infra.events.feed_progress import FeedProgress
from infra.events.feed_reader import FeedReader
from infra.events.feed_responses import render
from infra.events.feed_table import FeedHead
from infra.events.lag_report import LagReport
from infra.events.subscription import Handler, Subscription
from samtal.backup.finish_restore import mark_restored
from tests.infra.fake_subscriber import TYPE, FakeSubscriber, ThingData, handle_messages
from tests.infra.samples import published


def begin_epoch(database: Database) -> str:
    with database.transaction() as session:
        return mark_restored(session)


def test_new_epoch_applies_only_to_later_events(database: Database) -> None:
    first = published(database, 1, 2)[0].epoch
    second = begin_epoch(database)
    assert [event.epoch for event in published(database, 3)] == [first, first, second]
    third = begin_epoch(database)
    assert begin_epoch(database) != third
    with database.read_only() as session:
        page = feed_table.read(session, 0, 10)
    assert [entry.epoch for entry in page.entries] == [first, first, second]
    assert page.epoch not in (first, second, third)
    assert parse(render(page)).entries[2].epoch == second


def test_reader_position_is_translated_to_the_new_epoch(database: Database) -> None:
    first = published(database, 1, 2)[0].epoch
    second = begin_epoch(database)
    published(database, 3, 4)
    third = begin_epoch(database)
    published(database, 5)
    with database.read_only() as session:
        places = {
            (after, epoch): feed_table.resume_position(session, after, epoch)
            for epoch in (first, second, third)
            for after in (1, 4, 9)
        }
        assert feed_table.resume_position(session, 9, "another") == 0
    assert places == {
        (1, first): 1,
        (4, first): 2,
        (9, first): 2,
        (1, second): 1,
        (4, second): 4,
        (9, second): 4,
        (1, third): 1,
        (4, third): 4,
        (9, third): 9,
    }


def test_only_new_events_are_handled_after_a_restore(
    database: Database,
) -> None:
    fake_subscriber = FakeSubscriber(database)
    subscription = Subscription("sub", database)
    subscription.add(Handler(TYPE, ThingData, fake_subscriber.handle))
    feeds = {"sample": LocalFeed(database)}
    pump = FeedReader(subscription, feeds)
    freshness = LagReport(subscription, feeds)
    kept = [event.body for event in published(database, 1, 2)]
    lost = kept[1].replace(b'"position":2', b'"position":3')
    handle_messages(subscription, [lost])
    fake_subscriber.handled.clear()
    pump.run("sample", lambda: True)
    assert fake_subscriber.handled == [1, 2]
    assert freshness.report().current
    begin_epoch(database)
    assert freshness.report().current
    published(database, 3)
    assert freshness.report().sources[0].behind_events == 1
    pump.run("sample", lambda: True)
    assert fake_subscriber.handled == [1, 2, 3], (
        "the third is not the lost one of the same position"
    )
    assert freshness.report().current
    with database.read_only() as session:
        assert len(inbox.last_positions(session, "sub")) == 2


def test_subscriber_catches_up_from_feeds_after_database_restore(database: Database) -> None:
    fake_subscriber = FakeSubscriber(database)
    pump = FeedReader(fake_subscriber.subscription, {"sample": LocalFeed(database)})
    published(database, 1)
    pump.run("sample", lambda: True)
    assert pump.behind() == []
    begin_epoch(database)
    assert pump.behind() == ["sample"]
    with database.read_only() as session:
        cursor = session.get(Cursor, ("sub", "sample"))
    assert cursor is not None
    assert cursor.position == 1


def test_reader_resumes_from_an_epoch_whose_events_were_all_lost(database: Database) -> None:
    published(database, 1, 2)
    empty = begin_epoch(database)
    begin_epoch(database)
    published(database, 3)
    assert [entry.position for entry in LocalFeed(database).read(9, 10, epoch=empty).entries] == [3]


def test_lost_events_are_reported_until_acknowledged_even_if_they_arrive_late(
    fake_subscriber: FakeSubscriber, database: Database
) -> None:
    feeds = {"sample": LocalFeed(database)}
    finder = losses.LossFinder(fake_subscriber.subscription, feeds)
    [kept] = published(database, 1)
    begin_epoch(database)
    published(database, 2)
    FeedReader(fake_subscriber.subscription, feeds).run("sample", lambda: True)

    def deliver(*positions: int) -> list[losses.Loss]:
        lost = [kept.body.replace(b'"position":1', b'"position":%d' % at) for at in positions]
        handle_messages(fake_subscriber.subscription, lost)
        finder.find()
        return LagReport(fake_subscriber.subscription, feeds).report().lost

    assert deliver() == []
    [loss] = deliver(3, 2000)
    assert loss.epoch == kept.epoch
    assert loss.after == 1
    assert loss.count == 2
    assert deliver() == [loss]
    with database.transaction() as session:
        losses.acknowledge(session, [loss])
    assert deliver() == []
    assert [new_loss.count for new_loss in deliver(2)] == [3]


def test_sqlite_file_that_is_copied_back_begins_an_epoch(tmp_path: Path) -> None:
    file = tmp_path / "metrics.db"

    def start_and_publish() -> tuple[int, str]:
        with closing(Database(f"sqlite:///{file}", "metrics")) as database:
            migrate.upgrade(database.engine, "metrics")
            event = published(database, 1)[-1]
        return event.position, event.epoch

    start_and_publish()
    copy = file.read_bytes()
    lost_position, lost_epoch = start_and_publish()
    file.write_bytes(copy)
    position, epoch = start_and_publish()
    assert position == lost_position
    assert epoch != lost_epoch


def test_subscriber_past_the_head_is_not_current_until_an_epoch_begins(
    fake_subscriber: FakeSubscriber, database: Database
) -> None:
    feeds = {"sample": LocalFeed(database)}
    lag = LagReport(fake_subscriber.subscription, feeds)
    published(database, 1, 2)
    FeedReader(fake_subscriber.subscription, feeds).run("sample", lambda: True)
    with database.transaction() as session:
        session.execute(update(FeedHead).values(head=1))
    assert not lag.report().current
    assert not FeedProgress(lag, "sample").wait(time.monotonic(), 0.1)
    begin_epoch(database)
    assert lag.report().current
