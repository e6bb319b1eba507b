"""A subscription that is new to a feed, or to events of one more name, reads it from the start."""

from dataclasses import dataclass
from unittest.mock import patch

import pytest

from infra.database import Database
from infra.events import feed_table, lag_report, outbox
from infra.events.feed import LocalFeed, parse, render
from infra.events.feed_reader import FeedReader
from infra.events.lag_report import GAP_WINDOW, LagReport
from infra.events.subscription import Handler
from tests.infra.events.feeds import append, sequence
from tests.infra.samples import SampleFact, published
from tests.infra.takes import TYPE, Takes, ThingData


@dataclass(frozen=True)
class OtherHappened(SampleFact, subject="other/{number}"):
    """Something else happened."""

    number: int


@dataclass(frozen=True)
class OtherHappenedV2(SampleFact, subject="other/{number}", version=2):
    """Something else happened, told in another way."""

    number: int


def others(database: Database, *numbers: int) -> None:
    with database.transaction() as session:
        outbox.append(session, *(OtherHappened(number) for number in numbers))
    with database.transaction() as session:
        outbox.sequence(session)


def wants(takes: Takes, fact: type[SampleFact]) -> None:
    takes.subscription.add(Handler(fact.type(), ThingData(), takes.handle))


def pump_of(takes: Takes, database: Database) -> FeedReader:
    return FeedReader(takes.subscription, {"sample": LocalFeed(database)})


def read_all(pump: FeedReader) -> None:
    pump.run("sample", lambda: True)
    assert pump.behind() == []


def test_requests_run_between_two_batches(database: Database) -> None:
    takes, steps = Takes(database), list[str]()
    takes.subscription.add(Handler(TYPE, ThingData(), lambda *_: steps.append("batch")))
    published(database, 1, 2, 3)
    with patch("infra.events.feed_reader.time", sleep=lambda _: steps.append("requests")):
        read_all(FeedReader(takes.subscription, {"sample": LocalFeed(database)}, batch_size=2))
    assert steps == ["batch", "requests", "batch"]


def test_no_more_is_handled_at_once_than_the_subscription_takes(database: Database) -> None:
    takes, sizes = Takes(database), list[int]()
    takes.subscription.batch_size = 2
    takes.subscription.add(Handler(TYPE, ThingData(), lambda _, some: sizes.append(len(some))))
    published(database, 1, 2, 3, 4, 5)
    read_all(pump_of(takes, database))
    assert sizes == [2, 2, 1]


def test_a_new_name_is_read_from_the_start_of_the_feed_and_the_rest_is_not_handled_again(
    database: Database,
) -> None:
    takes = Takes(database)
    published(database, 1)
    others(database, 2)
    published(database, 3)
    read_all(pump_of(takes, database))
    assert takes.taken == [1, 3]
    wants(takes, OtherHappened)
    pump = pump_of(takes, database)
    assert pump.behind() == ["sample"]
    read_all(pump)
    assert takes.taken == [1, 3, 2]


def test_a_name_that_is_no_longer_wanted_is_no_reason_to_read_again(database: Database) -> None:
    takes = Takes(database)
    wants(takes, OtherHappened)
    others(database, 1)
    read_all(pump_of(takes, database))
    assert pump_of(Takes(database), database).behind() == []


def test_a_falling_behind_that_is_noted_does_not_hide_a_new_name(database: Database) -> None:
    takes = Takes(database)
    others(database, 1)
    read_all(pump_of(takes, database))
    wants(takes, OtherHappened)
    pump = pump_of(takes, database)
    pump.fall_behind()
    read_all(pump)
    assert takes.taken == [1]


def test_what_is_not_read_yet_makes_a_subscription_stale_however_far_back_it_is(
    database: Database,
) -> None:
    takes = Takes(database)
    others(database, 1)
    append(database, *range(GAP_WINDOW + 10))
    sequence(database, limit=5000)
    read_all(pump_of(takes, database))
    feeds = {"sample": LocalFeed(database)}
    assert LagReport(takes.subscription, feeds).report().current
    wants(takes, OtherHappened)
    report = LagReport(takes.subscription, feeds).report()
    assert not report.current
    assert report.sources[0].behind_events > 0
    read_all(pump_of(takes, database))
    assert LagReport(takes.subscription, feeds).report().current
    assert takes.taken[-1] == 1


def test_a_reader_does_not_run_after_a_feed_that_grows_meanwhile(database: Database) -> None:
    pump, looks = pump_of(Takes(database), database), iter(range(10))

    def going_on() -> bool:
        published(database, 1)
        return next(looks, None) is not None

    pump.run("sample", going_on)
    assert pump.behind() == []


def test_events_of_other_names_are_passed_over_many_at_a_time(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed_table, "SCAN_POSITIONS", 3)
    others(database, 1, 2, 3, 4)
    published(database, 5, 6)
    feed, names = LocalFeed(database), {"thing_happened"}
    pages = [feed.read(after, 1, names) for after in (0, 3, 5, 6)]
    assert [[entry.position for entry in page.entries] for page in pages] == [[], [5], [6], []]
    assert [page.next for page in pages] == [3, 5, 6, 6]


def test_whoever_is_far_behind_is_told_so_without_a_look_at_every_event(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lag_report, "BATCH_SIZE", 2)
    monkeypatch.setattr(lag_report, "MAX_MISSING", 2)
    takes = Takes(database)
    read_all(pump_of(takes, database))
    published(database, *range(5))
    others(database, 6, 7)
    report = LagReport(takes.subscription, {"sample": LocalFeed(database)}).report()
    assert report.sources[0].behind_events == 7


def test_a_second_version_has_its_own_routing_key_in_a_feed_that_is_read_over_http(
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
