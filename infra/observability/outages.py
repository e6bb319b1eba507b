"""Logs each outage of a service's dependency: its start, a line every minute, and its end."""

import math
import re
import time
from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from functools import cache
from threading import Lock

import structlog
from amqp import AMQPError
from psycopg2.errors import DeadlockDetected, LockNotAvailable, ReadOnlySqlTransaction

from infra.config import is_external
from infra.database import DATABASE_ERRORS
from infra.database.engine import Shortage
from infra.observability.error_text import summary
from infra.observability.remedies import DISCONNECTED, STOPPED, is_compose, start_command

log = structlog.get_logger(__name__)

REMINDER_INTERVAL_SECONDS = 60.0

SETTLE_SECONDS = 2.0
"""The time without failures after which an outage can be considered over.

Under overload, failures and successes alternate. They must count as one outage.
"""

EXPIRY_SECONDS = 55.0
"""How long a database outage waits for failed work to be tried again.

A request may never be repeated, and some jobs run only once a day.
"""

LASTING_SECONDS = 15.0
"""The time that an outage's failures must span before it is worth an alarm."""

STARTING_SECONDS = 60.0
"""For how long after a process has started its dependencies may still be starting too."""

STARTING_REMEDY = "None yet, because it may still be starting."
UNKNOWN_CAUSE_REMEDY = "Run `samtal doctor`, which looks for the cause of `error`."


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

    `causes` are this dependency's own dependencies. While one of them is down, this dependency's
    failures are not logged. The operator is told `if_stopped` if the connection was refused, and
    `otherwise` after any other error.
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
        self._awaited: dict[Hashable, float] = {}
        """The reporters whose work must succeed, and until when the outage waits for each."""
        self._settling: dict[Hashable, float] = {}
        """The reporters whose failure any other work's success clears, and from what time."""
        self._diagnosis: dict[str, str] = {}
        self._logged_remedies: set[str] = set()
        self._started_at = 0.0
        self._failed_at = 0.0
        self._remind_at = 0.0
        self._back_at: float | None = None

    @property
    def is_down(self) -> bool:
        return self in _down

    def failed(self, error: Exception, reporter: Hashable = None) -> None:
        """Record a failure, and log the start of an outage if none is in progress.

        `reporter` identifies the work, such as a retry loop. The outage lasts until it succeeds.
        A deadlock is logged separately, because a database that detects one is running.
        """
        if isinstance(getattr(error, "orig", None), DeadlockDetected):
            log.warning(
                "transaction_deadlocked", service=self._fields["service"], error=summary(error)
            )
            return
        if self._is_explained():
            return
        with self._lock:
            now = time.monotonic()
            self._failed_at = now
            remedy = self._remedy_for(error)
            self._diagnosis = {"remedy": remedy, "error": _describe(error)}
            self._back_at = None
            if seconds := self._seconds_to_await(error, reporter):
                self._awaited[reporter] = now + seconds
            else:
                self._settling[reporter] = now + SETTLE_SECONDS
            if not self.is_down:
                _down.add(self)
                self._started_at = now
                self._remind_at = now + REMINDER_INTERVAL_SECONDS
                self._logged_remedies = {self._otherwise, STARTING_REMEDY}
                self._log_start()
            elif remedy not in self._logged_remedies:
                # The first error is often just a lost connection, and a later one shows why.
                self._log_reminder(now)
            self._logged_remedies.add(remedy)

    def succeeded(self, reporter: Hashable = None) -> None:
        """Record a success. The outage ends once no work is awaited and failures have ceased."""
        with self._lock:
            if reporter is not None:
                self._awaited.pop(reporter, None)
                self._settling.pop(reporter, None)
            now = time.monotonic()
            if not self.is_down or any(now < until for until in self._awaited.values()):
                return
            self._back_at = self._back_at or now
            if any(now < until for until in self._settling.values()):
                return
            _down.remove(self)
            seconds = round(self._back_at - self._started_at, 1)
            if self._awaited:
                self._awaited.clear()
                log.info("outage_expired", **self._fields, seconds=seconds)
            else:
                remedy = "None. Waiting work continues by itself."
                log.info("outage_ended", **self._fields, remedy=remedy, seconds=seconds)

    def succeeded_if_awaited(self, reporter: Hashable) -> None:
        """Record a success only if `reporter` had failed, as it might not use this dependency."""
        if reporter in self._awaited:
            self.succeeded(reporter)

    def describe_for(self, service: str) -> Outage | None:
        """Describe the outage if it is this service's, and work has failed recently.

        An outage that no work has met since may be over, although no success has shown that.
        """
        now = time.monotonic()
        if self._fields["service"] != service or now - self._failed_at >= EXPIRY_SECONDS:
            return None
        return Outage(
            self._fields["down"],
            **self._diagnosis,
            seconds=int(now - self._started_at),
            is_lasting=self._failed_at - self._started_at >= LASTING_SECONDS,
        )

    def remind(self) -> None:
        with self._lock:
            now = time.monotonic()
            if self.is_down and now >= self._remind_at and not self._is_explained():
                self._log_reminder(now)

    def _log_start(self) -> None:
        if self._diagnosis["remedy"] == STARTING_REMEDY:
            log.info("outage_started", **self._fields, **self._diagnosis)
        else:
            log.warning("outage_started", **self._fields, **self._diagnosis)

    def _log_reminder(self, now: float) -> None:
        self._remind_at = now + REMINDER_INTERVAL_SECONDS
        seconds = round(now - self._started_at, 1)
        log.warning("outage_continued", **self._fields, **self._diagnosis, seconds=seconds)

    def _is_explained(self) -> bool:
        return any(cause.is_down for cause in self._causes)

    def _remedy_for(self, error: Exception) -> str:
        if not STOPPED.search(repr(error)):
            return self._otherwise
        return STARTING_REMEDY if _startup.is_recent else self._if_stopped

    def _seconds_to_await(self, _error: Exception, reporter: Hashable) -> float:
        return 0 if reporter is None else math.inf


