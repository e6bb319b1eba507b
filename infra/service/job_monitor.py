"""Keeps the faults of a service's jobs in its database, where replicas and restarts find them.

A process renews a stored fault every five seconds, for as long as its job has it. The fault is
deleted once no process renews it and the job has succeeded since. For example:

    12:00:00  A daily job fails, and its process stores the fault.
    12:00:30  The job fails again. The fault has proved persistent, so `/jobs` reports it.
    12:01:00  The process is restarted, so nobody renews the fault any more.
    12:01:15  The new process finds the fault abandoned, and makes the job due at once.
    12:01:30  The job succeeds, and the fault is deleted.

While all jobs are well, nothing is written.
"""

import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from eventlet.event import Event
from sqlalchemy import Text, delete, select
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import (
    BACKGROUND,
    UNCHANGED,
    Base,
    UtcDateTime,
    clock_leaps,
    job_records,
    upsert_all,
)
from infra.localisation import clock
from infra.service.dependencies import Provider
from infra.service.timers import Fault, JobState, Timer
from infra.transport.workers import spawn_thread

RENEW_SECONDS = 5.0
RESTING_SECONDS = 60.0
"""How often a process without faults looks for those that another process has left behind."""

ABANDONED = timedelta(seconds=3 * RENEW_SECONDS)
"""A fault that has not been renewed for this long is no longer any process's."""

PERSISTENT = timedelta(seconds=20)
"""A fault is reported if the job fails again this long after the fault was first stored.

Nothing can be stored while the whole database is down, so such an outage is not blamed on the jobs.
"""


class JobFault(Base):
    """A job's current fault. All replicas share the row."""

    __tablename__ = "job_fault"

    job: Mapped[str] = mapped_column(Text, primary_key=True)
    state: Mapped[JobState] = mapped_column(Text)
    error: Mapped[str] = mapped_column(Text)
    request_id: Mapped[str | None] = mapped_column(Text)
    # When the fault was first stored, when the job last failed, and when a process last renewed it.
    since: Mapped[datetime] = mapped_column(UtcDateTime)
    failed_at: Mapped[datetime] = mapped_column(UtcDateTime)
    renewed_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True)
class JobStatus:
    """The state of a background job. `error` has the type and the place of its latest error."""

    name: str
    state: JobState = "well"
    error: str | None = None
    request_id: str | None = None
    """The correlation id of the error's log lines."""

    @property
    def has_persistent_fault(self) -> bool:
        return self.state not in ("well", "retrying")


@dataclass(frozen=True)
class ClockLeap:
    """The clock has leapt from `trusted_at` to `now`, so `jobs` wait for `seconds_left` more."""

    trusted_at: datetime
    now: datetime
    seconds_left: int
    jobs: list[str]


@dataclass(frozen=True)
class JobsReport:
    jobs: list[JobStatus]
    clock_leap: ClockLeap | None = None


