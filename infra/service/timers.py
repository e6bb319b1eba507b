"""The `@timer` decorator, which makes a service method a background job.

A `Timer` starts a run of its job whenever the job is due. A run calls the method again and again,
once per batch, until it returns False. If the run had a fault, the next one comes early. The timer
remembers its latest fault, which `JobMonitor` stores and reports.

After a leap of the clock, a job waits, unless it is declared with `runs_after_leap`.
"""

import math
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal, TypeVar

import structlog
from nameko.extensions import register_entrypoint
from nameko.timer import Timer as NamekoTimer

from infra.core.errors import Unavailable
from infra.core.ids import new_id
from infra.database import clock_leaps, is_outage
from infra.database.job_records import RETRY_SECONDS, JobRecords
from infra.localisation import clock
from infra.observability import outages
from infra.observability.error_text import summary
from infra.transport.workers import Resources, run_worker

log = structlog.get_logger(__name__)

Method = TypeVar("Method", bound=Callable[[Any], bool])

JobState = Literal["well", "retrying", "failing", "skipping", "stalled"]
"""How a job is doing.

- retrying: it has just had a fault, which has not yet proved persistent.
- failing: its last run ended with an error.
- skipping: it fails on certain records, and handles the others.
- stalled: a call has not returned after MAX_CALL_SECONDS.
"""

DUE_NOW = 0.0
NOT_SCHEDULED = math.inf
NEVER_RAN = -math.inf

DATABASE_RETRY_SECONDS = 5.0
MAX_CALL_SECONDS = 900.0
"""A job has stalled if one call, which handles one batch, takes longer than this."""


@dataclass(frozen=True)
class Fault:
    state: JobState
    error: str
    failed_at: datetime
    request_id: str | None = None
    """The correlation id of its log lines. An outage or a stalled job has no such line."""


