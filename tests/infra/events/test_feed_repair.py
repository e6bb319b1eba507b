"""Tests that a subscription finds and handles the events that its queue has not delivered."""

from collections.abc import Sequence
from datetime import timedelta
from unittest.mock import Mock

import pytest
from sqlalchemy.exc import ProgrammingError
from structlog.testing import capture_logs

from infra.database import Database
from infra.events import dead_letter_admin, feed_repair, inbox, outbox
from infra.events.event import Event
from infra.events.feed import LocalFeed
from infra.events.feed_repair import SUSPECT_ATTEMPTS, FeedRepair
from infra.events.lag_report import LagReport, SourceLag
from infra.events.subscription import Handler
from infra.localisation import clock
from tests.infra.events.feeds import append, sequence
from tests.infra.fake_subscriber import (
    TYPE,
    FakeSubscriber,
    ThingData,
    handle_messages,
    publish_bodies,
    stored_dead_letters,
)
from tests.infra.samples import ThingUntold


def start(fake_subscriber: FakeSubscriber) -> FeedRepair:
    repair = FeedRepair(
        fake_subscriber.subscription, {"sample": LocalFeed(fake_subscriber.subscription.database)}
    )
    assert repair.catch_up()
    return repair


def find_and_repair(repair: FeedRepair) -> None:
    """Check twice: the first check finds a gap, and the second repairs it if it is old enough."""
    repair.check()
    repair.check()


def lag_of(fake_subscriber: FakeSubscriber) -> SourceLag:
    feeds = {"sample": LocalFeed(fake_subscriber.subscription.database)}
    return LagReport(fake_subscriber.subscription, feeds).report().sources[0]


@pytest.fixture
def repair(fake_subscriber: FakeSubscriber, monkeypatch: pytest.MonkeyPatch) -> FeedRepair:
    """The repair loop of a subscription, which repairs a gap the second time that it sees it."""
    monkeypatch.setattr(feed_repair, "GRACE_SECONDS", 0)
    return start(fake_subscriber)


def test_lag_of_anonymous_event_is_not_measured_from_midnight(
    fake_subscriber: FakeSubscriber, database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    fake_subscriber.subscription.add(Handler(ThingUntold.type(), ThingData, fake_subscriber.handle))
    noon = clock.start_of(clock.today()) + timedelta(hours=12)
    monkeypatch.setattr(clock, "now", lambda: noon)
    with database.transaction() as session:
        outbox.append(session, ThingUntold(1))
    sequence(database)

    assert lag_of(fake_subscriber).behind_seconds == 0
    monkeypatch.setattr(clock, "now", lambda: noon + timedelta(seconds=30))
    assert lag_of(fake_subscriber).behind_seconds == 30


@pytest.mark.slow
def test_old_gaps_stay_in_the_lag_until_they_are_repaired(
    repair: FeedRepair, fake_subscriber: FakeSubscriber, database: Database
) -> None:
    last = 4 * inbox.BLOCK_POSITIONS
    missed = [inbox.BLOCK_POSITIONS + 1, last - 7]
    append(database, *range(1, last + 1))
    sequence(database, last)
    handle_messages(
        fake_subscriber.subscription,
        [b for n, b in enumerate(publish_bodies(database), 1) if n not in missed],
    )
    fake_subscriber.handled.clear()

    repair.check()
    assert lag_of(fake_subscriber).position == missed[0] - 1
    assert lag_of(fake_subscriber).behind_events == 2
    with capture_logs() as lines:
        repair.check()

    assert fake_subscriber.handled == missed
    assert lag_of(fake_subscriber) == SourceLag("sample", last, last, 0, 0.0)
    repairs = [line for line in lines if line["event"] == "events_repaired"]
    assert [(line["type"], len(line["correlation_ids"])) for line in repairs] == [(TYPE, 1)] * 2


def test_recent_event_is_left_to_the_queue(
    fake_subscriber: FakeSubscriber, database: Database
) -> None:
    repair = start(fake_subscriber)
    publish_bodies(database, 1)
    find_and_repair(repair)
    assert fake_subscriber.handled == []


def test_backlog_is_left_to_the_queue_while_it_moves(
    repair: FeedRepair, fake_subscriber: FakeSubscriber, database: Database
) -> None:
    first, *_ = publish_bodies(database, 1, 2, 3)
    repair.check()
    handle_messages(fake_subscriber.subscription, [first])
    repair.check()
    assert fake_subscriber.handled == [1]

    # The cursor has not moved since the last check, so 2 and 3 are repaired. Event 4 is newer than
    # that check, and may still arrive.
    publish_bodies(database, 4)
    repair.check()
    assert fake_subscriber.handled == [1, 2, 3]


def test_discarded_dead_letter_is_not_revived(
    repair: FeedRepair, fake_subscriber: FakeSubscriber, database: Database
) -> None:
    fake_subscriber.poison.add(2)
    handle_messages(fake_subscriber.subscription, publish_bodies(database, 1, 2, 3)[1:2])
    with database.transaction() as session:
        read = fake_subscriber.subscription.read
        dead_letter_admin.discard(session, "sub", dead_letter_admin.Selection(), read)
    fake_subscriber.poison.clear()
    find_and_repair(repair)
    assert fake_subscriber.handled == [1, 3]
    assert stored_dead_letters(database) == []


def test_source_that_is_down_does_not_hold_up_the_others(
    fake_subscriber: FakeSubscriber, database: Database
) -> None:
    fake_subscriber.subscription.add(
        Handler("absent.thing_happened.v1", ThingData, fake_subscriber.handle)
    )
    publish_bodies(database, 1)
    feeds = {"absent": Mock(read=Mock(side_effect=OSError)), "sample": LocalFeed(database)}
    repair = FeedRepair(fake_subscriber.subscription, feeds)

    assert not repair.catch_up()
    assert fake_subscriber.handled == [1]
    assert repair.reader.behind() == ["absent"]


@pytest.mark.usefixtures("repair")
def test_event_that_crashes_the_process_becomes_a_dead_letter(
    fake_subscriber: FakeSubscriber, database: Database
) -> None:
    def crash_on_two(_session: object, events: Sequence[Event[ThingData]]) -> None:
        if 2 in (numbers := [event.data.number for event in events]):
            raise SystemExit
        fake_subscriber.handled += numbers

    fake_subscriber.subscription.add(Handler(TYPE, ThingData, crash_on_two))
    _, culprit, _ = publish_bodies(database, 1, 2, 3)
    for _ in range(SUSPECT_ATTEMPTS + 1):
        with pytest.raises(SystemExit):
            find_and_repair(start(fake_subscriber))
    find_and_repair(start(fake_subscriber))

    assert fake_subscriber.handled == [1, 3]
    assert [
        (dead_letter.body, dead_letter.exhausted) for dead_letter in stored_dead_letters(database)
    ] == [(culprit, True)]


def test_loop_outlives_a_database_that_is_not_migrated(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("infra.events.feed_repair.outages", outages := Mock())
    repair = FeedRepair(Mock(), {})
    repair.reader = Mock(**{"behind.side_effect": ProgrammingError("", None, Exception())})
    outages.database.return_value.failed.side_effect = lambda *_: repair.stop()
    repair.wake()
    repair.run()
    assert repair.reader.behind.call_count == 1
