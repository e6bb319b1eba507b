"""The nameko dependency providers that every service uses."""

from collections.abc import Sequence
from typing import Any

from nameko.extensions import DependencyProvider

from infra import context
from infra.database import Base, Database, migrate
from infra.events import local_bus
from infra.events.rebuild import Rebuilds
from infra.events.rebuild.job import Plan
from infra.events.relay import Relay
from infra.rabbitmq.publisher import Publisher
from infra.security.auth import Caller
from infra.service.subscribe import SubscriptionRunner


class DatabaseProvider(DependencyProvider):
    """Provides the service's own database as `self.database`."""

    def setup(self) -> None:
        """In embedded mode, migrate the database and prepare it for its first use."""
        container = self.container
        if container.settings.embedded:
            migrate.upgrade(container.store.engine, container.service_name)
            container.service_cls.prepare(container.store)

    def get_dependency(self, worker_ctx: Any) -> Database:
        return self.container.store  # type: ignore[no-any-return]

    def stop(self) -> None:
        self.container.store.close()


class CallerProvider(DependencyProvider):
    """Provides the authenticated caller as `self.caller`.

    `self.caller` is None in jobs, event handlers and public routes.
    """

    def worker_setup(self, worker_ctx: Any) -> None:
        """Add the service name to a job's log lines."""
        context.begin(self.container.about)

    def get_dependency(self, worker_ctx: Any) -> Caller | None:
        return worker_ctx.data.get("caller")  # type: ignore[no-any-return]


class ContainerProvider(DependencyProvider):
    """Provides an attribute of the container, such as `self.units` or `self.settings`."""

    def __init__(self, attribute: str) -> None:
        self._attribute = attribute

    def get_dependency(self, worker_ctx: Any) -> Any:
        return getattr(self.container, self._attribute)


class RelayProvider(DependencyProvider):
    """Runs the relay that publishes the outbox, and provides it as `self.relay`."""

    def start(self) -> None:
        settings, database = self.container.settings, self.container.store
        source = self.container.service_name
        if settings.embedded:
            local_bus.BUS.offer(source, database)
            self._relay = Relay(database)
        else:
            publisher = Publisher(settings.amqp_uri, source, database)
            self._relay = Relay(database, publisher.deliver)
        self._thread = self.container.spawn_managed_thread(self._relay.run)

    def get_dependency(self, worker_ctx: Any) -> Relay:
        return self._relay

    def stop(self) -> None:
        """Stop the relay, and wait for it to finish the work in progress."""
        self._relay.stop()
        self._thread.wait()


class SubscriptionProvider(DependencyProvider):
    """Provides `self.subscription`, which reports lag and retries dead letters."""

    runner = SubscriptionRunner()

    def get_dependency(self, worker_ctx: Any) -> SubscriptionRunner:
        return self.runner


class RebuildProvider(DependencyProvider):
    """Provides `self.rebuilds`, which rebuilds tables by replaying the event feeds.

    `models` lists the tables to rebuild. The `first` argument names the service whose feed is
    replayed before the others.

    A rebuild runs the event handlers on a separate database. Handlers must therefore use only the
    session that they receive.
    """

    runner = SubscriptionRunner()

    def __init__(self, models: Sequence[type[Base]], first: str) -> None:
        self._models = models
        self._first = first

    def setup(self) -> None:
        container = self.container
        self._rebuilds = Rebuilds(container.store, self._plan, container.spawn_managed_thread)

    def get_dependency(self, worker_ctx: Any) -> Rebuilds:
        return self._rebuilds

    def stop(self) -> None:
        self._rebuilds.stop()

    def _plan(self) -> Plan:
        live, feeds = self.runner.subscription, self.runner.feeds()
        sources = sorted(live.sources, key=lambda source: source != self._first)
        return Plan(live, {source: feeds[source] for source in sources}, self._models)
