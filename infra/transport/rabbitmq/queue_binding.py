"""Creates a subscription's queue, and binds it to the event types that the subscription handles.

A new queue lacks all events from before it was bound. `mark_behind` notes that in the database, and
`FeedRepair` then fetches those events from the publishers' feeds, and removes the marks.
"""

from infra.events.feed_repair import FeedRepair
from infra.events.subscription import Subscription
from infra.transport.rabbitmq.connections import time_limit
from infra.transport.rabbitmq.consumer_connection import ConsumerConnection
from infra.transport.rabbitmq.declarations import (
    bind_queue,
    declare_subscription,
    expect_exchange,
    queue_exists,
)
from infra.transport.rabbitmq.topology import exchange_of, queue_of

DECLARE_TIMEOUT_SECONDS = 15.0


class QueueBinder:
    def __init__(self, subscription: Subscription, repair: FeedRepair) -> None:
        self._subscription = subscription
        self._repair = repair
        self._reader = repair.reader
        self._queue = queue_of(subscription.name)
        self._has_bound = False
        """Whether this process's last attempt to bind the queue was completed."""

    def ensure_bound(self, connection: ConsumerConnection, answer_timeout: float) -> None:
        """Open the connection's channel, and make sure that the queue exists and is bound."""
        with time_limit(answer_timeout):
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
