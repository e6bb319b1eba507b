"""Consumes a subscription's queue in batches, acknowledging each after its commit."""

import time
from collections.abc import Callable

import eventlet

from infra.database import DATABASE_ERRORS
from infra.events.feed_repair import FeedRepair
from infra.events.subscription import Message, Subscription
from infra.observability import outages, telemetry
from infra.transport.rabbitmq.connections import SILENCE_TIMEOUT_SECONDS, Nodes, time_limit
from infra.transport.rabbitmq.consumer_connection import ConsumerConnection
from infra.transport.rabbitmq.declarations import (
    bind_queue,
    declare_subscription,
    expect_exchange,
    queue_exists,
)
from infra.transport.rabbitmq.deliveries import Deliveries
from infra.transport.rabbitmq.topology import exchange_of, queue_of

SUSPECT_DELIVERIES = 5
"""The number of redeliveries after which a message is suspected of crashing the process."""

IDLE_SECONDS = 0.2
"""How long the consumer waits for messages before checking for retries and shutdown."""

BACKOFF_SECONDS = (0.2, 0.5)
DATABASE_RETRY_SECONDS = 0.5
DEAD_LETTER_INTERVAL_SECONDS = 1.0
DECLARE_TIMEOUT_SECONDS = 15.0


class Consumer:
    """Consumes a subscription's queue. If the queue is new, `repair` fetches what it missed."""

    def __init__(self, uri: str, subscription: Subscription, repair: FeedRepair) -> None:
        self._nodes = Nodes(uri)
        self._subscription = subscription
        self._repair = repair
        self._reader = repair.reader
        self._queue = queue_of(subscription.name)
        self._stopping = False
        self._failures = 0
        self._broker = outages.broker(subscription.database.service)
        self._database = outages.database(subscription.database.service)
        self._last_retry = 0.0
        self._has_bound = False
        self._count_redelivered = telemetry.REDELIVERED.labels(subscription.name).inc

    def stop(self) -> None:
        """Make `run` return after the current batch is acknowledged."""
        self._stopping = True
        self._repair.stop()

    def run(self) -> None:
        """Consume until stopped, retrying while the broker or the database is down.

        Raises DeclarationConflict if a queue or exchange exists with different properties.
        """
        while not self._stopping:
            try:
                self._consume()
            except (OSError, *DATABASE_ERRORS) as error:
                self._note_failure(error)
                eventlet.sleep(BACKOFF_SECONDS[min(self._failures, len(BACKOFF_SECONDS)) - 1])

    def _consume(self) -> None:
        connection = self._nodes.connect_with(ConsumerConnection)
        deliveries = Deliveries(
            connection, self._queue, self._subscription.read, self._count_redelivered
        )
        try:
            self._declare_queue(connection)
            self._handle_suspects(deliveries, connection.check)
            if self._stopping:
                return
            with time_limit():
                deliveries.start()
            self._nodes.answered()
            self._note_success()
            while not self._stopping:
                if messages := deliveries.take(self._subscription.batch_size, IDLE_SECONDS):
                    self._handle(messages, connection.check)
                    deliveries.acknowledge()
                self._retry_dead_letters()
        finally:
            # Before the process ends, let the last acknowledgement reach the broker.
            connection.close(SILENCE_TIMEOUT_SECONDS if self._stopping else 0)

    def _declare_queue(self, connection: ConsumerConnection) -> None:
        """Declare and bind the queue. If it is new, schedule a fetch of the events it missed."""
        with time_limit(self._nodes.answer_timeout):
            connection.open_channel()
            is_new = not queue_exists(connection, self._queue)
        # Skip the bindings if possible, because a busy cluster takes seconds to repeat them. If
        # another replica has recreated the queue, it has first scheduled a catch-up.
        if self._has_bound and not is_new and not self._reader.behind():
            return
        self._has_bound = False
        if is_new:
            # Schedule the catch-up before declaring the queue. After a crash, the queue would exist
            # and no catch-up would be scheduled.
            self._reader.mark_behind()
        with time_limit(DECLARE_TIMEOUT_SECONDS):
            # Check the exchanges first, so that a failure cannot leave behind a queue without
            # bindings.
            for source in self._subscription.sources:
                expect_exchange(connection, exchange_of(source))
            declare_subscription(connection, self._subscription.name)
            for source in self._subscription.sources:
                routing_keys = sorted(self._subscription.routing_keys(source))
                bind_queue(connection, self._queue, exchange_of(source), routing_keys)
        # A catch-up that ended before the queue was bound has missed the events in between.
        if is_new:
            self._reader.mark_behind()
        self._has_bound = True
        self._repair.wake()

    def _handle_suspects(self, deliveries: Deliveries, check: Callable[[], None]) -> None:
        """Handle messages one at a time for as long as they are suspected of causing crashes.

        A message is suspect if it has been redelivered many times. In a batch, each crash would
        count as a failed delivery for every message. The broker would eventually dead-letter the
        healthy messages too.
        """
        while not self._stopping:
            # The queue may have no leader yet: see `answer_timeout`.
            with time_limit(self._nodes.answer_timeout):
                messages, earlier_deliveries = deliveries.fetch_one()
            if messages:
                self._handle(messages, check)
                deliveries.acknowledge()
            if earlier_deliveries < SUSPECT_DELIVERIES:
                return

    def _handle(self, messages: list[Message], check: Callable[[], None]) -> None:
        """Handle the messages, retrying while the database is down.

        The messages are not requeued, because each requeue counts towards the broker's delivery
        limit. The `check` callback runs before each retry. It raises if the broker connection has
        closed.
        """
        while True:
            try:
                self._subscription.handle(messages)
            except DATABASE_ERRORS as error:
                self._note_failure(error)
                if self._stopping:
                    raise
                eventlet.sleep(DATABASE_RETRY_SECONDS)
                check()
            else:
                self._database.succeeded(self)
                self._note_success()
                return

    def _retry_dead_letters(self) -> None:
        """Retry the dead letters that are due, at most once per DEAD_LETTER_INTERVAL_SECONDS."""
        if time.monotonic() - self._last_retry < DEAD_LETTER_INTERVAL_SECONDS:
            return
        if not self._subscription.database.should_poll(self._last_retry):
            return
        self._last_retry = time.monotonic()
        try:
            self._subscription.retry()
        except DATABASE_ERRORS as error:
            self._database.failed(error, "dead letters")
        else:
            self._database.succeeded("dead letters")

    def _note_failure(self, error: Exception) -> None:
        if isinstance(error, DATABASE_ERRORS):
            # The consumer uses the database only while it is connected to the broker.
            self._broker.succeeded(self)
            self._database.failed(error, self)
        else:
            self._broker.failed(error, self)
        self._failures += 1

    def _note_success(self) -> None:
        self._broker.succeeded(self)
        self._failures = 0
