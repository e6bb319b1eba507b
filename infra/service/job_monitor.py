"""Keeps the faults of a service's jobs in its database, where replicas and restarts find them.

A process renews a fault for as long as its job has it. The fault is deleted once no process renews
it and the job has succeeded since. While all jobs are well, nothing is written.
"""

import math
import time
from collections import defaultdict
from contextlib import suppress
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta
from typing import Any

from eventlet.event import Event
from sqlalchemy import Text, delete, select
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import BACKGROUND, UNCHANGED, Base, UtcDateTime, job_records, upsert_all
from infra.localisation import clock
from infra.service.dependencies import Provider
from infra.service.timers import JobState, Timer
from infra.transport.workers import spawn_thread

RENEW_SECONDS = 5.0
RESTING_SECONDS = 60.0
"""How often a process without faults looks for those that another process has left behind."""

ABANDONED = timedelta(seconds=3 * RENEW_SECONDS)
PERSISTENT = timedelta(seconds=20)
"""A fault is reported if the job fails again this long after the fault was first stored.

Nothing can be stored while the whole database is down, so such an outage is not blamed on the jobs.
"""


class JobFault(Base):
    __tablename__ = "job_fault"

    job: Mapped[str] = mapped_column(Text, primary_key=True)
    state: Mapped[JobState] = mapped_column(Text)
    error: Mapped[str] = mapped_column(Text)
    since: Mapped[datetime] = mapped_column(UtcDateTime)
    failed_at: Mapped[datetime] = mapped_column(UtcDateTime)
    renewed_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True)
class JobStatus:
    """The state of a background job. `error` has the type and the place of its latest error."""

    name: str
    state: JobState = "well"
    error: str | None = None


@dataclass(frozen=True)
class JobsReport:
    jobs: list[JobStatus]


class JobMonitor(Provider):
    """Stores and reports the faults of the service's jobs."""

    def setup(self) -> None:
        self._should_stop = Event()
        self._read_at = -math.inf
        self._jobs: dict[str, list[Timer]] = defaultdict(list)
        for entrypoint in self.container.entrypoints:
            if isinstance(entrypoint, Timer):
                self._jobs[entrypoint.method_name].append(entrypoint)

    def start(self) -> None:
        self._thread = spawn_thread(self.container, self._run)

    def stop(self) -> None:
        self._should_stop.send(True)
        self._thread.wait()

    def worker_setup(self, worker_ctx: Any) -> None:
        if isinstance(worker_ctx.entrypoint, Timer):
            job_records.CURRENT.set(worker_ctx.entrypoint.records)

    def get_dependency(self, worker_ctx: Any) -> "JobMonitor":
        return self

    def report(self) -> JobsReport:
        with self.resources.database.read_only() as session:
            stored = {row.job: row for row in session.scalars(select(JobFault))}
        statuses = []
        for name, jobs in sorted(self._jobs.items()):
            # A job that hangs can hold SQLite's write lock, so its fault may not be stored.
            if any(job.is_stalled for job in jobs):
                statuses.append(JobStatus(name, "stalled"))
            elif (row := stored.get(name)) and row.failed_at - row.since >= PERSISTENT:
                statuses.append(JobStatus(name, row.state, row.error or None))
            else:
                statuses.append(JobStatus(name))
        return JobsReport(statuses)

    def sync(self) -> None:
        """Store this process's faults, and delete the stored faults that are over."""
        database = self.resources.database
        now = clock.now()
        rows = []
        for name, jobs in self._jobs.items():
            if faults := [fault for job in jobs if (fault := job.fault)]:
                latest = max(faults, key=lambda fault: fault.failed_at)
                rows.append({"job": name, "since": now, "renewed_at": now, **asdict(latest)})
        if not rows and time.monotonic() - self._read_at < RESTING_SECONDS:
            return
        with database.read_only() as session:
            stored = session.scalars(select(JobFault).where(JobFault.job.in_(self._jobs))).all()
        if not rows and not stored:
            self._read_at = time.monotonic()
            return
        self._read_at = -math.inf
        failed_at = {stored_fault.job: stored_fault.failed_at for stored_fault in stored}
        for row in rows:
            # Another replica may have stored a later failure.
            row["failed_at"] = max(row["failed_at"], failed_at.get(row["job"], row["failed_at"]))
        with database.transaction() as session:
            session.info[BACKGROUND] = True
            session.info[UNCHANGED] = True
            upsert_all(
                session, JobFault, rows, overwrite=["state", "error", "failed_at", "renewed_at"]
            )
            for stored_fault in stored:
                if now - stored_fault.renewed_at >= ABANDONED:
                    self._delete_or_retry(session, stored_fault)

    def _delete_or_retry(self, session: Session, fault: JobFault) -> None:
        """Delete an abandoned fault if the job has since succeeded here, or make the job due."""
        job = self._jobs[fault.job][0]
        if job.succeeded_at and job.succeeded_at > fault.renewed_at:
            session.execute(delete(JobFault).filter_by(job=fault.job, renewed_at=fault.renewed_at))
        else:
            job.due_at = 0

    def _run(self) -> None:
        while not self._should_stop.wait(RENEW_SECONDS):
            # The jobs log an outage, and the doctor names a database that is not migrated.
            with suppress(SQLAlchemyError):
                self.sync()
