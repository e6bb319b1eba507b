"""How current the counters are is known at any time, whoever else is away."""

from datetime import timedelta

import pytest

from infra import clock
from infra.events.feed_reader import FeedReader
from infra.events.feed_table import Page
from infra.events.lag import STALE_AFTER_SECONDS, LagSummary, LagWatch
from tests.metrics.feeds import Metrics
from tests.metrics.sample_events import registered

LONG_AGO = "2026-01-01T00:00:00Z"


@pytest.fixture
def watch(metrics: Metrics) -> LagWatch:
    """A look at metrics that has read all feeds to their ends."""
    pump = FeedReader(metrics.subscription, metrics.feeds)
    for source in metrics.feeds:
        pump.run(source, lambda: True)
    return LagWatch(metrics.subscription, metrics.feeds)


def away(_: int) -> Page:
    """The source does not answer."""
    raise ConnectionError


def rename(metrics: Metrics, version: int) -> None:
    """A unit has another name."""
    metrics.feeds["membership"].publish(*registered("1001", version, name="Annan"))


def test_who_has_handled_everything_is_current(watch: LagWatch) -> None:
    assert watch.lag == LagSummary(current=False, behind_seconds=None)
    assert watch.look() == watch.lag == LagSummary(current=True, behind_seconds=0)


def test_an_event_that_waits_too_long_makes_it_stale_until_it_is_handled(
    metrics: Metrics, watch: LagWatch
) -> None:
    watch.look()
    rename(metrics, 2)
    found = watch.look()
    assert found.behind_seconds is not None
    assert (found.current, found.behind_seconds > STALE_AFTER_SECONDS) == (False, True)
    metrics.handle(metrics.feeds["membership"].entries[-1:])
    assert watch.look().current


def test_an_event_that_was_just_published_makes_nothing_stale(
    metrics: Metrics, watch: LagWatch
) -> None:
    rename(metrics, 2)
    feed = metrics.feeds["membership"]
    just_now = clock.rfc3339(clock.now() - timedelta(seconds=2)).encode()
    last = feed.entries[-1]
    feed.entries[-1] = last._replace(body=last.body.replace(LONG_AGO.encode(), just_now))
    assert watch.look().current


def test_what_nobody_here_wants_is_waited_for_by_nobody(metrics: Metrics, watch: LagWatch) -> None:
    for _ in range(1200):
        metrics.feeds["campaign"].publish("area_expiring", {})
    assert watch.look().current
    rename(metrics, 2)
    assert not watch.look().current


def test_who_has_yet_to_read_the_feeds_is_not_current(metrics: Metrics) -> None:
    assert not LagWatch(metrics.subscription, metrics.feeds).look().current


def test_a_source_that_is_away_counts_as_when_it_last_answered(
    metrics: Metrics, watch: LagWatch
) -> None:
    metrics.feeds["campaign"].before_read = away
    assert watch.look() == LagSummary(current=False, behind_seconds=None)
    metrics.feeds["campaign"].before_read = lambda _: None
    watch.look()
    metrics.feeds["campaign"].before_read = away
    assert watch.look().current


def test_after_a_restore_what_was_handled_before_it_is_not_waited_for(
    metrics: Metrics, watch: LagWatch
) -> None:
    feed = metrics.feeds["membership"]
    feed.epoch = "second"
    assert watch.look().current
    rename(metrics, 2)
    assert not watch.look().current


def test_an_event_that_cannot_be_handled_holds_nothing_up(
    metrics: Metrics, watch: LagWatch
) -> None:
    metrics.feeds["membership"].publish("unit_changed", {"code": 7})
    assert not watch.look().current
    metrics.handle(metrics.feeds["membership"].entries[-1:])
    assert watch.look().current