class DatabaseDependency(Dependency):
    """A database, which can fail some work while other work succeeds, as when a table is locked."""

    def _remedy_for(self, error: Exception) -> str:
        cause = getattr(error, "orig", None)
        sqlite_code = getattr(cause, "sqlite_errorname", "")
        if isinstance(cause, LockNotAvailable):
            return "Another database session holds a lock. Run `samtal doctor`, which names it."
        if isinstance(cause, ReadOnlySqlTransaction):
            return "The database is read-only. Run `samtal doctor`, which says why."
        if sqlite_code.startswith("SQLITE_BUSY"):
            return "Another program holds a lock on the database file. Close that program."
        if sqlite_code.startswith("SQLITE_READONLY"):
            return "The database file is read-only. Check its permissions and its disk."
        return super()._remedy_for(error)

    def _seconds_to_await(self, error: Exception, _reporter: Hashable) -> float:
        # If it was the connection that failed, any work that succeeds shows that it is back.
        is_unreachable = STOPPED.search(repr(error)) or DISCONNECTED.search(repr(error))
        return 0 if is_unreachable else EXPIRY_SECONDS


@dataclass
class Startup:
    """When this process started its services, by `time.monotonic()`."""

    began_at: float = -math.inf

    @property
    def is_recent(self) -> bool:
        return time.monotonic() - self.began_at < STARTING_SECONDS


_down: set[Dependency] = set()
_startup = Startup()


def note_startup() -> None:
    """Expect refused connections for STARTING_SECONDS, since all containers start together."""
    _startup.began_at = time.monotonic()


@cache
def database(service: str) -> Dependency:
    return DatabaseDependency(service, "database", _remedy("the database", "postgres"))


@cache
def broker(service: str) -> Dependency:
    return Dependency(service, "broker", _remedy("RabbitMQ", "rabbitmq"))


@cache
def publishing(service: str) -> Dependency:
    """Return the tracker for outages in which the broker is up but rejects a service's events."""
    remedy = (
        "RabbitMQ is running, but rejects events. Run `samtal doctor`, which finds a full queue "
        "or a memory or disk alarm."
    )
    return Dependency(service, "publishing", remedy, otherwise=remedy)


@cache
def feed(service: str, source: str) -> Dependency:
    return Dependency(service, f"{source} feed", _remedy(source, source), [database(service)])


@cache
def calls(service: str, other: str) -> Dependency:
    return Dependency(service, other, _remedy(other, other), [database(service), broker(service)])


@cache
def mail_server() -> Dependency:
    remedy = "Start the mail server. If it is running, check SAMTAL_SMTP_URL."
    return Dependency("mail", "mail server", remedy)


@cache
def bounce_mailbox() -> Dependency:
    remedy = "Check the IMAP server and SAMTAL_BOUNCE_URL. Mail is still sent."
    return Dependency("mail", "bounce mailbox", remedy, otherwise=remedy)


def is_any_down() -> bool:
    return bool(_down)


def list_current(service: str, shortage: Shortage | None = None) -> list[Outage]:
    """List a service's outages. Its database's `shortage` counts even if no work fails now."""
    current = [outage for dependency in list(_down) if (outage := dependency.describe_for(service))]
    if shortage is None:
        return current
    seconds = int(time.monotonic() - shortage.since)
    remedy = "Give the database more disk space. The next stored change ends this outage."
    lack = Outage("database", shortage.error, remedy, seconds, is_lasting=True)
    return [lack, *(other_outage for other_outage in current if other_outage.down != lack.down)]


def log_reminders() -> None:
    """Log a reminder of each ongoing outage once a minute. Call this about once a second."""
    for dependency in list(_down):
        dependency.remind()


def _remedy(name: str, container: str) -> str:
    how = (
        f" with `{start_command(container)}`" if is_compose() and not is_external(container) else ""
    )
    return f"Start {name}{how}. If it is running, run `samtal doctor`."


def _describe(error: Exception) -> str:
    """Describe an error for the log without personal data.

    Returns the first line of a connection error, and only the type of any other error.
    """
    cause = getattr(error, "orig", None) or error
    is_safe = isinstance(error, (OSError, AMQPError, *DATABASE_ERRORS))
    text = getattr(cause, "sqlite_errorname", None) or (str(cause) if is_safe else "")
    text = re.sub(r"\?\S+", "", text)  # The query of a feed's URL would crowd out the cause.
    return text.strip().partition("\n")[0][:300] or type(cause).__name__
