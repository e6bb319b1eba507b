"""The nameko dependency providers that every service uses.

nameko calls a provider's `setup` and `start` once, when the service starts. It then creates a
worker for each request, batch of events or job, and sets the worker's attribute, such as
`self.database`, to what `get_dependency` returns.

The entrypoint describes the work in `worker_ctx.data`. Besides the ids for tracing, it can have:

- `caller`: the Caller, if the request had an access token
- `client`: the IP address, if the request had none
- `keyed_write`: the KeyedWrite, if a system sent its write with an `Idempotency-Key`
- `pause`: the Pause with which a request lets others run while it waits
"""

import time
from collections.abc import Callable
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
    """Provides the service's own database, and runs the service's startup hooks on it.

    The service starts even if the database is down or empty. Its columns are then checked, and the
    hook `prepare` runs, in the background once they can. `check_settings` is left to the readiness
    check.
    """

    def setup(self) -> None:
        """Raise ConfigError if the code or the settings are incompatible with the stored data.

        In embedded mode, migrate the database first.
        """
        database = self.resources.database
        settings = self.resources.settings
        if settings.embedded:
            migrate.upgrade(database.engine, database.service, settings.secrets.data_keys)
        was_checked = self._try_check_settings()
        self._is_prepared = False
        if was_checked:
            self._is_prepared = self._try_prepare()

    def start(self) -> None:
        if not self._is_prepared:
            spawn_thread(self.container, self._prepare_when_ready)

    def _try_check_settings(self) -> bool:
        """Run the service's `check_settings` hook. Returns False if the database is not ready."""
        database = self.resources.database
        try:
            if not self._has_usable_tables():
                return False
            with database.read_only() as session:
                self.container.service_cls.check_settings(self.resources.settings, session)
        except DATABASE_ERRORS:
            return False
        except Unavailable as wrong_settings:
            raise ConfigError(wrong_settings.detail) from wrong_settings
        return True

    def _try_prepare(self) -> bool:
        """Run the service's `prepare` hook. Returns False if the database is not ready."""
        try:
            if not self._has_usable_tables():
                return False
            self.container.service_cls.prepare(self.resources.settings, self.resources.database)
        except (Unavailable, *DATABASE_ERRORS):
            return False
        return True

    def _has_usable_tables(self) -> bool:
        """Whether the database is migrated. Raises UnusableTables if it lacks a needed column."""
        database = self.resources.database
        with database.read_only() as session:
            migrate.check_columns(session.connection(), database.service)
            return migrate.is_ready(session.connection(), database.service)

    def _prepare_when_ready(self) -> None:
        while not self._try_prepare():
            time.sleep(PREPARE_RETRY_SECONDS)

    def get_dependency(self, worker_ctx: Any) -> Database:
        return self.resources.database

    def stop(self) -> None:
        # Without this record, the next start would count as a restart after a crash. If the
        # database is slow, stop without it.
        with eventlet.Timeout(RECORD_STOP_SECONDS, exception=False):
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
        route = getattr(worker_ctx.entrypoint, "route", None)  # Jobs and event handlers have none.
        anonymous = Context(
            correlation_id=data.get("correlation_id"),
            traceparent=data.get("traceparent"),
            service=worker_ctx.service_name,
            client=data.get("client"),
            is_stable_operation=route is not None and route.in_stable_api,
            keyed_write=data.get("keyed_write"),
            span=data.get("span"),
        )
        caller = data.get("caller")
        if caller is None:
            context.begin(anonymous)
        else:
            with_caller = anonymous.of(caller.name, caller.unit, caller.person, caller.scopes)
            context.begin(with_caller)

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
        # Only a request with a token waits for events (decision 0030). Others are refused at once.
        may_wait = worker_ctx.data.get("caller") is not None
        return EventWait(
            progress_in=self.runner.progress_in if may_wait else _never_wait,
            pause=worker_ctx.data.get("pause"),
            # If another replica handles the awaited events, this one's cached tree is outdated.
            invalidate_caches=self.cache.units.invalidate,
        )


def _never_wait(_source: str) -> None:
    """Stands in for `progress_in`. Without a FeedProgress, an EventWait does not wait."""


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
            # There is no broker, so let the other services in this process read this one's feed.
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
