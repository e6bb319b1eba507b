"""Event delivery in embedded mode: consumers read the producers' feeds in the same process."""

import math
import time
from collections import defaultdict
from collections.abc import Callable
from functools import partial
from threading import Event as Signal

import structlog

from infra.database import DATABASE_ERRORS, Database
from infra.events.feed import LocalFeed
from infra.events.feed_reader import FeedReader
from infra.events.losses import LossFinder
from infra.events.outbox import SEQUENCED
from infra.events.subscription import Subscription
from infra.observability import outages

log = structlog.get_logger(__name__)

POLL_INTERVAL_SECONDS = 2.0
"""How often an active service polls every feed, even if no producer has signalled new events."""

BATCH_SIZE = 100
"""Events per transaction. Kept small, because a running batch blocks all requests."""


class Bus:
    """A registry of this process's feeds and the callbacks to run on new events."""

    def __init__(self) -> None:
        self.feeds: dict[str, LocalFeed] = {}
        self._listeners: dict[str, list[Callable[[], None]]] = defaultdict(list)

    def offer(self, source: str, database: Database) -> None:
        """Register a service's feed, and wake its listeners whenever the feed grows."""
        self.feeds[source] = LocalFeed(database)

        def wake_listeners() -> None:
            for wake in self._listeners[source]:
                wake()

        database.after_commit(SEQUENCED, wake_listeners)

    def listen(self, source: str, wake: Callable[[], None]) -> None:
        """Register a callback to run whenever the given source publishes events."""
        self._listeners[source].append(wake)


BUS = Bus()


class Consumer:
    """The loop that passes new events from the local feeds to one subscription."""

    def __init__(self, subscription: Subscription, bus: Bus = BUS) -> None:
        self._subscription = subscription
        self._bus = bus
        self._reader = FeedReader(subscription, bus.feeds, BATCH_SIZE)
        self._losses = LossFinder(subscription, bus.feeds)
        self._checked_epochs: dict[str, str] = {}
        self._signal = Signal()
        self._stopping = False
        self._sources_to_read: set[str] = set()
        self._polled_at = -math.inf

    def stop(self) -> None:
        """Make `run` return after the current batch."""
        self._stopping = True
        self._signal.set()

    def run(self) -> None:
        database = outages.database(self._subscription.database.service)
        for source in self._subscription.sources:
            self._bus.listen(source, partial(self._wake, source))
        while not self._stopping:
            self._signal.clear()
            try:
                self._read_feeds()
            except DATABASE_ERRORS as error:
                database.failed(error, self)
                self._polled_at = -math.inf
            except Exception:
                log.exception("subscription_failed", subscription=self._subscription.name)
            else:
                database.succeeded(self)
            if not self._stopping:
                self._signal.wait(POLL_INTERVAL_SECONDS)

    def _wake(self, source: str) -> None:
        self._sources_to_read.add(source)
        self._signal.set()

    def _read_feeds(self) -> None:
        # Between polls, read only the feeds that signalled new events. Even an empty read costs as
        # much as handling an event.
        is_due = time.monotonic() >= self._polled_at + POLL_INTERVAL_SECONDS
        is_poll = is_due and self._subscription.database.should_poll(self._polled_at)
        if is_poll:
            self._polled_at = time.monotonic()
            self._sources_to_read.update(self._subscription.sources)
        # Events published during this round wait for the next, so they cannot starve retries.
        sources = self._sources_to_read
        self._sources_to_read = set()
        for source in sources & self._bus.feeds.keys():
            self._reader.run(source, lambda: not self._stopping)
        # No queue can deliver a lost event late, so one check in each epoch is enough.
        if self._checked_epochs != self._reader.epochs:
            self._losses.find()
            self._checked_epochs = dict(self._reader.epochs)
        if is_poll:
            self._subscription.retry()
