"""Runs services in this process until it receives SIGTERM or SIGINT.

Importing this module monkey-patches the standard library for eventlet. Import it only in a process
that hosts services, and before anything else.
"""

import warnings

# eventlet is in maintenance mode. docs/contributing/decisions/0001 explains why we keep it.
warnings.filterwarnings("ignore", message="(?s).*Eventlet is deprecated")

import eventlet  # noqa: E402

eventlet.monkey_patch()

import gc  # noqa: E402
import resource  # noqa: E402
import signal  # noqa: E402
import time  # noqa: E402
from collections.abc import Sequence  # noqa: E402

import structlog  # noqa: E402
from eventlet.support import greendns  # noqa: E402
from nameko.containers import ServiceContainer  # noqa: E402

from infra import tracing  # noqa: E402
from infra.config import Config  # noqa: E402
from infra.core.errors import ConfigError, DeclarationConflict  # noqa: E402
from infra.core.version import FORMAT, version  # noqa: E402
from infra.database import psycopg_eventlet  # noqa: E402
from infra.observability import logging, outage_tracker, outages, overload, telemetry  # noqa: E402
from infra.service import Service  # noqa: E402
from infra.service.requirements import check_requirements  # noqa: E402
from infra.transport.workers import container_config  # noqa: E402
from samtal.demo.speed import tune_for_filling  # noqa: E402

psycopg_eventlet.install()
log = structlog.get_logger("samtal.installation.runner")

REPEATS_INTERVAL_SECONDS = 60.0
"""How often the counts of repeated warnings are logged."""

LOOP_CHECK_SECONDS = 0.5
"""How often the event loop's delay is measured."""

SHUTDOWN_TIMEOUT_SECONDS = 8.5
"""How long shutdown waits for work in progress. Supervisors kill after ten seconds."""

GARBAGE_THRESHOLDS = (5000, 1, 20)
"""Garbage collection thresholds, chosen to keep pauses short.

All requests wait during a collection. Collecting 50,000 new objects can take 120 ms. The last
number makes a full collection due after some 300,000, which bounds the garbage of a long job.
"""

TRACES_TIMEOUT_SECONDS = 1.0
"""How long shutdown waits for the last traces to be sent."""


class Runner:
    """Runs the containers of this process, one per service."""

    def __init__(self, services: Sequence[type[Service]], config: Config) -> None:
        for service_cls in services:
            check_requirements(service_cls)
        tune_for_filling(config)  # Affects only the demo, which it helps to create its data.
        name = services[0].name if len(services) == 1 else "samtal"
        logging.setup(config.log_level, config.log_format, config.replica, name)
        log.info("process_started", version=version(), format=FORMAT)
        if config.traces:
            tracing.configure([cls.name for cls in services], config.traces)
        self._config = config
        self._containers = [
            ServiceContainer(cls, container_config(config, cls.name)) for cls in services
        ]
        self._stop = eventlet.Event()
        self._failed = False
        self._config_error: ConfigError | None = None
        self.refusals: list[str] = []
        """Why services stopped, if their queue or exchange already exists with other settings."""

    def run(self) -> int:
        """Run until SIGTERM or SIGINT, finish the work in progress, and return the exit status."""
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, self._request_stop)
        _raise_file_limit()
        outage_tracker.note_startup()
        gc.freeze()
        gc.enable()  # samtal/main.py disabled it while the modules were imported.
        # Loop over a copy, because `_remove` can drop a service while the next ones start.
        for container in [*self._containers]:
            self._start(container)
        # Objects loaded at startup live forever, so exclude them from garbage collection.
        gc.collect()
        gc.freeze()
        gc.set_threshold(*GARBAGE_THRESHOLDS)
        threads = [
            eventlet.spawn(loop) for loop in (_log_repeats, _watch_outages, _measure_loop_delay)
        ]
        self._stop.wait()
        self._shut_down()
        for thread in threads:
            thread.kill()
        if self._config_error:
            raise self._config_error
        return 1 if self._failed else 0

    def _start(self, container: ServiceContainer) -> None:
        container.start()
        eventlet.spawn(self._watch, container)
        log.info(
            "service_started",
            service=container.service_name,
            address=self._config.addresses[container.service_name],
            mode="embedded" if self._config.embedded else "real",
            **({"site": self._config.site} if container.service_name == "access" else {}),
        )

    def _watch(self, container: ServiceContainer) -> None:
        try:
            container.wait()
        except DeclarationConflict as error:
            self._remove(container, str(error))
        except ConfigError as error:
            # The database was unavailable at the start, so the check came late.
            self._config_error = error
            self._request_stop()
        except Exception:
            # Exit so that the supervisor restarts the process. Otherwise it would still look
            # healthy.
            log.exception("service_died", service=container.service_name)
            self._failed = True
            self._request_stop()

    def _remove(self, container: ServiceContainer, reason: str) -> None:
        """Remove a service whose queue or exchange exists on the broker with other settings.

        The other services keep running, because restarting the process would not fix the conflict.
        """
        log.error("declaration_refused", service=container.service_name, reason=reason)
        self.refusals.append(reason)
        self._failed = True
        self._containers.remove(container)
        if not self._containers:
            self._request_stop()

    def _request_stop(self, *_: object) -> None:
        if not self._stop.ready():
            self._stop.send()

    def _shut_down(self) -> None:
        log.info("shutdown_started")
        threads = [eventlet.spawn(container.stop) for container in self._containers]
        is_finished = False
        with eventlet.Timeout(SHUTDOWN_TIMEOUT_SECONDS, False):
            for thread in threads:
                thread.wait()
            is_finished = True
        with eventlet.Timeout(TRACES_TIMEOUT_SECONDS, False):
            tracing.end()
        logging.DEDUPLICATOR.log_repeats()
        if is_finished:
            log.info("shutdown_completed")
        else:
            log.warning("shutdown_timed_out")


def _log_repeats() -> None:
    while True:
        eventlet.sleep(REPEATS_INTERVAL_SECONDS)
        logging.DEDUPLICATOR.log_repeats()


def _watch_outages() -> None:
    while True:
        eventlet.sleep(1)
        outages.log_reminders()
        overload.end_if_quiet()
        if outages.is_any_down():
            # A restarted container may have a new address. Docker lets us cache the old one for
            # ten minutes.
            greendns.resolver.clear()


def _measure_loop_delay() -> None:
    while True:
        due = time.perf_counter() + LOOP_CHECK_SECONDS
        eventlet.sleep(LOOP_CHECK_SECONDS)
        telemetry.LOOP_DELAY.observe(max(0.0, time.perf_counter() - due))


def _raise_file_limit() -> None:
    """Raise the limit on open files, because each connection needs a file descriptor."""
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
