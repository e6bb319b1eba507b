"""The `@event_handler` decorator, which makes a service method an event handler.

Each use of the decorator creates an `EventHandler`. At setup, they all add themselves to the
service's one `SubscriptionRunner`. When the service starts, the runner begins to consume events,
and passes each batch to the method that subscribes to its type.
"""

import time
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any
from uuid import UUID

from eventlet.support.greenlets import GreenletExit
from nameko.exceptions import ContainerBeingKilled
from nameko.extensions import Entrypoint, SharedExtension

from infra.config import SERVICES
from infra.events import local_bus
from infra.events.event import data_class_of, type_of
from infra.events.feed import Feed, RemoteFeed
from infra.events.feed_progress import FeedProgress
from infra.events.feed_reader import FeedReader
from infra.events.feed_repair import FeedRepair
from infra.events.lag_report import LagReport
from infra.events.subscription import Handle, Handler, Subscription
from infra.observability import outages
from infra.transport.rabbitmq.consumer import Consumer
from infra.transport.workers import Resources, run_worker, spawn_thread

PROBE_INTERVAL_SECONDS = 2.0


class SubscriptionRunner(SharedExtension):
    """Runs a service's subscription, on RabbitMQ or on the local bus in embedded mode."""

    resources = Resources()

    def __init__(self) -> None:
        self._handlers_by_event_type: dict[str, Handler] = {}
        self._callbacks_by_method_name: dict[str, Handle] = {}
        self._progress: dict[str, FeedProgress] = {}

    def add_handler(self, entrypoint: "EventHandler", data_class: type[Any]) -> None:
        """Subscribe to the entrypoint's event type, whose data is loaded as a `data_class`."""
        event_type = entrypoint.event_type
        if event_type in self._handlers_by_event_type:
            raise ValueError(f"Two methods subscribe to {event_type}. Make them one.")
        # The subscription puts events in one batch if they have the same callback. A method with
        # several decorators therefore uses the first decorator's callback for all its event types.
        callback = self._callbacks_by_method_name.setdefault(
            entrypoint.method_name, entrypoint.call
        )
        self._handlers_by_event_type[event_type] = Handler(event_type, data_class, callback)

    def setup(self) -> None:
        service_cls = self.container.service_cls
        database = self.resources.database
        # nameko sets up extensions in no fixed order, so handlers may still be added after this.
        # The subscription sees them too, because it keeps this dict and not a copy.
        self.subscription = Subscription(
            service_cls.name,
            database,
            self._handlers_by_event_type,
            service_cls.batch_size,
            service_cls.handlers_share_commit,
        )

    def start(self) -> None:
        self._consumer: local_bus.Consumer | Consumer
        uri = self.resources.settings.amqp_uri
        if uri is None:
            self._consumer = local_bus.Consumer(self.subscription)
        else:
            # The repair reads from the other services' feeds any events that the queue has lost.
            repair = FeedRepair(self.subscription, self.feeds())
            self._consumer = Consumer(uri, self.subscription, repair)
            spawn_thread(self.container, repair.run)
            spawn_thread(self.container, self._probe_feeds)
        self._thread = spawn_thread(self.container, self._consumer.run)

    def stop(self) -> None:
        """Finish the batch in progress, then stop."""
        self._consumer.stop()
        self._thread.wait()

    def lag_report(self) -> LagReport:
        return LagReport(self.subscription, self.feeds())

    def progress_in(self, source: str) -> FeedProgress | None:
        """Return the tracker of handled events from `source`, or None if no events come from it."""
        is_not_started = self.resources.settings.embedded and source not in local_bus.BUS.feeds
        if is_not_started or source not in self.subscription.sources:
            return None
        if source not in self._progress:
            self._progress[source] = FeedProgress(self.lag_report(), source)
        return self._progress[source]

    def is_catching_up(self, source: str) -> bool:
        """Whether the initial read of the given service's event feed is still in progress."""
        feeds = self.feeds()
        return source in feeds and source in FeedReader(self.subscription, feeds).behind()

    def retry(self, dead_letter_ids: Sequence[UUID]) -> None:
        """Retry these dead letters now."""
        self.subscription.retry(dead_letter_ids)

    def feeds(self) -> Mapping[str, Feed]:
        """The event feed of each service. In embedded mode, only started services have one."""
        return local_bus.BUS.feeds if self.resources.settings.embedded else self._remote_feeds()

    def _remote_feeds(self) -> dict[str, RemoteFeed]:
        settings = self.resources.settings
        service = self.container.service_name
        token = partial(self.resources.tokens.for_service, service)
        return {
            source: RemoteFeed(settings.url(source), token, outages.feed(service, source))
            for source in SERVICES
        }

    def _probe_feeds(self) -> None:
        """Keep trying the feeds that are unreachable, so that the end of an outage is logged."""
        feeds = self._remote_feeds().values()
        while True:
            time.sleep(PROBE_INTERVAL_SECONDS)
            for feed in feeds:
                feed.probe()


class EventHandler(Entrypoint):
    """Subscribes the decorated method to the events `event_type` of `source_service`.

    `course_offered` means version 1 of that event. For version 2, write `course_offered.v2`.

    The method receives a database session and `events: list[Event[X]]`, where X is a dataclass of
    the fields that it reads. If its event types need different classes, `data_class` names each.

    Each event takes effect exactly once. The method's writes commit in the same transaction as the
    processed-event marker.
    """

    runner = SubscriptionRunner()

    def __init__(
        self, source_service: str, event_type: str, *, data_class: type[Any] | None = None
    ) -> None:
        super().__init__(sensitive_arguments=("session", "events"))
        self.event_type = type_of(source_service, event_type)
        self.data_class = data_class

    def setup(self) -> None:
        method = getattr(self.container.service_cls, self.method_name)
        self.runner.add_handler(self, data_class_of(method, self.data_class))

    def stop(self) -> None:
        """Finish the batch in progress, before the database is closed."""
        self.runner.stop()

    def call(self, session: Any, events: list[Any]) -> None:
        """Run the decorated method on a batch of events, in a nameko worker."""
        try:
            run_worker(self, (session, events), {})
        except ContainerBeingKilled:
            # End the thread, since the events are not at fault and must not become dead letters.
            raise GreenletExit from None


event_handler = EventHandler.decorator
