"""Caches how far event handling is behind, so that each response can say how current it is."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass

from infra.events import losses
from infra.events.feed import Feed
from infra.events.feed_reader import FeedReader
from infra.events.lag_report import AheadOfFeed, LagReport
from infra.events.subscription import Subscription
from services.metrics.counting.sources import counted_part

STALE_AFTER_SECONDS = 10.0
"""The data counts as stale when an unhandled event is older than this."""


@dataclass(frozen=True)
class LagSummary:
    """How far this service is behind in handling other services' events.

    `behind_seconds` is None until each of those services has responded once.
    """

    current: bool = False
    behind_seconds: int | None = None


class LagMonitor:
    """Measures how far event handling is behind, and caches the latest result in `lag`."""

    def __init__(self, subscription: Subscription, feeds: Mapping[str, Feed]) -> None:
        subscription = counted_part(subscription)
        self.lag = LagSummary()
        self._database = subscription.database
        self._sources = subscription.sources
        self._reader = FeedReader(subscription, feeds)
        self._report = LagReport(subscription, feeds)
        self._seconds: dict[str, float] = {}

    def may_be_behind(self) -> bool:
        """Return whether counting may lag. If the cached result says so, measure again first."""
        return not (self.lag.current or self.measure().current)

    def measure(self) -> LagSummary:
        """Measure the lag. For an unreachable source, the previous measurement is reused."""
        has_unread_feeds = bool(self._reader.behind())
        with self._database.read_only() as session:
            needs_rebuild = bool(losses.unacknowledged(session))
        try:
            for source in self._sources:
                with suppress(OSError, KeyError, ValueError):
                    self._seconds[source] = self._report.seconds_behind(source)
        except AheadOfFeed:
            needs_rebuild = True
        if len(self._seconds) == len(self._sources):
            seconds = max(self._seconds.values(), default=0.0)
            current = not (has_unread_feeds or needs_rebuild) and seconds <= STALE_AFTER_SECONDS
            self.lag = LagSummary(current, int(seconds))
        return self.lag
