"""Logs each outage of a service's dependency: its start, a line every minute, and its end.

Code that uses a dependency, such as the broker, calls its `failed` or `succeeded` after each try.
It passes a *reporter*, which is any object that identifies the work, such as a loop or a route.

The first failure starts an outage. Not every success ends it, because some work can succeed while
other work still fails. For example, somebody locks a table that only one job uses:

    10:00:00  The job fails.      `outage_started` is logged, and the outage awaits the job.
    10:00:01  A request succeeds. Nothing is logged, because the job is still awaited.
    10:00:30  The job succeeds.   `outage_ended` is logged.

`FailedWork` decides when an outage is over, and `Dependency` logs it. `outages.py` creates the one
`Dependency` for each thing that a service needs.
"""

import math
import re
import time
from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from threading import Lock

import structlog
from amqp import AMQPError
from psycopg2.errors import DeadlockDetected

from infra.database import DATABASE_ERRORS
from infra.observability.error_text import summary
from infra.observability.remedies import STOPPED

log = structlog.get_logger(__name__)

REMINDER_INTERVAL_SECONDS = 60.0

SETTLE_SECONDS = 2.0
"""For how long after a failure the success of other work does not end the outage.

Under overload, failures and successes alternate. They must count as one outage.
"""

EXPIRY_SECONDS = 55.0
"""How long a database outage waits for failed work to be tried again.

A request may never be repeated, and some jobs run only once a day.
"""

RECENT_FAILURE_SECONDS = EXPIRY_SECONDS
"""For how long after its latest failure an outage is still reported as current."""

LASTING_SECONDS = 15.0
"""The time that an outage's failures must span before it is worth an alarm."""

STARTING_SECONDS = 60.0
"""For how long after a process has started its dependencies may still be starting too."""

STARTING_REMEDY = "None yet, because it may still be starting."

UNKNOWN_CAUSE_REMEDY = "Run `samtal doctor`, which looks for the cause of `error`."


class Recovery(Enum):
    """Which success shows that a failure is over."""

    SAME_WORK = auto()
    """Only a success of the reporter that failed."""
    SAME_WORK_OR_EXPIRY = auto()
    """A success of the reporter that failed, or any success after EXPIRY_SECONDS."""
    ANY_WORK = auto()
    """A success of the reporter that failed, or any success after SETTLE_SECONDS."""


class FailedWork:
    """The reporters whose failures keep an outage open, each until a `time.monotonic()`."""

    def __init__(self) -> None:
        self.awaited_until: dict[Hashable, float] = {}
        """The reporters that must themselves succeed, because they may still be failing."""
        self.settling_until: dict[Hashable, float] = {}
        """The reporters with an ANY_WORK failure, which only delays the end of the outage."""

    def add(self, reporter: Hashable, recovery: Recovery, now: float) -> None:
        match recovery:
            case Recovery.SAME_WORK:
                self.awaited_until[reporter] = math.inf
            case Recovery.SAME_WORK_OR_EXPIRY:
                self.awaited_until[reporter] = now + EXPIRY_SECONDS
            case Recovery.ANY_WORK:
                self.settling_until[reporter] = now + SETTLE_SECONDS

    def remove(self, reporter: Hashable) -> None:
        # None stands for any work that gave no reporter. A success under None may therefore be
        # other work than what failed under None, so it removes nothing.
        if reporter is not None:
            self.awaited_until.pop(reporter, None)
            self.settling_until.pop(reporter, None)

    def is_any_awaited(self, now: float) -> bool:
        return any(now < until for until in self.awaited_until.values())

    def is_any_settling(self, now: float) -> bool:
        return any(now < until for until in self.settling_until.values())


@dataclass
class Timeline:
    """The times of one outage, according to `time.monotonic()`."""

    started_at: float = 0.0
    last_failed_at: float = 0.0
    remind_at: float = 0.0
    recovered_at: float | None = None
    """When work began to succeed again, if no failure has followed."""


@dataclass(frozen=True)
class Outage:
    """An outage of what `down` names, with its latest error and how long it has lasted.

    `is_lasting` is false as long as the failures may be a brief disturbance.
    """

    down: str
    error: str
    remedy: str
    seconds: int
    is_lasting: bool


