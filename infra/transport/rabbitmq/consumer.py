"""Consumes a subscription's queue in batches, acknowledging each after its commit.

On each connection, the consumer declares its queue, handles any messages that may have crashed the
process, and then takes batches. After an outage of the broker, it connects again.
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
from infra.transport.rabbitmq.deliveries import Deliveries
from infra.transport.rabbitmq.queue_binding import QueueBinder
from infra.transport.rabbitmq.topology import queue_of

SUSPECT_DELIVERIES = 5
"""The number of redeliveries after which a message is suspected of crashing the process."""

IDLE_SECONDS = 0.2
"""How long the consumer waits for messages before checking for retries and shutdown."""

FIRST_RECONNECT_SECONDS = 0.2
LATER_RECONNECT_SECONDS = 0.5
DATABASE_RETRY_SECONDS = 0.5
DEAD_LETTER_INTERVAL_SECONDS = 1.0


class Consumer:
    """Consumes a subscription's queue. If the queue is new, `repair` fetches what it missed."""

    def __init__(self, uri: str, subscription: Subscription, repair: FeedRepair) -> None:
        self._nodes = Nodes(uri)
        self._subscription = subscription
        self._repair = repair
        self._binder = QueueBinder(subscription, repair)
        self._queue = queue_of(subscription.name)
        self._stopping = False
        self._failures_in_a_row = 0
        self._broker_outages = outages.broker(subscription.database.service)
        self._database_outages = outages.database(subscription.database.service)
        self._dead_letters_retried_at = 0.0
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
            self._binder.ensure_bound(connection, self._nodes.answer_timeout)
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
                    self._handle_with_retries(messages, connection.check)
                    deliveries.acknowledge()
                self._retry_dead_letters()
        finally:
            # Before the process ends, let the last acknowledgement reach the broker.
            connection.close(SILENCE_TIMEOUT_SECONDS if self._stopping else 0)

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
                self._handle_with_retries(fetched.messages, check_connection)
                deliveries.acknowledge()
            if fetched.earlier_deliveries < SUSPECT_DELIVERIES:
                return

    def _handle_with_retries(
        self, messages: list[Message], check_connection: Callable[[], None]
    ) -> None:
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
        if time.monotonic() - self._dead_letters_retried_at < DEAD_LETTER_INTERVAL_SECONDS:
            return
        if not self._subscription.database.should_poll(self._dead_letters_retried_at):
            return
        self._dead_letters_retried_at = time.monotonic()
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
