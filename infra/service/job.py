"""The `@job` decorator, which runs a service method on a timer."""

import math
import time
from collections.abc import Callable
from typing import Any, TypeVar

import structlog
from nameko.extensions import register_entrypoint
from nameko.timer import Timer

from infra.database import DATABASE_ERRORS
from infra.observability import outages
from infra.workers import Resources, run_worker

log = structlog.get_logger(__name__)

Method = TypeVar("Method", bound=Callable[[Any], bool])


class Job(Timer):
    """A nameko timer that runs a background job in small batches, with one worker per batch."""

    resources = Resources()

    def start(self) -> None:
        self.gt = self.container.spawn_managed_thread(self.run_ticks)

    def run_ticks(self) -> None:
        # nameko's loop uses the wall clock, so it would pause if that clock were set back.
        due_at = time.monotonic() + (0 if self.eager else self.interval)
        ran_at = -math.inf
        while not self.should_stop.wait(max(due_at - time.monotonic(), 0)):
            due_at = time.monotonic() + self.interval
            if self.resources.database.should_poll(ran_at):
                ran_at = time.monotonic()
                self.handle_timer_tick()

    def handle_timer_tick(self) -> None:
        service = self.container.service_name
        try:
            while run_worker(self, (), {}) and not self.should_stop.ready():
                pass
        except DATABASE_ERRORS as error:
            outages.database(service).failed(error)
        except Exception:
            log.exception("job_failed", service=service, job=self.method_name)


def job(
    interval_seconds: int, *, at_start: bool = True, concurrency: int = 1
) -> Callable[[Method], Method]:
    """Run the decorated method on a timer, and also at startup if `at_start` is true.

    The method returns True to be called again for the next batch. After an error, the job waits
    for the next tick. Up to `concurrency` calls run at the same time in each process. While the
    service writes nothing, frequent jobs run less often (see `Database.should_poll`).
    """

    def register(method: Method) -> Method:
        for _ in range(concurrency):
            register_entrypoint(method, Job(interval_seconds, eager=at_start))
        return method

    return register
