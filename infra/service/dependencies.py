"""The nameko dependency providers that every service uses."""

import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Generic, TypeVar

import eventlet
from nameko.extensions import DependencyProvider, SharedExtension

from infra.core.errors import ConfigError, Unavailable
from infra.database import DATABASE_ERRORS, Database, migrate, restarts
from infra.domain.organisation.units import TREE_CHANGED, Units
from infra.events import local_bus
from infra.events.relay import Relay
from infra.security import context
from infra.security.caller import Caller
from infra.security.context import Context
from infra.service.event_handlers import SubscriptionRunner
from infra.transport.api.event_wait import EventWait
from infra.transport.rabbitmq.publisher import Publisher
from infra.transport.workers import Resources, spawn_thread

PREPARE_RETRY_SECONDS = 1.0
RECORD_STOP_SECONDS = 2.0

Value = TypeVar("Value")


class Provider(DependencyProvider):
    """A dependency provider that can use the service's settings, database and tokens."""

    resources = Resources()


class Shared(Provider, Generic[Value]):
    """Provides one object to all of a service's workers. `build` is called once, at start-up."""

    def __init__(self, build: Callable[[Resources], Value]) -> None:
        self._build = build

    def setup(self) -> None:
        self._value = self._build(self.resources)

    def get_dependency(self, worker_ctx: Any) -> Value:
        return self._value


class DatabaseProvider(Provider):
    """Provides the service's own database."""

    _is_migrated = False

    def setup(self) -> None:
        """Raise ConfigError if the settings are incompatible with the stored data.

        In embedded mode, migrate the database first.
        """
        database = self.resources.database
        if self.resources.settings.embedded:
            migrate.upgrade(database.engine, database.service)
        try:
            # If the database is not ready yet, the check is left to the readiness probe.
            with suppress(*DATABASE_ERRORS), database.read_only() as session:
                if migrate.is_ready(session.connection(), database.service):
                    self.container.service_cls.check_settings(self.resources.settings, session)
                    self._is_migrated = True
        except Unavailable as error:
            raise ConfigError(error.detail) from error
        self._is_prepared = self._is_migrated and self._prepare()

    def start(self) -> None:
        if not self._is_prepared:
            spawn_thread(self.container, self._prepare_when_ready)

    def _prepare(self) -> bool:
        """Run the service's `prepare` hook. Returns False if the database is not ready."""
        database = self.resources.database
        with suppress(Unavailable, *DATABASE_ERRORS):
            with database.read_only() as session:
                if not migrate.is_ready(session.connection(), database.service):
                    return False
            self.container.service_cls.prepare(self.resources.settings, database)
            return True
        return False

    def _prepare_when_ready(self) -> None:
        while not self._prepare():
            time.sleep(PREPARE_RETRY_SECONDS)

    def get_dependency(self, worker_ctx: Any) -> Database:
        return self.resources.database

    def stop(self) -> None:
        with eventlet.Timeout(RECORD_STOP_SECONDS, False):
            restarts.record_stop(self.resources.database, self.resources.settings)
        self.kill()

    def kill(self) -> None:
        self.resources.database.close()


class CallerProvider(DependencyProvider):
    """Provides the authenticated caller.

    A worker without a token, such as a job or an open route, gets None and must not use it.
    """

    def worker_setup(self, worker_ctx: Any) -> None:
        """Set the context for the worker's log lines and events."""
        data = worker_ctx.data
        caller = worker_ctx.data.get("caller")
        route = getattr(worker_ctx.entrypoint, "route", None)
        about = Context(
            data.get("correlation_id"),
            None,
            data.get("traceparent"),
            worker_ctx.service_name,
            client=data.get("client"),
            is_stable_operation=route is not None and route.in_stable_api,
        )
        if caller is not None:
            about = about.of(caller.name, caller.unit, caller.person, caller.scopes)
        context.begin(about)

    def get_dependency(self, worker_ctx: Any) -> Caller:
        return worker_ctx.data.get("caller")  # type: ignore[no-any-return]


class UnitsCache(SharedExtension):
    """Holds the service's cached copy of the unit tree."""

    resources = Resources()

    def setup(self) -> None:
        self.units = Units()
        self.resources.database.after_commit(TREE_CHANGED, self.units.invalidate)


class UnitsProvider(DependencyProvider):
    """Provides the service's cached copy of the unit tree."""

    cache = UnitsCache()

    def get_dependency(self, worker_ctx: Any) -> Units:
        return self.cache.units


class EventWaitProvider(DependencyProvider):
    """Provides `self.event_wait`, which lets a request wait for other services' delayed events."""

    runner = SubscriptionRunner()
    cache = UnitsCache()

    def get_dependency(self, worker_ctx: Any) -> EventWait:
        data = worker_ctx.data
        progress_in = self.runner.progress_in if data.get("caller") else lambda _source: None
        # Another replica may handle the events, which does not invalidate this one's unit tree.
        return EventWait(progress_in, data.get("pause"), self.cache.units.invalidate)


class RelayProvider(Provider):
    """Runs the relay that publishes the outbox."""

    def setup(self) -> None:
        settings = self.resources.settings
        database = self.resources.database
        if settings.amqp_uri is None:
            self._relay = Relay(database)
        else:
            publisher = Publisher(settings.amqp_uri, database.service, database)
            self._relay = Relay(database, publisher.deliver)

    def start(self) -> None:
        if self.resources.settings.embedded:
            local_bus.BUS.offer(self.container.service_name, self.resources.database)
        self._thread = spawn_thread(self.container, self._relay.run)

    def stop(self) -> None:
        """Stop the relay, and wait for it to finish the work in progress."""
        self._relay.stop()
        self._thread.wait()


class SubscriptionProvider(DependencyProvider):
    """Provides `self.subscription`, which reports lag and retries dead letters."""

    runner = SubscriptionRunner()

    def get_dependency(self, worker_ctx: Any) -> SubscriptionRunner:
        return self.runner
