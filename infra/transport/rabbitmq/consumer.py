"""Consumes a subscription's queue in batches, acknowledging each after its commit.

On each connection, the consumer declares its queue, handles any messages that may have crashed the
process, and then takes batches. After an outage of the broker, it connects again.

A new queue lacks all events from before it was bound. The consumer therefore calls `mark_behind`,
which notes that in the database, and `FeedRepair` then fetches those events from the feeds.
"""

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

FIRST_RECONNECT_SECONDS = 0.2
LATER_RECONNECT_SECONDS = 0.5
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
        self._failures_in_a_row = 0
        self._broker_outages = outages.broker(subscription.database.service)
        self._database_outages = outages.database(subscription.database.service)
        self._last_retry = 0.0
        self._has_bound = False
        """Whether this process's last attempt to bind the queue was completed."""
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
                is_first = self._failures_in_a_row == 1
                eventlet.sleep(FIRST_RECONNECT_SECONDS if is_first else LATER_RECONNECT_SECONDS)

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
            self._nodes.note_answer()
            self._note_success()
            while not self._stopping:
                messages = deliveries.take(self._subscription.batch_size, IDLE_SECONDS)
                if messages:
                    self._handle(messages, connection.check)
                    deliveries.acknowledge()
                self._retry_dead_letters()
        finally:
            # Before the process ends, let the last acknowledgement reach the broker.
            connection.close(SILENCE_TIMEOUT_SECONDS if self._stopping else 0)

    def _declare_queue(self, connection: ConsumerConnection) -> None:
        """Make sure that the queue exists, and is bound to the subscription's event types."""
        with time_limit(self._nodes.answer_timeout):
            connection.open_channel()
            exists = queue_exists(connection, self._queue)
        if exists and self._can_trust_bindings():
            return  # A busy cluster would take seconds to repeat them.
        self._has_bound = False
        if exists:
            self._declare_and_bind(connection)
        else:
            self._create_queue(connection)
        self._has_bound = True
        self._repair.wake()

    def _create_queue(self, connection: ConsumerConnection) -> None:
        # Mark the feeds first. If we crashed just after creating the queue, the next process would
        # otherwise find a queue, and not know that it lacks events.
        self._reader.mark_behind()
        self._declare_and_bind(connection)
        # `FeedRepair` may have caught up and removed the marks before the queue was bound. Events
        # from that gap are not in the queue either, so mark the feeds again.
        self._reader.mark_behind()

    def _can_trust_bindings(self) -> bool:
        """Whether this process has bound the queue, and nobody seems to have replaced it since.

        Another replica may have created the queue anew, and crashed before binding it. In that case
        its `_create_queue` has left the feeds marked as behind.
        """
        return self._has_bound and not self._reader.behind()

    def _declare_and_bind(self, connection: ConsumerConnection) -> None:
        with time_limit(DECLARE_TIMEOUT_SECONDS):
            # Check the exchanges first, or a missing one could leave behind an unbound queue.
            for source in self._subscription.sources:
                expect_exchange(connection, exchange_of(source))
            declare_subscription(connection, self._subscription.name)
            for source in self._subscription.sources:
                routing_keys = sorted(self._subscription.routing_keys(source))
                bind_queue(connection, self._queue, exchange_of(source), routing_keys)

    def _handle_suspects(
        self, deliveries: Deliveries, check_connection: Callable[[], None]
    ) -> None:
        """Handle the queue's first messages one at a time, up to the first that is not suspect.

        If one message crashes the process, the broker counts a failed delivery for its whole batch,
        and would in the end drop them all into its dead-letter queue. Handled alone, the healthy
        messages get through. Normally, the very first message is not suspect, and the loop ends.
        """
        while not self._stopping:
            # A replicated queue does not answer while the cluster elects a node to lead it.
            with time_limit(self._nodes.answer_timeout):
                fetched = deliveries.fetch_one()
            if fetched.messages:
                self._handle(fetched.messages, check_connection)
                deliveries.acknowledge()
            if fetched.earlier_deliveries < SUSPECT_DELIVERIES:
                return

    def _handle(self, messages: list[Message], check_connection: Callable[[], None]) -> None:
        """Handle the messages, retrying while the database is down.

        The messages are not requeued, because each requeue counts towards the broker's delivery
        limit. `check_connection` raises if the connection to the broker has closed meanwhile.
        """
        while True:
            try:
                self._subscription.handle(messages)
            except DATABASE_ERRORS as error:
                self._note_failure(error)
                if self._stopping:
                    raise
                eventlet.sleep(DATABASE_RETRY_SECONDS)
                check_connection()
            else:
                self._database_outages.succeeded(self)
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
            self._database_outages.failed(error, "dead letters")
        else:
            self._database_outages.succeeded("dead letters")

    def _note_failure(self, error: Exception) -> None:
        if isinstance(error, DATABASE_ERRORS):
            # The consumer uses the database only while it is connected to the broker, so a
            # database error also shows that the broker is up.
            self._broker_outages.succeeded(self)
            self._database_outages.failed(error, self)
        else:
            self._broker_outages.failed(error, self)
        self._failures_in_a_row += 1

    def _note_success(self) -> None:
        self._broker_outages.succeeded(self)
        self._failures_in_a_row = 0
