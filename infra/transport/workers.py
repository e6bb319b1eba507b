"""Shared resources for a service's nameko extensions, and helpers to start workers and threads."""

import logging
import sys
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import eventlet
from nameko.extensions import Entrypoint, SharedExtension

from infra import config
from infra.config import Config
from infra.core.errors import ConfigError, DeclarationConflict
from infra.database import Database
from infra.security import context
from infra.security.auth import Tokens
from infra.security.context import Context

SETTINGS_KEY = "SAMTAL_SETTINGS"

MAX_WORKERS = 2000
"""The maximum number of nameko workers in one service.

It is far above what is needed, because `Admission` limits the requests, and an event batch or a job
must never wait for a worker.
"""


def container_config(settings: Config, service: str) -> dict[str, Any]:
    """Return the configuration for the `ServiceContainer` of a service."""
    return {
        SETTINGS_KEY: settings,
        "WEB_SERVER_ADDRESS": settings.listen_address(service),
        "max_workers": MAX_WORKERS,
    }


class Resources(SharedExtension):
    """The settings, database and tokens of a service.

    If the container's configuration has no settings, they are read from the environment.
    """

    settings: Config
    database: Database
    tokens: Tokens

    def bind(self, container: Any) -> "Resources":
        # nameko sets up extensions in no fixed order, and others need these in their `setup`.
        is_bound = self.sharing_key in container.shared_extensions
        shared: Resources = super().bind(container)
        if not is_bound:
            name = container.service_name
            shared.settings = container.config.get(SETTINGS_KEY) or config.load()
            shared.database = Database(shared.settings.database(name), name)
            shared.tokens = Tokens(shared.settings.secrets, name)
        return shared

    def setup(self) -> None:
        # nameko logs the message of every exception, which can contain personal data. The
        # entrypoints log their own failures.
        logging.getLogger("nameko.containers").addFilter(_has_no_exception)


def _has_no_exception(record: logging.LogRecord) -> bool:
    return not record.exc_info


def run_worker(
    entrypoint: Entrypoint, args: Sequence[Any], kwargs: Mapping[str, Any], **context_data: Any
) -> Any:
    """Run the entrypoint's method in a nameko worker. Returns its result, or raises its error."""
    about = context.current()
    finished = eventlet.Event()
    context_data |= {
        "correlation_id": about.correlation_id,
        "traceparent": about.traceparent,
        "span": about.span,
    }

    def handle_result(_worker_ctx: Any, result: Any, exc_info: Any) -> tuple[Any, Any]:
        finished.send(result, exc_info)
        return result, exc_info

    entrypoint.container.spawn_worker(entrypoint, args, kwargs, context_data, handle_result)
    try:
        return finished.wait()
    finally:
        # An error's traceback refers to `finished`. That cycle would keep the arguments in memory.
        if finished.ready():
            finished.reset()


def spawn_thread(container: Any, function: Callable[[], Any]) -> Any:
    """Spawn a managed thread whose log lines have the service's name."""

    def run() -> None:
        context.begin(Context(service=container.service_name))
        try:
            function()
        except (DeclarationConflict, ConfigError):
            # Let `container.wait` raise the error. If it is raised here, eventlet prints it too.
            eventlet.spawn(container.kill, sys.exc_info())
        except eventlet.Timeout as timeout:
            # nameko stops a service whose thread raises an Exception, but eventlet's Timeout is
            # only a BaseException. The service would go on running without this thread.
            raise TimeoutError from timeout

    return container.spawn_managed_thread(run)
