"""The `@timer` decorator, which runs a service method on a timer."""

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
from infra.database import is_outage
from infra.database.job_records import RETRY_SECONDS, JobRecords
from infra.localisation import clock
from infra.observability import outages
from infra.observability.error_text import summary
from infra.transport.workers import Resources, run_worker

log = structlog.get_logger(__name__)

Method = TypeVar("Method", bound=Callable[[Any], bool])


JobState = Literal["well", "failing", "skipping", "stalled"]

DATABASE_RETRY_SECONDS = 5.0
MAX_CALL_SECONDS = 900.0
"""A job has stalled if one call, which handles one batch, takes longer than this."""


@dataclass(frozen=True)
class Fault:
    state: JobState
    error: str
    failed_at: datetime


class Timer(NamekoTimer):
    """A nameko timer that runs a background job in small batches, with one worker per batch."""

    resources = Resources()

    def setup(self) -> None:
        self.records = JobRecords()
        self.due_at = math.inf
        self.succeeded_at: datetime | None = None
        self._fault: Fault | None = None
        self._called_at = math.inf

    @property
    def is_stalled(self) -> bool:
        return time.monotonic() - self._called_at > MAX_CALL_SECONDS

    @property
    def fault(self) -> Fault | None:
        """The job's latest fault in this process, until a run succeeds with every record."""
        return Fault("stalled", "", clock.now()) if self.is_stalled else self._fault

    def start(self) -> None:
        self.gt = self.container.spawn_managed_thread(self.run_ticks)

    def run_ticks(self) -> None:
        # nameko's loop uses the wall clock, so it would pause if that clock were set back.
        self.due_at = time.monotonic() + (0 if self.eager else self.interval)
        ran_at = -math.inf
        # The wait is limited, because `JobMonitor` can bring `due_at` forward.
        while not self.should_stop.wait(min(max(self.due_at - time.monotonic(), 0), RETRY_SECONDS)):
            if time.monotonic() < self.due_at:
                continue
            self.due_at = time.monotonic() + self.interval
            if self._fault or self.resources.database.should_poll(ran_at):
                ran_at = time.monotonic()
                self.handle_timer_tick()

    def handle_timer_tick(self) -> None:
        retry_seconds = RETRY_SECONDS
        try:
            self._run_batches()
        except Exception as error:
            if is_outage(error):
                outages.database(self.container.service_name).failed(error, self)
                self._fault = Fault("failing", summary(error), clock.now())
                retry_seconds = DATABASE_RETRY_SECONDS
            else:
                self._note_fault("failing", error)
        if self._fault:
            self.due_at = min(self.due_at, time.monotonic() + retry_seconds)

    def _run_batches(self) -> None:
        for error in self.records.run(self._call):
            if error:
                self._note_fault("skipping", error)
            if self.should_stop.ready():
                return
        outages.database(self.container.service_name).succeeded_if_awaited(self)
        if not self.records.skipped:
            self._fault = None
            self.succeeded_at = clock.now()

    def _call(self) -> bool:
        self._called_at = time.monotonic()
        try:
            return bool(run_worker(self, (), {}))
        finally:
            self._called_at = math.inf

    def _note_fault(self, state: JobState, error: Exception) -> None:
        self._fault = Fault(state, summary(error), clock.now())
        if isinstance(error, Unavailable) and outages.is_any_down():
            return  # The outage is in the log already.
        service = self.container.service_name
        name = self.method_name
        if state == "skipping":
            log.error("job_record_skipped", service=service, job=name, exc_info=error)
        else:
            log.error("job_failed", service=service, job=name, exc_info=error)


def timer(
    interval: int, *, eager: bool = False, concurrency: int = 1
) -> Callable[[Method], Method]:
    """Run the decorated method every `interval` seconds, and at startup if `eager` is true.

    The method returns True to be called again for the next batch. It should get its records from
    `infra.database.job_records`, so that a bad record is skipped. After an error, the job is tried
    again within half a minute, and `JobMonitor` reports it if the error persists.

    Up to `concurrency` calls run at the same time in each process. While the service writes
    nothing, frequent jobs run less often (see `Database.should_poll`).
    """

    def register(method: Method) -> Method:
        for _ in range(concurrency):
            register_entrypoint(method, Timer(interval, eager=eager))
        return method

    return register
