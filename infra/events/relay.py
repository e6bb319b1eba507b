"""The relay: a loop that moves events from the outbox to the feed, and then publishes them.

Every replica of a producer runs a relay. Database locks preserve the order: only one replica at a
time assigns positions, and only one publishes. Positions are assigned even if the broker is down.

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
        self._batch_size = BATCH_SIZE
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
            wait = POLL_INTERVAL_SECONDS
            started = time.monotonic()
            try:
                moved = self.round()
            except DeclarationConflict:
                raise
            except Exception as error:
                self._report(error)
                # Time spent waiting for an unresponsive broker counts towards the backoff.
                wait = max(0.0, self._back_off() - (time.monotonic() - started))
            else:
                outages.database(self._database.service).succeeded(self)
                outages.broker(self._database.service).succeeded(self)
                outages.publishing(self._database.service).succeeded(self)
                self._failures = 0
                if moved:
                    pause = min(PAUSE_FACTOR * (time.monotonic() - started), MAX_PAUSE_SECONDS)
                    time.sleep(max(pause, self.min_pause_seconds))
            self._wait(wait, started)

    def _wait(self, seconds: float, polled_at: float) -> None:
        """Wait until woken, or until it is time to poll. A failed round is retried on time."""
        while not self._stopping and not self._signal.wait(seconds):
            if self._failures or self._database.should_poll(polled_at):
                return

    def round(self) -> int:
        """Move committed events to the feed and publish them. Returns the number moved."""
        deadline = time.monotonic() + SEQUENCE_LIMIT_SECONDS
        count = self._sequence()
        moved = count
        while count == self._batch_size:
            if time.monotonic() > deadline:
                self.wake()
                break
            count = self._sequence()
            moved += count
        if count < self._batch_size:
            self._batch_size = BATCH_SIZE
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

    def _report(self, error: Exception) -> None:
        """Log a failure to relay events as an outage of the component that caused it."""
        service = self._database.service
        database = outages.database(service)
        broker = outages.broker(service)
        if isinstance(error, SQLAlchemyError):
            down = database
            if not is_outage(error):
                # An event cannot be left out of the feed, but a smaller batch may be accepted.
                self._batch_size = max(self._batch_size // 2, 1)
        elif isinstance(error, PublishRejected):
            down = outages.publishing(service)
        elif isinstance(error, OSError | AMQPError):
            down = broker
        else:
            log.error("relay_failed", exc_info=error)
            return
        # Only the steps before the failed one have succeeded.
        for earlier in (database, broker):
            if earlier is down:
                break
            earlier.succeeded(self)
        down.failed(error, self)

    def _back_off(self) -> float:
        self._failures += 1
        return BACKOFF_SECONDS[min(self._failures, len(BACKOFF_SECONDS)) - 1]