class JobMonitor(Provider):
    """Stores and reports the faults of the service's jobs."""

    def setup(self) -> None:
        self._should_stop = Event()
        self._resting_until = 0.0
        """Until this `time.monotonic()`, the table is read only if a job here has a fault."""
        self._timers_by_job: dict[str, list[Timer]] = defaultdict(list)
        """A job has several timers if it is declared with `concurrency`."""
        for entrypoint in self.container.entrypoints:
            if isinstance(entrypoint, Timer):
                self._timers_by_job[entrypoint.method_name].append(entrypoint)

    def start(self) -> None:
        self._thread = spawn_thread(self.container, self._run)

    def stop(self) -> None:
        self._should_stop.send(True)
        self._thread.wait()

    def worker_setup(self, worker_ctx: Any) -> None:
        """Tell `take_batch` in a job's worker which records the job skips."""
        if isinstance(worker_ctx.entrypoint, Timer):
            job_records.CURRENT.set(worker_ctx.entrypoint.records)

    def get_dependency(self, worker_ctx: Any) -> "JobMonitor":
        return self

    def report(self) -> JobsReport:
        with self.resources.database.read_only() as session:
            stored = {row.job: row for row in session.scalars(select(JobFault))}
            clock_leap = self._find_clock_leap(session)
        own = self._own_faults()
        jobs = [
            self._status(job, stored.get(job), own.get(job)) for job in sorted(self._timers_by_job)
        ]
        return JobsReport(jobs, clock_leap)

    def _find_clock_leap(self, session: Session) -> ClockLeap | None:
        stored = clock_leaps.read(session)
        now = clock.now()
        if not stored.has_leapt(now):
            return None
        waiting = [
            job for job, timers in self._timers_by_job.items() if not timers[0].runs_after_leap
        ]
        seconds_left = round(stored.hold_left.total_seconds())
        return ClockLeap(stored.trusted_at, now, seconds_left, sorted(waiting))

    def _status(self, job: str, stored: JobFault | None, own: Fault | None) -> JobStatus:
        # A job that hangs can hold SQLite's write lock, so its fault may not be stored.
        if any(timer.is_stalled for timer in self._timers_by_job[job]):
            return JobStatus(job, "stalled")
        if stored is not None and stored.failed_at - stored.since >= PERSISTENT:
            # A stalled job has raised nothing, so its stored error is empty.
            return JobStatus(job, stored.state, stored.error or None, stored.request_id)
        if fault := own or stored:
            return JobStatus(job, "retrying", fault.error or None, fault.request_id)
        return JobStatus(job, "well")

    def sync(self) -> None:
        """Store this process's faults, and delete the stored faults that are over."""
        now = clock.now()
        own_faults = self._own_faults()
        if not own_faults and time.monotonic() < self._resting_until:
            return
        stored_faults = self._read_stored_faults()
        if own_faults or stored_faults:
            self._resting_until = 0.0
            self._update_table(own_faults, stored_faults, now)
        else:
            self._resting_until = time.monotonic() + RESTING_SECONDS

    def _update_table(
        self, own_faults: Mapping[str, Fault], stored_faults: Sequence[JobFault], now: datetime
    ) -> None:
        with self.resources.database.transaction() as session:
            # This bookkeeping must not count as a write, or an idle service would keep polling.
            session.info[BACKGROUND] = True
            session.info[UNCHANGED] = True
            _store_faults(session, own_faults, stored_faults, now)
            for stored_fault in stored_faults:
                if now - stored_fault.renewed_at >= ABANDONED:
                    self._delete_or_retry(session, stored_fault)
            # A fault that a wrong clock has stored would never be abandoned, or prove persistent.
            misdated = clock_leaps.misdated_condition
            times_condition = misdated(JobFault.renewed_at) | misdated(JobFault.since)
            session.execute(delete(JobFault).where(times_condition))

    def _own_faults(self) -> dict[str, Fault]:
        """Return the latest fault of each job that has one in this process."""
        latest = {}
        for job, timers in self._timers_by_job.items():
            faults = [timer.fault for timer in timers if timer.fault is not None]
            if faults:
                latest[job] = max(faults, key=lambda fault: fault.failed_at)
        return latest

    def _read_stored_faults(self) -> Sequence[JobFault]:
        query = select(JobFault).where(JobFault.job.in_(self._timers_by_job))
        with self.resources.database.read_only() as session:
            return session.scalars(query).all()

    def _delete_or_retry(self, session: Session, fault: JobFault) -> None:
        """Delete an abandoned fault if the job has since succeeded here, or make the job due."""
        timer = self._timers_by_job[fault.job][0]  # All of a job's timers run the same method.
        if timer.succeeded_at and timer.succeeded_at > fault.renewed_at:
            # Filtering on `renewed_at` spares a fault that has been renewed since we read it.
            session.execute(delete(JobFault).filter_by(job=fault.job, renewed_at=fault.renewed_at))
        else:
            timer.make_due()

    def _run(self) -> None:
        while not self._should_stop.wait(RENEW_SECONDS):
            # A database error need not be logged here. The jobs themselves log an outage, and
            # `samtal doctor` reports a database that is not migrated.
            with suppress(SQLAlchemyError):
                self.sync()


def _store_faults(
    session: Session, faults: Mapping[str, Fault], stored_faults: Sequence[JobFault], now: datetime
) -> None:
    """Insert or renew the faults. A renewed fault keeps its `since`."""
    stored_failure_times = {stored.job: stored.failed_at for stored in stored_faults}
    rows = []
    for job, fault in faults.items():
        failed_at = fault.failed_at
        if job in stored_failure_times:
            # Another replica may have stored a later failure.
            failed_at = max(failed_at, stored_failure_times[job])
        rows.append(
            {
                "job": job,
                "since": now,
                "renewed_at": now,
                "state": fault.state,
                "error": fault.error,
                "request_id": fault.request_id,
                "failed_at": failed_at,
            }
        )
    overwritten = ["state", "error", "request_id", "failed_at", "renewed_at"]
    upsert_all(session, JobFault, rows, overwrite=overwritten)
