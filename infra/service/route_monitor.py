"""Keeps the faults of a service's routes in its database, where replicas and restarts find them.

A route keeps failing in one of two ways:

    fails, fails                            until it succeeds, however far apart the calls are
    fails, succeeds, fails, succeeds, fails until it has not failed for three minutes

The second is what one broken replica or record looks like. A connection's refused writes are kept
in the same way, but are reported only if they are many in a row. While nothing fails, nothing is
written.
"""

import time
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from eventlet.event import Event
from sqlalchemy import Text, select
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import BACKGROUND, UNCHANGED, Base, UtcDateTime, insert_ignore
from infra.localisation import clock
from infra.observability import route_outcomes
from infra.observability.route_outcomes import CONNECTION, Failure, RouteOutcomes
from infra.service.dependencies import Provider
from infra.transport.workers import spawn_thread

SYNC_SECONDS = 5.0
RESTING_SECONDS = 60.0
"""How often a process without failures looks for faults that its successes have ended."""

MIN_IN_A_ROW = 2
MIN_REFUSED_IN_A_ROW = 10
MIN_RELAPSES = 2
RECENT = timedelta(minutes=3)
"""A failure after a success is a relapse if the failure before it was this recent."""

MIN_DURATION = timedelta(minutes=1)
"""Relapses and refusals are reported once they span this long, so a brief burst wakes nobody."""

KEPT = timedelta(days=8)
"""How long a route that nobody calls keeps its fault. A weekly call is thus still noticed."""


class RouteFault(Base):
    """The failures of one operation. All replicas share the row."""

    __tablename__ = "route_fault"

    operation: Mapped[str] = mapped_column(Text, primary_key=True)
    in_a_row: Mapped[int]
    # The number of relapses, and the time of the failure that began them.
    relapses: Mapped[int]
    since: Mapped[datetime] = mapped_column(UtcDateTime)
    # The latest failure.
    error: Mapped[str] = mapped_column(Text)
    request_id: Mapped[str] = mapped_column(Text)
    failed_at: Mapped[datetime] = mapped_column(UtcDateTime)

    def is_over(self, now: datetime) -> bool:
        is_misdated = self.failed_at > now + clock.MAX_AHEAD
        return is_misdated or now - self.failed_at >= (KEPT if self.in_a_row else RECENT)

    @property
    def is_connection(self) -> bool:
        return self.operation.startswith(CONNECTION)

    @property
    def is_persistent(self) -> bool:
        has_lasted = self.failed_at - self.since >= MIN_DURATION
        if self.is_connection:
            return self.in_a_row >= MIN_REFUSED_IN_A_ROW and has_lasted
        return self.in_a_row >= MIN_IN_A_ROW or (self.relapses >= MIN_RELAPSES and has_lasted)

    def is_ended_by(self, outcomes: RouteOutcomes) -> bool:
        """Whether the outcomes have a success that ends the failures in a row."""
        succeeded_at = outcomes.successes.get(self.operation)
        return self.in_a_row > 0 and succeeded_at is not None and succeeded_at > self.failed_at

    def add(self, failure: Failure) -> None:
        is_after_pause = failure.failed_at - self.failed_at >= RECENT
        if self.in_a_row == 0 if self.is_connection else is_after_pause:
            self.relapses = 0
            self.since = failure.failed_at
        elif self.in_a_row == 0:
            self.relapses += 1
        self.in_a_row += failure.in_a_row
        if failure.failed_at >= self.failed_at:  # Another replica may have stored a later failure.
            self.error = failure.error
            self.request_id = failure.request_id
            self.failed_at = failure.failed_at


@dataclass(frozen=True)
class FailingRoute:
    """A route that keeps failing, with the error, the id and the time of its latest failure."""

    operation: str
    error: str
    request_id: str
    failed_at: datetime
    is_recent: bool
    """Whether it has failed in the last minutes, and since this process started."""


@dataclass(frozen=True)
class RefusedConnection:
    """A connection whose last `count` writes were refused, with the code and id of the latest."""

    name: str
    count: int
    error: str
    request_id: str


@dataclass(frozen=True)
class RoutesReport:
    routes: list[FailingRoute]
    connections: list[RefusedConnection]


class RouteMonitor(Provider):
    """Stores and reports the faults of the service's routes."""

    def setup(self) -> None:
        self.outcomes = route_outcomes.of(self.container.service_name)
        self._started_at = clock.now()
        self._should_stop = Event()
        self._resting_until = 0.0

    def start(self) -> None:
        self._thread = spawn_thread(self.container, self._run)

    def stop(self) -> None:
        self._should_stop.send(True)
        self._thread.wait()

    def get_dependency(self, worker_ctx: Any) -> "RouteMonitor":
        return self

    def report(self) -> RoutesReport:
        self.sync()
        now = clock.now()
        recent_from = max(now - RECENT, self._started_at)
        faults = [f for f in self._read_faults() if f.is_persistent and not f.is_over(now)]
        routes = [
            FailingRoute(
                fault.operation,
                fault.error,
                fault.request_id,
                fault.failed_at,
                is_recent=fault.failed_at >= recent_from,
            )
            for fault in faults
            if not fault.is_connection
        ]
        connections = [
            RefusedConnection(
                fault.operation.removeprefix(CONNECTION),
                fault.in_a_row,
                fault.error,
                fault.request_id,
            )
            for fault in faults
            if fault.is_connection
        ]
        return RoutesReport(routes, connections)

    def sync(self) -> None:
        """Store this process's failures, and end the faults of the routes that have succeeded."""
        now = clock.now()
        # Read first, so that the notes stay in place while the database is down.
        faults = self._read_faults()
        outcomes = self.outcomes.collect()
        ends_fault = any(fault.is_over(now) or fault.is_ended_by(outcomes) for fault in faults)
        if outcomes.failures or ends_fault:
            with self.resources.database.transaction() as session:
                # This bookkeeping must not count as a write, or an idle service would keep polling.
                session.info[BACKGROUND] = True
                session.info[UNCHANGED] = True
                _update_table(session, outcomes, now)
        is_eventful = outcomes.failures or any(now - fault.failed_at < RECENT for fault in faults)
        self._resting_until = 0.0 if is_eventful else time.monotonic() + RESTING_SECONDS

    def _read_faults(self) -> list[RouteFault]:
        with self.resources.database.read_only() as session:
            return list(session.scalars(select(RouteFault).order_by(RouteFault.operation)))

    def _run(self) -> None:
        while not self._should_stop.wait(SYNC_SECONDS):
            if self.outcomes.failures or time.monotonic() >= self._resting_until:
                # The requests themselves log an outage of the database.
                with suppress(SQLAlchemyError):
                    self.sync()


def _update_table(session: Session, outcomes: RouteOutcomes, now: datetime) -> None:
    rows = [
        {"operation": operation, "relapses": 0, "since": failure.failed_at, **vars(failure)}
        for operation, failure in sorted(outcomes.failures.items())
    ]
    inserted = insert_ignore(session, RouteFault, rows, returning="operation")
    query = select(RouteFault).where(RouteFault.operation.not_in(inserted))
    for fault in session.scalars(query.order_by(RouteFault.operation).with_for_update()).all():
        if fault.is_over(now) or fault.is_ended_by(outcomes):
            fault.in_a_row = 0
        if failure := outcomes.failures.get(fault.operation):
            fault.add(failure)
        if fault.is_over(now):
            session.delete(fault)
