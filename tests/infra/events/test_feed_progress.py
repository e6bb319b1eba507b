"""Tests when a subscription counts as having handled what a source has committed."""

import time
from threading import Event as Signal
from unittest.mock import Mock

import pytest

from infra.database import Database
from infra.events import feed_progress
from infra.events.feed import Feed, LocalFeed
from infra.events.feed_progress import FeedProgress
from infra.events.feed_reader import FeedReader
from infra.events.lag_report import LagReport
from tests.infra.events.feeds import append, sequence
from tests.infra.fake_subscriber import FakeSubscriber, handle_messages, publish_bodies
from tests.support.process import TIMEOUT_SECONDS

pytestmark = pytest.mark.slow

SHORT_SECONDS = 0.1


def progress_of(fake_subscriber: FakeSubscriber, feed: Feed) -> FeedProgress:
    return FeedProgress(LagReport(fake_subscriber.subscription, {"sample": feed}), "sample")


@pytest.fixture
def progress(fake_subscriber: FakeSubscriber, database: Database) -> FeedProgress:
    """The progress of a subscription that has finished its first catch-up."""
    feed = LocalFeed(database)
    FeedReader(fake_subscriber.subscription, {"sample": feed}).run("sample", lambda: True)
    return progress_of(fake_subscriber, feed)


def test_subscription_is_behind_until_every_earlier_event_is_handled(
    progress: FeedProgress, fake_subscriber: FakeSubscriber, database: Database
) -> None:
    first, second = publish_bodies(database, 1, 2)
    arrival = time.monotonic()
    handle_messages(fake_subscriber.subscription, [second])
    assert not progress.wait(arrival, SHORT_SECONDS)

    handle_messages(fake_subscriber.subscription, [first])
    assert progress.wait(arrival, TIMEOUT_SECONDS)


def test_only_a_recent_answer_of_the_feed_counts_as_read(progress: FeedProgress) -> None:
    arrival = time.monotonic()
    assert not progress.has_read_feed(arrival)
    assert progress.wait(arrival, TIMEOUT_SECONDS)
    assert progress.has_read_feed(arrival)
    assert not progress.has_read_feed(time.monotonic())


def test_event_without_a_position_counts_as_behind(
    progress: FeedProgress, fake_subscriber: FakeSubscriber, database: Database
) -> None:
    append(database, 1)
    arrival = time.monotonic()
    assert not progress.wait(arrival, SHORT_SECONDS)

    sequence(database)
    handle_messages(fake_subscriber.subscription, publish_bodies(database))
    assert progress.wait(arrival, TIMEOUT_SECONDS)


def test_events_after_the_arrival_are_not_awaited(
    progress: FeedProgress, fake_subscriber: FakeSubscriber, database: Database
) -> None:
    earlier = publish_bodies(database, 1)
    arrival = time.monotonic()
    assert not progress.wait(arrival, SHORT_SECONDS)
    assert progress._poll_finished.wait(TIMEOUT_SECONDS)

    publish_bodies(database, 2)
    handle_messages(fake_subscriber.subscription, earlier)

    assert progress.wait(arrival, TIMEOUT_SECONDS)
    assert not progress.wait(time.monotonic(), SHORT_SECONDS)


def test_dead_letter_does_not_count_as_behind(
    progress: FeedProgress, fake_subscriber: FakeSubscriber, database: Database
) -> None:
    fake_subscriber.poison.add(1)
    handle_messages(fake_subscriber.subscription, publish_bodies(database, 1))

    assert progress.wait(time.monotonic(), TIMEOUT_SECONDS)


def test_silent_feed_counts_as_behind_and_does_not_extend_the_wait(
    fake_subscriber: FakeSubscriber,
) -> None:
    released = Signal()

    def hang(*_: object) -> None:
        released.wait(TIMEOUT_SECONDS)
        raise OSError

    feed = Mock(read=Mock(side_effect=hang))
    progress = progress_of(fake_subscriber, feed)
    arrival = time.monotonic()

    assert [progress.wait(arrival, SHORT_SECONDS) for _ in range(2)] == [False, False]
    assert feed.read.call_count == 1
    released.set()


def test_request_beyond_the_limit_does_not_wait(
    progress: FeedProgress, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed_progress, "MAX_WAITING", 0)

    assert not progress.wait(time.monotonic(), TIMEOUT_SECONDS)
