"""Fetches from the producers' feeds whatever the queue has not delivered.

The feed is the truth, and the queue is only the fast way to it. A queue can be purged, and a
database failover can undo the handling of events that were already acknowledged. Every service
therefore follows its feeds with a cursor, which stops at the first unhandled event. That event is
usually still on its way. If the cursor stays there, the service handles the events from the feed.
"""

import math
import time
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from threading import Event as Signal
from typing import Any

import structlog
from sqlalchemy import update
from sqlalchemy.exc import ProgrammingError

from infra.database import DATABASE_ERRORS
from infra.events.cursor import Cursor
from infra.events.event import Event
from infra.events.feed import Feed
from infra.events.feed_reader import FeedReader, Gap
from infra.events.feed_table import Entry
from infra.events.losses import LossFinder
from infra.events.subscription import Subscription
from infra.observability import outages
from infra.observability.correlation_ids import split_into_lines

log = structlog.get_logger(__name__)

CHECK_INTERVAL_SECONDS = 5.0
RESTING_INTERVAL_SECONDS = 30.0
"""The time between two checks while the service receives nothing and has no gap."""

CATCH_UP_RETRY_SECONDS = 1.0

GRACE_SECONDS = 8.0
"""How long a cursor waits at an event before the event counts as missed."""

SUSPECT_ATTEMPTS = 3
"""After this many processes have ended during a repair, an event is suspected of crashing them."""


class FeedRepair:
    """The loop that checks a subscription's feeds, and repairs the gaps that it finds."""

    def __init__(self, subscription: Subscription, feeds: Mapping[str, Feed]) -> None:
        self.reader = FeedReader(subscription, feeds)
        self._subscription = subscription
        self._database = subscription.database
        self._losses = LossFinder(subscription, feeds)
        self._gaps: dict[str, tuple[Gap, float]] = {}
        """The gap in each source's feed, with the `time.monotonic()` at which it was found."""
        self._attempts: dict[str, int] = {}
        """For each source with an unfinished repair, which attempt this process is making."""
        self._checked_at = -math.inf
        self._signal = Signal()
        self._stopping = False

    def wake(self) -> None:
        """Make `run` catch up at once with the feeds that are marked as behind."""
        self._signal.set()

    def stop(self) -> None:
        self._stopping = True
        self._signal.set()

    def run(self) -> None:
        """Catch up when woken, and check the feeds regularly, until stopped."""
        database = outages.database(self._database.service)
        is_behind = False
        while True:
            seconds = CATCH_UP_RETRY_SECONDS if is_behind else CHECK_INTERVAL_SECONDS
            if self._signal.wait(seconds):
                self._signal.clear()
                is_behind = True
            if self._stopping:
                return
            if not (is_behind or self._is_check_due()):
                continue
            try:
                is_behind = not self.catch_up()
                if self._is_check_due():
                    self.check()
            except (*DATABASE_ERRORS, ProgrammingError) as error:
                # The tables are missing if the service has started before its first migration.
                database.failed(error, self)
                is_behind = True
                self._checked_at = -math.inf
            else:
                database.succeeded(self)

    def catch_up(self) -> bool:
        """Read the history that the queue never held, and return whether all of it was read.

        That concerns a new queue, a new handler and a restored database.
        """
        behind = self.reader.behind()
        for source in behind:
            with self._isolating_failure():
                self.reader.run(source, lambda: not self._stopping)
        return not (behind and self.reader.behind())

    def check(self) -> None:
        """Advance every cursor, repair the gaps that have lasted, and look for lost events."""
        for source in self._subscription.sources:
            with self._isolating_failure():
                self._check_feed(source)
        with self._isolating_failure():
            self._losses.find()
        self._checked_at = time.monotonic()

    def _is_check_due(self) -> bool:
        is_active = self._gaps or self._subscription.received_at > self._checked_at
        interval = CHECK_INTERVAL_SECONDS if is_active else RESTING_INTERVAL_SECONDS
        return time.monotonic() - self._checked_at >= interval

    def _check_feed(self, source: str) -> None:
        advance = partial(self.reader.advance, source, lambda: not self._stopping, self._repair)
        gap = advance(handle_until=0)
        if gap is not None and source in self._gaps:
            earlier, found_at = self._gaps[source]
            if gap.position == earlier.position:
                if time.monotonic() - found_at < GRACE_SECONDS:
                    return
                # Events that were published since the gap was found may still be on their way.
                gap = advance(handle_until=earlier.head)
        if gap is None:
            self._gaps.pop(source, None)
        else:
            self._gaps[source] = gap, time.monotonic()

    def _repair(self, source: str, missed: Sequence[Entry]) -> None:
        """Handle missed events, counting attempts so that none can crash the process for ever."""
        cursor = update(Cursor).filter_by(subscription=self._subscription.name, source=source)
        if source not in self._attempts:
            counting = cursor.values(attempts=Cursor.attempts + 1).returning(Cursor.attempts)
            with self._database.transaction() as session:
                self._attempts[source] = session.scalar(counting) or 1
        if self._attempts[source] > SUSPECT_ATTEMPTS:
            self._subscription.process_suspects(source, missed)
        else:
            self._log_repair(source, self._subscription.process_feed(source, missed))
        with self._database.transaction() as session:
            session.execute(cursor.values(attempts=0))
        del self._attempts[source]

    def _log_repair(self, source: str, events: Sequence[Event[Any]]) -> None:
        about = {"subscription": self._subscription.name, "source": source}
        ids_by_type: dict[str, list[str]] = defaultdict(list)
        for event in events:
            # An anonymous event has no correlation id, and the log must not say when it came.
            if event.correlation_id:
                ids_by_type[event.type].append(event.correlation_id)
        for event_type, all_ids in ids_by_type.items():
            for count, ids in split_into_lines(all_ids, len(all_ids)):
                log.warning(
                    "events_repaired", **about, type=event_type, count=count, correlation_ids=ids
                )

    @contextmanager
    def _isolating_failure(self) -> Iterator[None]:
        """Keep the failure of one feed from holding up the others."""
        try:
            yield
        except DATABASE_ERRORS:
            raise
        except OSError:
            pass  # The feed has logged its outage.
        except Exception:
            log.exception("subscription_failed", subscription=self._subscription.name)
