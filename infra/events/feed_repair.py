"""Fetches from the producers' feeds whatever the queue has not delivered.

The feed is the truth, and the queue is only the fast way to it. A queue can be purged, and a
database failover can undo the handling of events that were already acknowledged. Every service
therefore follows its feeds with a cursor, which stops at the first unhandled event. That event is
usually still on its way. If the cursor stays there, the service handles the events from the feed.

For example, the queue has lost event 8:

    at 0 s   The cursor stops at the gap 8, and the feed ends at 10.
    at 5 s   The gap is still at 8, but GRACE_SECONDS have not passed.
    at 10 s  The gap is still at 8, so all unhandled events up to 10 are handled from the feed.

Besides such *repairs*, this loop does the *catch-up*: a new queue or handler, or a restored
database, needs old events that the queue will never deliver, so they are read without waiting.
"""

import math
import time
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from threading import Event as Signal
from typing import Any, NamedTuple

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

NEVER = -math.inf
"""The time of the last check if there has been none, which makes a check due at once."""


class WatchedGap(NamedTuple):
    gap: Gap
    found_at: float
    """When the gap was first seen, according to `time.monotonic()`."""


class RepairAttempts:
    """Counts the processes that have begun a feed's current repair, in the cursor's `attempts`.

    A finished repair resets the count, so it exceeds 1 only if a process has ended during a repair.
    """

    def __init__(self, subscription: Subscription) -> None:
        self._database = subscription.database
        self._update_cursors = update(Cursor).filter_by(subscription=subscription.name)
        self._own_attempts: dict[str, int] = {}
        """For each source with an unfinished repair, which attempt this process is making."""

    def begin(self, source: str) -> int:
        """Count this process's attempt, and return its number: 1 if no process has tried before.

        If the same process tries again, as after an outage, that is not a new attempt.
        """
        if source not in self._own_attempts:
            cursor = self._update_cursors.filter_by(source=source)
            increment = cursor.values(attempts=Cursor.attempts + 1).returning(Cursor.attempts)
            with self._database.transaction() as session:
                stored_attempts = session.scalar(increment)
            # A cursor that has not been stored yet has no row to count in.
            self._own_attempts[source] = 1 if stored_attempts is None else stored_attempts
        return self._own_attempts[source]

    def finish(self, source: str) -> None:
        with self._database.transaction() as session:
            session.execute(self._update_cursors.filter_by(source=source).values(attempts=0))
        del self._own_attempts[source]


class FeedRepair:
    """The loop that checks a subscription's feeds, and repairs the gaps that it finds."""

    def __init__(self, subscription: Subscription, feeds: Mapping[str, Feed]) -> None:
        self.reader = FeedReader(subscription, feeds)
        self._subscription = subscription
        self._database = subscription.database
        self._losses = LossFinder(subscription, feeds)
        self._gaps: dict[str, WatchedGap] = {}
        """The current gap in each source's feed."""
        self._attempts = RepairAttempts(subscription)
        self._checked_at = NEVER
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
        is_round_unfinished = False
        while True:
            seconds = CATCH_UP_RETRY_SECONDS if is_round_unfinished else CHECK_INTERVAL_SECONDS
            was_woken = self._signal.wait(seconds)
            if was_woken:
                self._signal.clear()
            if self._stopping:
                return
            if was_woken or is_round_unfinished or self._is_check_due():
                is_round_unfinished = not self._run_round()

    def _run_round(self) -> bool:
        """Catch up, and check the feeds if that is due. Return whether the round was finished."""
        outage_tracker = outages.database(self._database.service)
        try:
            has_caught_up = self.catch_up()
            if self._is_check_due():
                self.check()
        except (*DATABASE_ERRORS, ProgrammingError) as error:
            # ProgrammingError means that the service has started before its tables were created.
            outage_tracker.failed(error, self)
            self._checked_at = NEVER
            return False
        outage_tracker.succeeded(self)
        return has_caught_up

    def catch_up(self) -> bool:
        """Handle the old events that the queue never held, and return whether all were read."""
        sources = self.reader.behind()
        if not sources:
            return True
        for source in sources:
            with self._isolating_failure():
                self.reader.run(source, self._is_running)
        sources_still_behind = self.reader.behind()
        return not sources_still_behind

    def check(self) -> None:
        """Advance every cursor, repair the gaps that have lasted, and look for lost events."""
        for source in self._subscription.sources:
            with self._isolating_failure():
                self._check_feed(source)
        with self._isolating_failure():
            self._losses.find()
        self._checked_at = time.monotonic()

    def _is_check_due(self) -> bool:
        has_received_events = self._subscription.received_at > self._checked_at
        is_active = bool(self._gaps) or has_received_events
        interval = CHECK_INTERVAL_SECONDS if is_active else RESTING_INTERVAL_SECONDS
        return time.monotonic() - self._checked_at >= interval

    def _is_running(self) -> bool:
        return not self._stopping

    def _check_feed(self, source: str) -> None:
        """Move a cursor to its next gap, and repair the gap if the cursor has been stuck there."""
        gap = self._move_to_gap(source)
        watched = self._gaps.get(source)
        if gap and watched and gap.position == watched.gap.position:
            # The cursor has not moved since the last check.
            if time.monotonic() - watched.found_at < GRACE_SECONDS:
                return  # Keep waiting, counted from when the gap was first seen.
            # Events that were published since the gap was found may still be on their way, so
            # handle only those that were in the feed then.
            gap = self._repair_until(source, watched.gap.head)
        if gap is None:
            self._gaps.pop(source, None)
        else:
            self._gaps[source] = WatchedGap(gap, found_at=time.monotonic())

    def _move_to_gap(self, source: str) -> Gap | None:
        """Move the cursor past the events that are handled already, without handling any."""
        return self._repair_until(source, position=0)  # Positions start at 1.

    def _repair_until(self, source: str, position: int) -> Gap | None:
        """Handle the unhandled events up to `position`, and return the next gap, if any."""
        return self.reader.advance(source, self._is_running, self._repair, handle_until=position)

    def _repair(self, source: str, missed: Sequence[Entry]) -> None:
        """Handle missed events together, or one by one if they seem to crash the process."""
        attempt = self._attempts.begin(source)
        if attempt > SUSPECT_ATTEMPTS:
            self._subscription.process_suspects(source, missed)
        else:
            handled = self._subscription.process_feed(source, missed)
            self._log_repair(source, handled)
        self._attempts.finish(source)

    def _log_repair(self, source: str, events: Sequence[Event[Any]]) -> None:
        about = {"subscription": self._subscription.name, "source": source}
        ids_by_type: dict[str, list[str]] = defaultdict(list)
        for event in events:
            # Leave out anonymous events, which have no correlation id, because the log must not
            # reveal when they came.
            if event.correlation_id:
                ids_by_type[event.type].append(event.correlation_id)
        for event_type, all_ids in ids_by_type.items():
            # A log line has room for only so many ids, so a large repair takes several lines.
            for count, ids in split_into_lines(all_ids, total=len(all_ids)):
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