class Timer(NamekoTimer):
    """A nameko timer that runs a background job in small batches, with one worker per batch."""

    resources = Resources()

    def __init__(self, interval: int, *, eager: bool, runs_after_leap: bool) -> None:
        super().__init__(interval, eager=eager)
        self.runs_after_leap = runs_after_leap

    def setup(self) -> None:
        self.records = JobRecords()
        """Remembers the records on which the job has failed, so that the job skips them."""
        self.due_at = NOT_SCHEDULED
        """The `time.monotonic()` of the next run."""
        self.succeeded_at: datetime | None = None
        self._fault: Fault | None = None
        self._waits_for_clock = False
        self._call_started_at: float | None = None
        """The `time.monotonic()` at which the current call began, or None between calls."""

    @property
    def is_stalled(self) -> bool:
        if self._call_started_at is None:
            return False
        return time.monotonic() - self._call_started_at > MAX_CALL_SECONDS

    @property
    def fault(self) -> Fault | None:
        """The job's latest fault in this process, until a run succeeds with every record."""
        return Fault("stalled", "", clock.now()) if self.is_stalled else self._fault

    def make_due(self) -> None:
        """Make the job run within RETRY_SECONDS, however long its interval is."""
        self.due_at = DUE_NOW

    def start(self) -> None:
        self.gt = self.container.spawn_managed_thread(self.run_ticks)

    def run_ticks(self) -> None:
        """Run the job whenever it is due, until the service stops.

        This replaces nameko's loop, which uses the wall clock, and pauses if that is set back.
        """
        self.due_at = time.monotonic() + (0 if self.eager else self.interval)
        ran_at = NEVER_RAN
        while not self.should_stop.wait(self._seconds_to_sleep()):
            if time.monotonic() < self.due_at:
                continue
            self.due_at = time.monotonic() + self.interval
            # An idle service leaves out most runs of a frequent job, but never a retry.
            if self._fault or self.resources.database.should_poll(ran_at):
                ran_at = time.monotonic()
                self.handle_timer_tick()

    def _seconds_to_sleep(self) -> float:
        seconds_until_due = max(self.due_at - time.monotonic(), 0)
        # Wake up now and then, to see whether `make_due` has been called.
        return min(seconds_until_due, RETRY_SECONDS)

    def handle_timer_tick(self) -> None:
        """Do one run of the job. If it has a fault or must wait, bring the next run forward."""
        retry_seconds = RETRY_SECONDS
        try:
            self._run_batches()
        except Exception as error:
            if is_outage(error):
                outages.database(self.container.service_name).failed(error, reporter=self)
                self._fault = Fault("failing", summary(error), clock.now())
                retry_seconds = DATABASE_RETRY_SECONDS
            else:
                self._note_fault("failing", error)
        if self._fault or self._waits_for_clock:
            self.due_at = min(self.due_at, time.monotonic() + retry_seconds)

    def _run_batches(self) -> None:
        # `records.run` calls the method until it has no more work. After each call, it yields the
        # error of a record that it has begun to skip, or None.
        for record_error in self.records.run(self._call_method):
            if record_error:
                self._note_fault("skipping", record_error)
            if self.should_stop.ready():
                return
        # If this job's last run failed on the database, the outage may now be over.
        outages.database(self.container.service_name).succeeded_if_awaited(self)
        if not self.records.skipped:
            self._fault = None
            self.succeeded_at = clock.now()

    def _call_method(self) -> bool:
        """Handle one batch in a nameko worker, and return whether there may be more."""
        self._call_started_at = time.monotonic()
        try:
            if not self.runs_after_leap:
                self._check_clock()
            return not self._waits_for_clock and bool(run_worker(self, (), {}))
        finally:
            self._call_started_at = None

    def _check_clock(self) -> None:
        stored = clock_leaps.watch_clock(self.resources.database)
        has_leapt = stored.has_leapt(clock.now())
        if has_leapt and not self._waits_for_clock:
            log.warning(
                "job_postponed",
                service=self.container.service_name,
                job=self.method_name,
                trusted_at=clock.rfc3339(stored.trusted_at),
            )
        self._waits_for_clock = has_leapt

    def _note_fault(self, state: JobState, error: Exception) -> None:
        if isinstance(error, Unavailable) and outages.is_any_down():
            self._fault = Fault(state, summary(error), clock.now())
            return  # The outage is in the log already.
        # The retries keep the id, so that it leads to the first line, which has the traceback.
        earlier_id = self._fault.request_id if self._fault else None
        request_id = earlier_id or str(new_id())
        self._fault = Fault(state, summary(error), clock.now(), request_id)
        fields: dict[str, object] = {
            "service": self.container.service_name,
            "job": self.method_name,
            "error": self._fault.error,
            "correlation_id": request_id,
        }
        if earlier_id is None:
            # The plural keeps the line, although another of the job's threads has had the error.
            fields["correlation_ids"] = [request_id]
        if state == "skipping":
            log.error("job_record_skipped", **fields, exc_info=error)
        else:
            log.error("job_failed", **fields, exc_info=error)


def timer(
    interval: int, *, eager: bool = False, concurrency: int = 1, runs_after_leap: bool = False
) -> Callable[[Method], Method]:
    """Run the decorated method every `interval` seconds, and at startup if `eager` is true.

    The method returns True to be called again for the next batch. It should get its records from
    `infra.database.job_records`, so that a bad record is skipped. After an error, the job is tried
    again within half a minute, and `JobMonitor` reports it if the error persists.

    Up to `concurrency` calls run at the same time in each process. While the service writes
    nothing, frequent jobs run less often (see `Database.should_poll`).

    While the clock may be wrong (see `infra.database.clock_leaps`), the method is not called. Set
    `runs_after_leap` only if people wait for the job, and a wrong date makes it destroy nothing.
    """

    def register(method: Method) -> Method:
        for _ in range(concurrency):
            entrypoint = Timer(interval, eager=eager, runs_after_leap=runs_after_leap)
            register_entrypoint(method, entrypoint)
        return method

    return register
