"""The metrics that `/prometheus` reads from the database and from other services."""

import time
from collections.abc import Callable
from typing import Any

import eventlet
from eventlet.greenthread import GreenThread
from nameko.extensions import DependencyProvider
from prometheus_client import generate_latest

from infra.database import DATABASE_ERRORS, Database
from infra.events import dead_letters
from infra.events.lag_report import LagReport
from infra.events.subscription import Subscription
from infra.observability import outages, telemetry
from infra.security import context
from infra.service.job_monitor import JobMonitor
from infra.transport.rabbitmq.unpublished import unpublished

READ_TIMEOUT_SECONDS = 3.0
"""How long a scrape waits for fresh values. Prometheus times out after ten seconds."""

MIN_AGE_SECONDS = 1.0
"""How long gauge values are cached.

Anyone can scrape without a token, so the cache protects against overload.
"""

UNKNOWN = float("nan")


class Gauges(DependencyProvider):
    """Refreshes the gauges for Prometheus scrapes.

    If a refresh times out, the scrape gets the values read so far.
    """

    _reading: GreenThread | None = None
    _read_at = float("-inf")

    def get_dependency(self, worker_ctx: Any) -> "Gauges":
        return self

    def render(self, read_gauges: Callable[[], None]) -> bytes:
        """Refresh the gauges with `read_gauges`, and return all metrics of this process."""
        if self._reading is None and time.monotonic() - self._read_at >= MIN_AGE_SECONDS:
            self._reading = eventlet.spawn(self._read, read_gauges)
        if self._reading is not None:
            with eventlet.Timeout(READ_TIMEOUT_SECONDS, False):
                self._reading.wait()
        return generate_latest()

    def _read(self, read_gauges: Callable[[], None]) -> None:
        context.begin(context.Context(service=self.container.service_name))
        try:
            read_gauges()
        except DATABASE_ERRORS as error:
            outages.database(self.container.service_name).failed(error, self)
        else:
            # If the last refresh failed on the database, the outage may now be over.
            outages.database(self.container.service_name).succeeded_if_awaited(self)
        finally:
            self._reading = None
            self._read_at = time.monotonic()


def read_common_gauges(
    database: Database, lag_report: LagReport, jobs: JobMonitor, *, publishing: bool
) -> None:
    """Update the gauges common to all services.

    The outbox and the lag are first reset to NaN, which they keep if they cannot be read.
    """
    service = database.service
    subscription = lag_report.subscription.name
    telemetry.CONNECTIONS.labels(service).set(database.busy)
    telemetry.WAITING.labels(service).set(database.waiting)
    _reset(service, lag_report.subscription)
    with database.probe() as session:
        events, age = unpublished(session, publishing=publishing)
        total, exhausted = dead_letters.count(session, subscription)
    telemetry.DATABASE_UP.labels(service).set(1)
    telemetry.OUTBOX.labels(service).set(events)
    telemetry.OUTBOX_AGE.labels(service).set(age)
    telemetry.DEAD_LETTERS.labels(subscription, "retried").set(total - exhausted)
    telemetry.DEAD_LETTERS.labels(subscription, "exhausted").set(exhausted)
    for job in jobs.report().jobs:
        telemetry.JOB_FAULT.labels(service, job.name).set(job.has_persistent_fault)
    report = lag_report.report()
    # Lost events were handled here, but their publisher no longer has them, as after a restore.
    telemetry.LOST.labels(subscription).set(sum(loss.count for loss in report.lost))
    for lag in report.sources:
        labels = (subscription, lag.source)
        telemetry.LAG.labels(*labels).set(_or_unknown(lag.behind_events))
        telemetry.LAG_AGE.labels(*labels).set(_or_unknown(lag.behind_seconds))


def _reset(service: str, subscription: Subscription) -> None:
    telemetry.DATABASE_UP.labels(service).set(0)
    for gauge in (telemetry.OUTBOX, telemetry.OUTBOX_AGE):
        gauge.labels(service).set(UNKNOWN)
    for source in subscription.sources:
        for gauge in (telemetry.LAG, telemetry.LAG_AGE):
            gauge.labels(subscription.name, source).set(UNKNOWN)


def _or_unknown(value: float | None) -> float:
    return UNKNOWN if value is None else value
