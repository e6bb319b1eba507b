"""Tests the reported counter lag, including when an event source is unreachable."""

from datetime import timedelta

import pytest

from infra.events.feed_reader import FeedReader
from infra.events.feed_table import Page
from infra.localisation import clock
from services.metrics.goals.lag import STALE_AFTER_SECONDS, LagMonitor, LagSummary
from tests.metrics.factories import registered
from tests.metrics.feeds import Metrics

LONG_AGO = "2026-01-01T00:00:01Z"


@pytest.fixture
def watch(metrics: Metrics) -> LagMonitor:
    """A LagMonitor for a metrics service that has read all feeds to the end."""
    pump = FeedReader(metrics.subscription, metrics.feeds)
    for source in metrics.feeds:
        pump.run(source, lambda: True)
    return LagMonitor(metrics.subscription, metrics.feeds)


def raise_connection_error(_: int) -> Page:
    """Simulate an unreachable event source."""
    raise ConnectionError


def rename(metrics: Metrics, version: int) -> None:
    """Publish an event that renames a branch."""
    metrics.feeds["membership"].publish(*registered("1001", version, name="Annan"))


def test_lag_is_zero_when_all_events_are_handled(watch: LagMonitor) -> None:
    assert watch.lag == LagSummary(current=False, behind_seconds=None)
    assert watch.measure() == watch.lag == LagSummary(current=True, behind_seconds=0)


def test_old_unhandled_event_marks_counters_stale_until_handled(
    metrics: Metrics, watch: LagMonitor
) -> None:
    watch.measure()
    rename(metrics, 2)
    lag = watch.measure()
    assert lag.behind_seconds is not None
    assert lag.current is False
    assert lag.behind_seconds > STALE_AFTER_SECONDS
    metrics.handle(metrics.feeds["membership"].entries[-1:])
    assert watch.measure().current


def test_recent_unhandled_event_does_not_mark_counters_stale(
    metrics: Metrics, watch: LagMonitor
) -> None:
    rename(metrics, 2)
    feed = metrics.feeds["membership"]
    just_now = clock.rfc3339(clock.now() - timedelta(seconds=2)).encode()
    last = feed.entries[-1]
    feed.entries[-1] = last._replace(body=last.body.replace(LONG_AGO.encode(), just_now))
    assert watch.measure().current


def test_events_without_subscription_do_not_count_as_lag(
    metrics: Metrics, watch: LagMonitor
) -> None:
    for _ in range(1200):
        metrics.feeds["campaign"].publish("area_released", {})
    assert watch.measure().current
    rename(metrics, 2)
    assert not watch.measure().current


def test_counters_are_not_current_before_feeds_are_read(metrics: Metrics) -> None:
    assert not LagMonitor(metrics.subscription, metrics.feeds).measure().current


def test_report_may_be_behind_until_every_source_has_answered(
    metrics: Metrics, watch: LagMonitor
) -> None:
    assert not watch.may_be_behind()
    assert LagMonitor(metrics.subscription, {}).may_be_behind()


def test_unreachable_source_keeps_its_last_known_lag(metrics: Metrics, watch: LagMonitor) -> None:
    metrics.feeds["campaign"].before_read = raise_connection_error
    assert watch.measure() == LagSummary(current=False, behind_seconds=None)
    metrics.feeds["campaign"].before_read = lambda _: None
    watch.measure()
    metrics.feeds["campaign"].before_read = raise_connection_error
    assert watch.measure().current


def test_old_events_do_not_count_as_lag_after_database_restore(
    metrics: Metrics, watch: LagMonitor
) -> None:
    feed = metrics.feeds["membership"]
    feed.epoch = "second"
    assert watch.measure().current
    rename(metrics, 2)
    assert not watch.measure().current


def test_dead_lettered_event_does_not_count_as_lag(metrics: Metrics, watch: LagMonitor) -> None:
    metrics.feeds["membership"].publish("unit_changed", {"code": 7})
    assert not watch.measure().current
    metrics.handle(metrics.feeds["membership"].entries[-1:])
    assert watch.measure().current


def test_counters_are_not_current_while_they_are_ahead_of_a_feed(
    metrics: Metrics, watch: LagMonitor
) -> None:
    assert watch.measure().current
    metrics.feeds["membership"].entries.pop()
    assert not watch.measure().current
