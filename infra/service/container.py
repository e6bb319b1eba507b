"""The nameko container of a service, with its configuration, database and tokens."""

import sys
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import eventlet
from nameko.containers import ServiceContainer, WorkerContext

from infra import context
from infra.config import Config
from infra.context import Context
from infra.database import DATABASE_ERRORS, Database, migrate
from infra.errors import ConfigError, DeclarationConflict, Unavailable
from infra.organisation.units import TREE_CHANGED, Units
from infra.security.auth import Caller, Tokens
from infra.service.gauges import Gauges

MAX_JOBS = 50
"""The limit on concurrent jobs. It is high enough for all of a service's jobs to run at once."""


class Container(ServiceContainer):
    """Hosts everything that a service does: HTTP, RPC, subscription, relay and timers."""

    def __init__(self, service_cls: type[Any], config: Config) -> None:
        super().__init__(service_cls, {"max_workers": MAX_JOBS})
        name = service_cls.name
        self.settings = config
        self.about = Context(service=name)
        self.tokens = Tokens(config.secrets, name)
        self.units = Units()
        self.gauges = Gauges(self.about)
        self.store = Database(config.database(name), name)
        self.store.after_commit(TREE_CHANGED, self.units.invalidate)
        self._all_started = eventlet.Event()

    def start(self) -> None:
        """Start all extensions. Threads and requests wait until startup is complete."""
        self._check_settings()
        super().start()
        self._all_started.send()

    def _check_settings(self) -> None:
        """Raise ConfigError if the settings are incompatible with the stored data.

        If the database is not ready yet, the check is left to the readiness probe.
        """
        try:
            with suppress(*DATABASE_ERRORS), self.store.read_only() as session:
                if migrate.is_ready(session.connection(), self.service_name):
                    self.service_cls.check_settings(self.settings, session)
        except Unavailable as error:
            raise ConfigError(error.detail) from error

    def new_service(self, entrypoint: Any, caller: Caller | None = None) -> Any:
        """Create a service instance with its dependencies, for one request, call or batch."""
        # In embedded mode, another container's thread may call before this one has started.
        self._all_started.wait()
        service = self.service_cls()
        worker_ctx = WorkerContext(self, service, entrypoint, data={"caller": caller})
        for provider in self.dependencies:
            setattr(service, provider.attr_name, provider.get_dependency(worker_ctx))
        return service

    def spawn_managed_thread(self, fn: Callable[[], Any], identifier: str | None = None) -> Any:
        """Spawn a thread like nameko does, but add the service name to its log lines."""

        def run() -> Any:
            self._all_started.wait()
            context.begin(self.about)
            try:
                return fn()
            except DeclarationConflict:
                # Let `wait` raise the error. Raising it here would make nameko log a traceback too.
                eventlet.spawn(self.kill, sys.exc_info())

        return super().spawn_managed_thread(run, identifier)
