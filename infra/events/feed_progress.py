"""Lets requests wait until this service has handled the events that another service has sent."""

import time
from collections import deque
from contextlib import suppress
from threading import Event as Signal
from threading import Thread

from infra.database import DATABASE_ERRORS
from infra.events.feed import END_OF_FEED
from infra.events.feed_table import Page
from infra.events.lag_report import AheadOfFeed, LagReport

POLL_INTERVAL_SECONDS = 0.05

MAX_WAITING = 100
"""At most this many requests wait for events at once, so that an outage cannot block them all."""


class FeedProgress:
    """Lets requests wait until this service has handled another service's events.

    One background thread at a time checks the progress for all waiting requests, so a feed that
    does not answer cannot extend the wait.
    """

    def __init__(self, lag_report: LagReport, source: str) -> None:
        self._lag_report = lag_report
        self._source = source
        self._heads: deque[tuple[float, Page]] = deque(maxlen=100)
        """Recent readings of the feed's last position, each with the time it was requested."""
        self._handled = 0
        self._current_at = float("-inf")
        """The time up to which all of the source service's events are known to be handled."""
        self._waiting = 0
        self._measured = Signal()
        self._measured.set()

    def wait(self, since: float, seconds: float) -> bool:
        """Wait until all events committed before `since` are handled, and return whether they are.

        `since` is a value of `time.monotonic()`. The wait lasts at most `seconds`.
        """
        deadline = time.monotonic() + seconds
        if not self._waiting:
            # Start again from the stored cursor, since a failover can undo the handling of events.
            self._handled = 0
        self._waiting += 1
        has_room = self._waiting <= MAX_WAITING
        try:
            while has_room and self._current_at < since and time.monotonic() < deadline:
                if self._measured.is_set():
                    self._measured = Signal()
                    Thread(target=self._poll, daemon=True).start()
                self._measured.wait(deadline - time.monotonic())
        finally:
            self._waiting -= 1
        return self._current_at >= since

    def has_read_feed(self, since: float) -> bool:
        """Return whether the source's feed has answered after `since`, a monotonic time."""
        return bool(self._heads) and self._heads[-1][0] >= since

    def _poll(self) -> None:
        started = time.monotonic()
        try:
            # Outages are logged elsewhere. ValueError and KeyError mean another program answered.
            with suppress(OSError, ValueError, KeyError, AheadOfFeed, *DATABASE_ERRORS):
                self._measure(started)
            if self._current_at < started:
                time.sleep(POLL_INTERVAL_SECONDS)
        finally:
            self._measured.set()

    def _measure(self, now: float) -> None:
        head = self._lag_report.feeds[self._source].read(END_OF_FEED, 1)
        if self._heads and self._heads[-1][1].epoch != head.epoch:
            # Positions are not comparable across epochs.
            self._heads.clear()
            self._handled = 0
        self._heads.append((now, head))
        self._handled = self._lag_report.handled_until(self._source, head, self._handled)
        # Pending events get their positions together with later events, in any order. So they are
        # handled only when a whole head that includes them is.
        reached = max((end.head for _, end in self._heads if end.head <= self._handled), default=-1)
        for asked_at, end in self._heads:
            if end.head + end.pending <= reached:
                self._current_at = max(self._current_at, asked_at)
