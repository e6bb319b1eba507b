"""The relay: a loop that moves events from the outbox to the feed, and then publishes them.

Every replica of a producer runs a relay. Database locks preserve the order: only one replica at a
time assigns positions, and only one publishes. Positions are assigned even if the broker is down.

After each round, the relay waits in one of three ways:

- If it moved events, it pauses briefly, so that the next batch can fill (PAUSE_FACTOR).
- It then sleeps until a commit wakes it, or until it is time to poll (POLL_INTERVAL_SECONDS).
- If the round failed, it instead tries again after a delay that grows (BACKOFF_SECONDS).

The relay uses the database in every round, so it also notices the end of a database outage.
"""

import time
from collections.abc import Callable
from threading import Event as Signal
from typing import ClassVar

import structlog
from amqp import AMQPError
from sqlalchemy.exc import SQLAlchemyError

from infra.core.errors import DeclarationConflict, PublishRejected
from infra.database import BACKGROUND, UNCHANGED, Database, is_outage
from infra.events import outbox
from infra.observability import outages, telemetry

log = structlog.get_logger(__name__)

POLL_INTERVAL_SECONDS = 2.0
"""The wait between checks of the outbox in an active service. A commit wakes the relay earlier."""

PAUSE_FACTOR = 3
"""How long the relay pauses after moving events, as a multiple of the time that the move took.

Under load, the pause produces larger batches and leaves time for requests.
"""

MAX_PAUSE_SECONDS = 0.12
"""The longest pause that `PAUSE_FACTOR` can cause."""

SEQUENCE_LIMIT_SECONDS = 0.5
"""The longest time that the relay spends numbering new events before it publishes them."""

BATCH_SIZE = 5000
BACKOFF_SECONDS = (0.1, 0.2, 0.5, 1.0)


class Relay:
    """Moves committed events to the feed, then calls `deliver` to publish them.

    In embedded mode `deliver` is None, because consumers read the feed directly.
    """

    min_pause_seconds: ClassVar[float] = 0.0
    """A process can raise this to get fewer, larger batches, at the cost of later events."""

    def __init__(self, database: Database, deliver: Callable[[], None] | None = None) -> None:
        self._database = database
        self._deliver = deliver
        self._signal = Signal()
        self._stopping = False
        self._failures = 0
        """How many rounds in a row have failed."""
        self._batch_size = BATCH_SIZE
        """How many events one transaction moves. It is halved if the database refuses a batch."""
        database.after_commit(outbox.APPENDED, self.wake)

    def wake(self) -> None:
        self._signal.set()

    def stop(self) -> None:
        """Make `run` return after the current round."""
        self._stopping = True
        self._signal.set()

    def run(self) -> None:
        """Relay events until stopped. Every error is retried except DeclarationConflict."""
        while not self._stopping:
            self._signal.clear()
            started_at = time.monotonic()
            try:
                moved = self.round()
            except DeclarationConflict:
                raise
            except Exception as error:
                self._failures += 1
                self._shrink_batch_if_refused(error)
                self._report_failure(error)
                self._back_off(started_at)
            else:
                self._failures = 0
                self._report_success()
                if moved:
                    self._pause(started_at)
                self._wait_for_events(started_at)

    def round(self) -> int:
        """Move committed events to the feed and publish them. Returns the number moved."""
        deadline = time.monotonic() + SEQUENCE_LIMIT_SECONDS
        moved = 0
        while True:
            count = self._sequence()
            moved += count
            is_outbox_empty = count < self._batch_size
            if is_outbox_empty:
                # Whatever made us shrink the batches has now passed through.
                self._batch_size = BATCH_SIZE
                break
            if time.monotonic() > deadline:
                # Publish what we have, and make `run` start the next round without waiting.
                self.wake()
                break
        if self._deliver is not None:
            self._deliver()
        return moved

    def _sequence(self) -> int:
        with self._database.transaction() as session:
            session.info[BACKGROUND] = True
            count = outbox.sequence(session, self._batch_size)
            session.info[UNCHANGED] = count == 0
        telemetry.SEQUENCED.labels(self._database.service).inc(count)
        return count

    def _pause(self, round_started_at: float) -> None:
        round_seconds = time.monotonic() - round_started_at
        pause = min(PAUSE_FACTOR * round_seconds, MAX_PAUSE_SECONDS)
        time.sleep(max(pause, self.min_pause_seconds))

    def _wait_for_events(self, polled_at: float) -> None:
        """Wait until woken, or until it is time to poll. An idle service polls less often."""
        while not self._stopping:
            was_woken = self._signal.wait(POLL_INTERVAL_SECONDS)
            if was_woken or self._database.should_poll(polled_at):
                return

    def _back_off(self, round_started_at: float) -> None:
        """Wait until woken, or until the failed round is to be tried again."""
        delay = BACKOFF_SECONDS[min(self._failures, len(BACKOFF_SECONDS)) - 1]
        # Time spent waiting for an unresponsive broker counts towards the delay.
        round_seconds = time.monotonic() - round_started_at
        if not self._stopping:
            self._signal.wait(max(0.0, delay - round_seconds))

    def _shrink_batch_if_refused(self, error: Exception) -> None:
        # If the database is up but refuses the move, for example because it takes too long, fewer
        # events may succeed. Skipping events is no option, because every event must reach the feed.
        if isinstance(error, SQLAlchemyError) and not is_outage(error):
            self._batch_size = max(self._batch_size // 2, 1)

    def _report_success(self) -> None:
        service = self._database.service
        outages.database(service).succeeded(self)
        outages.broker(service).succeeded(self)
        outages.publishing(service).succeeded(self)

    def _report_failure(self, error: Exception) -> None:
        """Log a failed round as an outage of the component that caused it.

        A round uses the database, then connects to the broker, and then publishes. The error shows
        which step failed, and thereby that the steps before it work.
        """
        service = self._database.service
        if isinstance(error, SQLAlchemyError):
            outages.database(service).failed(error, self)
        elif isinstance(error, PublishRejected):
            outages.database(service).succeeded(self)
            outages.broker(service).succeeded(self)
            outages.publishing(service).failed(error, self)
        elif isinstance(error, OSError | AMQPError):
            outages.database(service).succeeded(self)
            outages.broker(service).failed(error, self)
        else:
            log.error("relay_failed", exc_info=error)
