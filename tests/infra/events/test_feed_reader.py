"""Tests how a subscriber catches up by reading a publisher's event feed."""

from dataclasses import dataclass
from unittest.mock import patch

import pytest

from infra.database import Database
from infra.events import feed_table, lag_report, outbox
from infra.events.feed import LocalFeed, parse
from infra.events.feed_reader import FeedReader
from infra.events.feed_responses import render
from infra.events.lag_report import LagReport
from infra.events.subscription import Handler
from tests.infra.events.feeds import append, sequence
from tests.infra.fake_subscriber import TYPE, FakeSubscriber, ThingData
from tests.infra.samples import SampleEvent, published


@dataclass(frozen=True)
class OtherHappened(SampleEvent, subject="other/{number}"):
    """A second sample event type."""

    number: int


@dataclass(frozen=True)
class OtherHappenedV2(SampleEvent, subject="other/{number}", version=2):
    """Version 2 of `OtherHappened`."""

    number: int


def publish_others(database: Database, *numbers: int) -> None:
    with database.transaction() as session:
        outbox.append(session, *(OtherHappened(number) for number in numbers))
    with database.transaction() as session:
        outbox.sequence(session)


def subscribe(fake_subscriber: FakeSubscriber, event_class: type[SampleEvent]) -> None:
    fake_subscriber.subscription.add(Handler(event_class.type(), ThingData, fake_subscriber.handle))


def reader_of(fake_subscriber: FakeSubscriber, database: Database) -> FeedReader:
    return FeedReader(fake_subscriber.subscription, {"sample": LocalFeed(database)})


def catch_up(reader: FeedReader) -> None:
    reader.run("sample", lambda: True)
    assert reader.behind() == []


def test_reader_yields_to_other_threads_between_batches(database: Database) -> None:
    fake_subscriber = FakeSubscriber(database)
    steps = list[str]()
    fake_subscriber.subscription.add(Handler(TYPE, ThingData, lambda *_: steps.append("batch")))
    published(database, 1, 2, 3)
    with patch("infra.events.cursor.time", sleep=lambda _: steps.append("requests")):
        catch_up(
            FeedReader(fake_subscriber.subscription, {"sample": LocalFeed(database)}, batch_size=2)
        )
    assert steps == ["batch", "requests", "batch"]


def test_reader_respects_subscription_batch_size(database: Database) -> None:
    fake_subscriber = FakeSubscriber(database)
    sizes = list[int]()
    fake_subscriber.subscription.batch_size = 2
    fake_subscriber.subscription.add(
        Handler(TYPE, ThingData, lambda _, some: sizes.append(len(some)))
    )
    published(database, 1, 2, 3, 4, 5)
    catch_up(reader_of(fake_subscriber, database))
    assert sizes == [2, 2, 1]


def test_new_event_type_is_backfilled_without_duplicates(
    database: Database,
) -> None:
    fake_subscriber = FakeSubscriber(database)
    published(database, 1)
    publish_others(database, 2)
    published(database, 3)
    catch_up(reader_of(fake_subscriber, database))
    assert fake_subscriber.handled == [1, 3]
    subscribe(fake_subscriber, OtherHappened)
    reader = reader_of(fake_subscriber, database)
    assert reader.behind() == ["sample"]
    catch_up(reader)
    assert fake_subscriber.handled == [1, 3, 2]


def test_unsubscribing_from_event_type_does_not_reread_feed(database: Database) -> None:
    fake_subscriber = FakeSubscriber(database)
    subscribe(fake_subscriber, OtherHappened)
    publish_others(database, 1)
    catch_up(reader_of(fake_subscriber, database))
    assert reader_of(FakeSubscriber(database), database).behind() == []


def test_new_event_type_is_backfilled_when_reader_is_behind(database: Database) -> None:
    fake_subscriber = FakeSubscriber(database)
    publish_others(database, 1)
    catch_up(reader_of(fake_subscriber, database))
    subscribe(fake_subscriber, OtherHappened)
    reader = reader_of(fake_subscriber, database)
    reader.mark_behind()
    catch_up(reader)
    assert fake_subscriber.handled == [1]


@pytest.mark.slow
def test_lag_includes_old_events_of_newly_subscribed_type(
    database: Database,
) -> None:
    fake_subscriber = FakeSubscriber(database)
    publish_others(database, 1)
    append(database, *range(2100))
    sequence(database, limit=5000)
    catch_up(reader_of(fake_subscriber, database))
    feeds = {"sample": LocalFeed(database)}
    assert LagReport(fake_subscriber.subscription, feeds).report().current
    subscribe(fake_subscriber, OtherHappened)
    report = LagReport(fake_subscriber.subscription, feeds).report()
    assert not report.current
    assert report.sources[0].behind_events > 0
    catch_up(reader_of(fake_subscriber, database))
    assert LagReport(fake_subscriber.subscription, feeds).report().current
    assert fake_subscriber.handled[-1] == 1


def test_reader_finishes_even_if_feed_keeps_growing(database: Database) -> None:
    reader = reader_of(FakeSubscriber(database), database)
    looks = iter(range(10))

    def going_on() -> bool:
        published(database, 1)
        return next(looks, None) is not None

    reader.run("sample", going_on)
    assert reader.behind() == []


def test_feed_is_not_searched_beyond_the_scan_limit(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed_table, "SCAN_POSITIONS", 3)
    publish_others(database, 1, 2, 3, 4)
    published(database, 5, 6)
    feed = LocalFeed(database)
    names = {"thing_happened"}
    pages = [feed.read(after, 1, names) for after in (0, 3, 5, 6)]
    assert [[entry.position for entry in page.entries] for page in pages] == [[], [5], [6], []]
    assert [page.next for page in pages] == [3, 5, 6, 6]


def test_large_lag_is_estimated_from_all_remaining_events(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lag_report, "BATCH_SIZE", 2)
    monkeypatch.setattr(lag_report, "MAX_PAGES", 1)
    fake_subscriber = FakeSubscriber(database)
    catch_up(reader_of(fake_subscriber, database))
    published(database, *range(5))
    publish_others(database, 6, 7)
    report = LagReport(fake_subscriber.subscription, {"sample": LocalFeed(database)}).report()
    assert report.sources[0].behind_events == 7


def test_event_name_keeps_its_version_when_page_is_serialised(
    database: Database,
) -> None:
    with database.transaction() as session:
        outbox.append(session, OtherHappened(1), OtherHappenedV2(2))
    with database.transaction() as session:
        outbox.sequence(session)
    page = LocalFeed(database).read(0, 10)
    names = ["other_happened", "other_happened.v2"]
    assert [entry.name for entry in page.entries] == names
    assert [entry.name for entry in parse(render(page)).entries] == names
