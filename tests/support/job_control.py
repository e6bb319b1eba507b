"""Lets a test run the background jobs of a forked Samtal and advance its clock, instead of waiting.

This module runs in the service's process. `ServiceProcess.run_jobs` and `advance_clock` call it.

In an installation that tests share, a timer would change data in the middle of whichever test
happens to be running. There, a job therefore runs only at startup and when a test asks. The
exceptions are the jobs that carry out requests, such as sending mail or applying an import, because
pages and commands wait for those by themselves. `System.settle` and `System.settle_mail` leave them
nothing to do.
"""

import os
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager
from datetime import timedelta
from typing import Any

import eventlet
import eventlet.wsgi
import time_machine
from eventlet.semaphore import Semaphore

from infra.database import clock_leaps
from infra.service.timers import Timer
from tests.support.process import JOBS_PORT_VARIABLE, SHARED_VARIABLE

REQUEST_JOB_SECONDS = 2
"""The longest interval of a job that carries out requests."""

FREQUENT_JOB_SECONDS = 10
"""The longest interval of a job that runs when a test names the job's service."""

RARE_JOB_SECONDS = 600
"""No test waits this long for a job, so these timers are stopped in every installation."""

NEVER_SECONDS = 24 * 3600

HANDLERS: dict[str, Callable[[bytes], bytes]] = {}
"""Further requests that the process answers, by their paths."""

_names: dict[Timer, set[str]] = {}
_locks: dict[Timer, Semaphore] = {}
_start_timer = Timer.start
_run_job = Timer.handle_timer_tick


def install() -> None:
    """Take control of the jobs that this process will start, and listen for the test's requests."""
    # When a test moves the clock, it means that the time has really passed.
    clock_leaps.MAX_LEAP = timedelta(days=100 * 365)
    Timer.start = _start
    Timer.handle_timer_tick = _run_in_turn
    if port := os.getenv(JOBS_PORT_VARIABLE):
        listener = eventlet.listen(("127.0.0.1", int(port)))
        eventlet.spawn(eventlet.wsgi.server, listener, _answer, log_output=False)


def run_jobs(names: Iterable[str]) -> None:
    for name in names:
        jobs = [job for job in _names if name in _names[job]]
        for job in sorted(jobs, key=lambda job: job.method_name):
            _run_in_turn(job)


@contextmanager
def jobs_paused() -> Iterator[None]:
    with ExitStack() as stack:
        for lock in _locks.values():
            stack.enter_context(lock)
        yield


def containers() -> list[Any]:
    return list({job.container.service_name: job.container for job in _names}.values())


def _start(job: Timer) -> None:
    service = job.container.service_name
    name = f"{service}.{job.method_name}"
    _locks[job] = Semaphore()
    if SHARED_VARIABLE in os.environ and any(name in known for known in _names.values()):
        # One copy of a concurrent job does all the work, and the others would only poll.
        job.interval, job.eager = NEVER_SECONDS, False
        _start_timer(job)
        return
    _names[job] = {name}
    if job.interval <= FREQUENT_JOB_SECONDS:
        _names[job].add(service)
    would_disturb = SHARED_VARIABLE in os.environ and job.interval > REQUEST_JOB_SECONDS
    if would_disturb or job.interval >= RARE_JOB_SECONDS:
        job.interval = NEVER_SECONDS
    _start_timer(job)


def _run_in_turn(job: Timer) -> None:
    """Run the job after any run that is under way, so that all its work is done on return."""
    with _locks[job]:
        _run_job(job)


def _answer(request: dict[str, Any], respond: Callable[..., Any]) -> list[bytes]:
    if handler := HANDLERS.get(request["PATH_INFO"]):
        answer = handler(request["wsgi.input"].read())
        respond("200 OK", [])
        return [answer]
    if request["PATH_INFO"] != "/clock":
        return _run_named_jobs(request, respond)
    unix_time = float(request["wsgi.input"].read())
    if unix_time > time.time():
        time_machine.travel(unix_time).start()
    respond("200 OK", [])
    return []


def _run_named_jobs(request: dict[str, Any], respond: Callable[..., Any]) -> list[bytes]:
    for name in request["wsgi.input"].read().decode().split():
        if "." in name and not any(name in known for known in _names.values()):
            respond("404 Not Found", [])
            return [f"This process has no job named {name}.".encode()]
        run_jobs([name])
    respond("200 OK", [])
    return []
