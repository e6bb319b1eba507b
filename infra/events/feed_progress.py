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
    """How far this service has come with the events of `source`, for all waiting requests.

    A waiting request starts a *poll* unless one is running. The poll reads the feed's end and moves
    `_handled_before` forward, in a thread of its own, so that a silent feed cannot extend the wait.
    """

    def __init__(self, lag_report: LagReport, source: str) -> None:
        self._lag_report = lag_report
        self._source = source
        self._readings: deque[Reading] = deque(maxlen=100)
        """The recent readings, oldest first."""
        self._handled_position = 0
        """The position up to which all events are known to be handled."""
        self._handled_before = float("-inf")
        """All events that the source committed before this `time.monotonic()` are handled."""
        self._waiting = 0
        self._poll_finished = Signal()
        """Set when the latest poll has ended. Each poll gets a new signal."""
        self._poll_finished.set()

    def wait(self, since: float, seconds: float) -> bool:
        """Wait until all events committed before `since` are handled, and return whether they are.

        `since` is a value of `time.monotonic()`. The wait lasts at most `seconds`.
        """
        deadline = time.monotonic() + seconds
        if not self._waiting:
            # Start again from the stored cursor, since a failover can undo the handling of events.
            self._handled_position = 0
        self._waiting += 1
        has_room = self._waiting <= MAX_WAITING
        try:
            while has_room and self._handled_before < since and time.monotonic() < deadline:
                self._start_poll_unless_running()
                self._poll_finished.wait(deadline - time.monotonic())
        finally:
            self._waiting -= 1
        return self._handled_before >= since

    def has_read_feed(self, since: float) -> bool:
        """Return whether the source's feed has answered after `since`, a monotonic time."""
        return bool(self._readings) and self._readings[-1].asked_at >= since

    def _start_poll_unless_running(self) -> None:
        if self._poll_finished.is_set():
            self._poll_finished = Signal()
            Thread(target=self._poll, daemon=True).start()

    def _poll(self) -> None:
        started = time.monotonic()
        try:
            # Outages are logged elsewhere. ValueError and KeyError mean another program answered.
            with suppress(OSError, ValueError, KeyError, AheadOfFeed, *DATABASE_ERRORS):
                self._measure(started)
            if self._handled_before < started:
                time.sleep(POLL_INTERVAL_SECONDS)
        finally:
            self._poll_finished.set()

    def _measure(self, now: float) -> None:
        page = self._lag_report.feeds[self._source].read(END_OF_FEED, 1)
        if self._readings and self._readings[-1].page.epoch != page.epoch:
            # Positions are not comparable across epochs.
            self._readings.clear()
            self._handled_position = 0
        self._readings.append(Reading(now, page))
        self._handled_position = self._lag_report.handled_until(
            self._source, page, self._handled_position
        )
        self._note_covered_readings()

    def _note_covered_readings(self) -> None:
        """Move `_handled_before` to the latest reading whose events have all been handled.

        Suppose that a reading has the head 120, and 2 events pending in the outbox. The relay may
        move them in one batch with 3 newer events, and they can get any of the positions 121 to
        125. Having handled 122 thus proves nothing. A head is always the end of a batch, however,
        so it is enough to have handled everything up to a head of at least 122, here 125.
        """
        heads = [reading.page.head for reading in self._readings]
        handled_heads = [head for head in heads if head <= self._handled_position]
        if not handled_heads:
            return
        highest_handled_head = max(handled_heads)
        for reading in self._readings:
            if reading.page.head + reading.page.pending <= highest_handled_head:
                self._handled_before = max(self._handled_before, reading.asked_at)
