"""Lets requests wait until this service has handled the events that another service has sent.

For example, an officer creates a unit and at once plans an activity in it. Campaign does not know
the unit yet, so the request waits. We read membership's feed, which ends at 120, and let the
request continue as soon as campaign has handled all events up to 120.
"""

import time
from collections import deque
from contextlib import suppress
from threading import Event as Signal
from threading import Thread
from typing import NamedTuple

from infra.database import DATABASE_ERRORS
from infra.events.feed import END_OF_FEED
from infra.events.feed_table import Page
from infra.events.lag_report import AheadOfFeed, LagReport

POLL_INTERVAL_SECONDS = 0.05

MAX_WAITING = 100
"""At most this many requests wait for events at once, so that an outage cannot block them all."""


class Reading(NamedTuple):
    """The end of the source's feed, and the `time.monotonic()` at which we asked for it."""

    asked_at: float
    page: Page


class FeedProgress:
    """Lets requests wait until this service has handled another service's events.

    One background thread at a time checks the progress for all waiting requests, so a feed that
    does not answer cannot extend the wait.
    """

    def __init__(self, lag_report: LagReport, source: str) -> None:
        self._lag_report = lag_report
        self._source = source
        self._readings: deque[Reading] = deque(maxlen=100)
        """The recent readings, oldest first."""
        self._handled = 0
        """The position up to which all events are known to be handled."""
        self._current_at = float("-inf")
        """The time up to which all of the source service's events are known to be handled."""
        self._waiting = 0
        self._measured = Signal()
        """Set while no thread is measuring, so that one waiting request starts the next."""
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
        return bool(self._readings) and self._readings[-1].asked_at >= since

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
        page = self._lag_report.feeds[self._source].read(END_OF_FEED, 1)
        if self._readings and self._readings[-1].page.epoch != page.epoch:
            # Positions are not comparable across epochs.
            self._readings.clear()
            self._handled = 0
        self._readings.append(Reading(now, page))
        self._handled = self._lag_report.handled_until(self._source, page, self._handled)
        # A reading of head 120 with 2 pending events, still in the outbox, is not covered once 122
        # is handled: later events may take 121 and 122 in the same batch. It is covered once we
        # have seen a head of at least 122, such as 125, and have handled everything up to that.
        heads = [reading.page.head for reading in self._readings]
        handled_heads = [head for head in heads if head <= self._handled]
        if not handled_heads:
            return
        highest_handled_head = max(handled_heads)
        for reading in self._readings:
            if reading.page.head + reading.page.pending <= highest_handled_head:
                self._current_at = max(self._current_at, reading.asked_at)