class Dependency:
    """Tracks and logs the outages of something that a service needs, such as its database.

    Each log line has a *remedy*, which tells the operator what to do. It is `if_stopped` if the
    connection was refused, and `otherwise` after any other error.

    While one of the `causes` is down, failures are not logged. For example, calls to a service fail
    whenever the broker is down, and then only the broker's outage is worth logging.
    """

    def __init__(
        self,
        service: str,
        name: str,
        if_stopped: str,
        causes: Sequence["Dependency"] = (),
        otherwise: str = UNKNOWN_CAUSE_REMEDY,
    ) -> None:
        self._causes = causes
        self._if_stopped = if_stopped
        self._otherwise = otherwise
        self._fields = {"service": service, "down": name}
        self._lock = Lock()
        self._failed_work = FailedWork()
        self._times = Timeline()
        self._diagnosis: dict[str, str] = {}
        """The latest failure's `error` and `remedy`."""
        self._known_remedies: set[str] = set()
        """The remedies that would tell the operator nothing new about this outage."""

    @property
    def is_down(self) -> bool:
        return self in _down

    def failed(self, error: Exception, reporter: Hashable = None) -> None:
        """Record a failure, and log the start of an outage if none is in progress.

        A deadlock is logged separately, because a database that detects one is running.
        """
        driver_error = getattr(error, "orig", None)  # SQLAlchemy wraps the driver's errors.
        if isinstance(driver_error, DeadlockDetected):
            log.warning(
                "transaction_deadlocked", service=self._fields["service"], error=summary(error)
            )
            return
        if self._is_cause_down():
            return
        with self._lock:
            now = time.monotonic()
            remedy = self._remedy_for(error)
            self._diagnosis = {"remedy": remedy, "error": _describe(error)}
            self._failed_work.add(reporter, self._recovery_from(error, reporter), now)
            self._times.last_failed_at = now
            self._times.recovered_at = None
            if not self.is_down:
                self._start_outage(now)
            elif remedy not in self._known_remedies:
                # The first error is often just a lost connection, and a later one shows why.
                self._log_reminder(now)
            self._known_remedies.add(remedy)

    def succeeded(self, reporter: Hashable = None) -> None:
        """Record a success, and end the outage unless another reporter's failure keeps it open."""
        with self._lock:
            self._failed_work.remove(reporter)
            now = time.monotonic()
            if not self.is_down or self._failed_work.is_any_awaited(now):
                return
            if self._times.recovered_at is None:
                self._times.recovered_at = now
            if self._failed_work.is_any_settling(now):
                return
            # The time spent waiting for further failures does not count as part of the outage.
            self._end_outage(seconds=round(self._times.recovered_at - self._times.started_at, 1))

    def succeeded_if_awaited(self, reporter: Hashable) -> None:
        """Record a success only if the outage awaits `reporter`.

        This is for work that may not have used the dependency at all. For example, a route that
        runs no query says nothing about the database.
        """
        if reporter in self._failed_work.awaited_until:
            self.succeeded(reporter)

    def describe_for(self, service: str) -> Outage | None:
        """Describe the outage if it is this service's, and work has failed recently.

        If nothing has failed for a while, the dependency may be back although nothing has used it.
        """
        now = time.monotonic()
        has_failed_recently = now - self._times.last_failed_at < RECENT_FAILURE_SECONDS
        if self._fields["service"] != service or not has_failed_recently:
            return None
        return Outage(
            self._fields["down"],
            **self._diagnosis,
            seconds=int(now - self._times.started_at),
            is_lasting=self._times.last_failed_at - self._times.started_at >= LASTING_SECONDS,
        )

    def remind(self) -> None:
        with self._lock:
            now = time.monotonic()
            if self.is_down and now >= self._times.remind_at and not self._is_cause_down():
                self._log_reminder(now)

    def _start_outage(self, now: float) -> None:
        _down.add(self)
        self._times.started_at = now
        self._times.remind_at = now + REMINDER_INTERVAL_SECONDS
        # These two remedies name no cause, so they never deserve an extra line in the log.
        self._known_remedies = {self._otherwise, STARTING_REMEDY}
        if self._diagnosis["remedy"] == STARTING_REMEDY:
            log.info("outage_started", **self._fields, **self._diagnosis)
        else:
            log.warning("outage_started", **self._fields, **self._diagnosis)

    def _end_outage(self, seconds: float) -> None:
        _down.remove(self)
        # A reporter that is still listed has not succeeded. We only stopped waiting for it.
        has_expired = bool(self._failed_work.awaited_until)
        self._failed_work.awaited_until.clear()
        if has_expired:
            log.info("outage_expired", **self._fields, seconds=seconds)
        else:
            remedy = "None. Waiting work continues by itself."
            log.info("outage_ended", **self._fields, remedy=remedy, seconds=seconds)

    def _log_reminder(self, now: float) -> None:
        self._times.remind_at = now + REMINDER_INTERVAL_SECONDS
        seconds = round(now - self._times.started_at, 1)
        log.warning("outage_continued", **self._fields, **self._diagnosis, seconds=seconds)

    def _is_cause_down(self) -> bool:
        return any(cause.is_down for cause in self._causes)

    def _remedy_for(self, error: Exception) -> str:
        if not STOPPED.search(repr(error)):
            return self._otherwise
        return STARTING_REMEDY if _startup.is_recent else self._if_stopped

    def _recovery_from(self, _error: Exception, reporter: Hashable) -> Recovery:
        # Without a reporter, we could not recognise the same work when it succeeds.
        return Recovery.ANY_WORK if reporter is None else Recovery.SAME_WORK


@dataclass
class Startup:
    """When this process started its services, by `time.monotonic()`."""

    began_at: float = -math.inf

    @property
    def is_recent(self) -> bool:
        return time.monotonic() - self.began_at < STARTING_SECONDS


_down: set[Dependency] = set()
"""The dependencies that have an outage now, for all services in this process."""

_startup = Startup()


def note_startup() -> None:
    """Expect refused connections for STARTING_SECONDS, since all containers start together."""
    _startup.began_at = time.monotonic()


def list_down() -> list[Dependency]:
    return list(_down)


def _describe(error: Exception) -> str:
    """Describe an error for the log without personal data.

    Returns the first line of a connection error, and only the type of any other error.
    """
    cause = getattr(error, "orig", None) or error
    is_safe = isinstance(error, (OSError, AMQPError, *DATABASE_ERRORS))
    text = getattr(cause, "sqlite_errorname", None) or ""
    if not text and is_safe:
        text = str(cause)
    text = re.sub(r"\?\S+", "", text)  # The query of a feed's URL would crowd out the cause.
    first_line = text.strip().partition("\n")[0]
    return first_line[:300] or type(cause).__name__
