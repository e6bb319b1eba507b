"""Tests that a subscription finds and handles the events that its queue has not delivered."""

from collections.abc import Sequence
from unittest.mock import Mock

import pytest
from structlog.testing import capture_logs

from infra.database import Database
from infra.events import dead_letters, feed_repair, inbox
from infra.events.event import Event
from infra.events.feed import LocalFeed
from infra.events.feed_repair import SUSPECT_ATTEMPTS, FeedRepair
from infra.events.lag_report import LagReport, SourceLag
from infra.events.subscription import Handler
from tests.infra.events.feeds import append, sequence
from tests.infra.takes import TYPE, Takes, ThingData, bodies, letters, process


def start(takes: Takes) -> FeedRepair:
    repair = FeedRepair(takes.subscription, {"sample": LocalFeed(takes.subscription.database)})
    assert repair.catch_up()
    return repair


def find_and_repair(repair: FeedRepair) -> None:
    repair.check()
    repair.check()


def lag_of(takes: Takes) -> SourceLag:
    feeds = {"sample": LocalFeed(takes.subscription.database)}
    return LagReport(takes.subscription, feeds).report().sources[0]


@pytest.fixture
def repair(takes: Takes, monkeypatch: pytest.MonkeyPatch) -> FeedRepair:
    """The repair loop of a subscription, which repairs a gap the second time that it sees it."""
    monkeypatch.setattr(feed_repair, "GRACE_SECONDS", 0)
    return start(takes)


@pytest.mark.slow
def test_old_gaps_stay_in_the_lag_until_they_are_repaired(
    repair: FeedRepair, takes: Takes, database: Database
) -> None:
    last = 4 * inbox.BLOCK_POSITIONS
    missed = [inbox.BLOCK_POSITIONS + 1, last - 7]
    append(database, *range(1, last + 1))
    sequence(database, last)
    process(takes.subscription, [b for n, b in enumerate(bodies(database), 1) if n not in missed])
    takes.taken.clear()

    repair.check()
    assert (lag_of(takes).position, lag_of(takes).behind_events) == (missed[0] - 1, 2)
    with capture_logs() as lines:
        repair.check()

    assert takes.taken == missed
    assert lag_of(takes) == SourceLag("sample", last, last, 0, 0.0)
    repairs = [line for line in lines if line["event"] == "events_repaired"]
    assert [(line["type"], len(line["correlation_ids"])) for line in repairs] == [(TYPE, 1)] * 2


def test_recent_event_is_left_to_the_queue(takes: Takes, database: Database) -> None:
    repair = start(takes)
    bodies(database, 1)
    find_and_repair(repair)
    assert takes.taken == []


def test_backlog_is_left_to_the_queue_while_it_moves(
    repair: FeedRepair, takes: Takes, database: Database
) -> None:
    first, *_ = bodies(database, 1, 2, 3)
    repair.check()
    process(takes.subscription, [first])
    repair.check()
    assert takes.taken == [1]

    bodies(database, 4)
    repair.check()
    assert takes.taken == [1, 2, 3]


def test_discarded_dead_letter_is_not_revived(
    repair: FeedRepair, takes: Takes, database: Database
) -> None:
    takes.poison.add(2)
    process(takes.subscription, bodies(database, 1, 2, 3)[1:2])
    with database.transaction() as session:
        dead_letters.discard(session, "sub", dead_letters.Selection())
    takes.poison.clear()
    find_and_repair(repair)
    assert (takes.taken, letters(database)) == ([1, 3], [])


def test_source_that_is_down_does_not_hold_up_the_others(takes: Takes, database: Database) -> None:
    takes.subscription.add(Handler("absent.thing_happened.v1", ThingData, takes.handle))
    bodies(database, 1)
    feeds = {"absent": Mock(read=Mock(side_effect=OSError)), "sample": LocalFeed(database)}
    repair = FeedRepair(takes.subscription, feeds)

    assert not repair.catch_up()
    assert (takes.taken, repair.reader.behind()) == ([1], ["absent"])


@pytest.mark.usefixtures("repair")
def test_event_that_crashes_the_process_becomes_a_dead_letter(
    takes: Takes, database: Database
) -> None:
    def crash_on_two(_session: object, events: Sequence[Event[ThingData]]) -> None:
        if 2 in (numbers := [event.data.number for event in events]):
            raise SystemExit
        takes.taken += numbers

    takes.subscription.add(Handler(TYPE, ThingData, crash_on_two))
    _, culprit, _ = bodies(database, 1, 2, 3)
    for _ in range(SUSPECT_ATTEMPTS + 1):
        with pytest.raises(SystemExit):
            find_and_repair(start(takes))
    find_and_repair(start(takes))

    assert takes.taken == [1, 3]
    assert [(each.body, each.exhausted) for each in letters(database)] == [(culprit, True)]
