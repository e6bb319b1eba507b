"""Logs each outage of a service's dependency: its start, a line every minute, and its end."""

import time
from collections.abc import Hashable, Sequence
from functools import cache
from threading import Lock

import structlog
from amqp import AMQPError
from psycopg2.errors import DeadlockDetected

from infra.database import DATABASE_ERRORS
from infra.observability.remedies import STOPPED, is_compose, start_command

log = structlog.get_logger(__name__)

REMINDER_INTERVAL_SECONDS = 60.0

SETTLE_SECONDS = 2.0
"""The time without failures after which an outage can be considered over.

Under overload, failures and successes alternate. They must count as one outage.
"""

UNKNOWN_CAUSE_REMEDY = "Run `samtal doctor`, which shows why that service does not answer."


class Dependency:
    """Tracks and logs the outages of something that a service needs, such as its database.

    `causes` are this dependency's own dependencies. While one of them is down, this dependency's
    failures are not logged. `remedy` tells the operator what to do.
    """

    def __init__(
        self, service: str, name: str, remedy: str, causes: Sequence["Dependency"] = ()
    ) -> None:
        self._causes = causes
        self._remedy = remedy
        self._fields = {"service": service, "down": name, "remedy": remedy}
        self._lock = Lock()
        self._reporters: set[Hashable] = set()
        self._error = ""
        self._started_at = self._remind_at = self._settled_at = 0.0
        self._back_at: float | None = None

    @property
    def is_down(self) -> bool:
        return self in _down

    def failed(self, error: Exception, reporter: Hashable = None) -> None:
        """Record a failure, and log the start of an outage if none is in progress.

        A retry loop passes itself as `reporter`. The outage then lasts until that loop succeeds.
        A deadlock is logged separately, because a database that detects one is running.
        """
        if isinstance(getattr(error, "orig", None), DeadlockDetected):
            log.warning("transaction_deadlocked", service=self._fields["service"])
            return
        if self._is_explained():
            return
        with self._lock:
            now = time.monotonic()
            # A service that runs can time out too, for example while it waits for its database.
            may_be_running = self._causes and not STOPPED.search(repr(error))
            self._fields["remedy"] = UNKNOWN_CAUSE_REMEDY if may_be_running else self._remedy
            self._error, self._back_at = _describe(error), None
            if reporter is None:
                self._settled_at = now + SETTLE_SECONDS
            else:
                self._reporters.add(reporter)
            if not self.is_down:
                _down.add(self)
                self._started_at, self._remind_at = now, now + REMINDER_INTERVAL_SECONDS
                log.warning("outage_started", **self._fields, error=self._error)

    def succeeded(self, reporter: Hashable = None) -> None:
        """Record a success. The outage ends once no retry loop fails and failures have ceased."""
        with self._lock:
            self._reporters.discard(reporter)
            if self._reporters or not self.is_down:
                return
            self._back_at = self._back_at or time.monotonic()
            if time.monotonic() >= self._settled_at:
                _down.remove(self)
                seconds = round(self._back_at - self._started_at, 1)
                fields = self._fields | {"remedy": "None. Waiting work continues by itself."}
                log.info("outage_ended", **fields, seconds=seconds)

    def remind(self) -> None:
        with self._lock:
            now = time.monotonic()
            if self.is_down and now >= self._remind_at and not self._is_explained():
                self._remind_at = now + REMINDER_INTERVAL_SECONDS
                seconds = round(now - self._started_at, 1)
                log.warning("outage_continued", **self._fields, error=self._error, seconds=seconds)

    def _is_explained(self) -> bool:
        return any(cause.is_down for cause in self._causes)


_down: set[Dependency] = set()


@cache
def database(service: str) -> Dependency:
    return Dependency(service, "database", _remedy("the database", "postgres"))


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
    return Dependency(service, "publishing", remedy)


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
    return Dependency("mail", "bounce mailbox", remedy)


def is_any_down() -> bool:
    return bool(_down)


def log_reminders() -> None:
    """Log a reminder of each ongoing outage once a minute. Call this about once a second."""
    for dependency in list(_down):
        dependency.remind()


def _remedy(name: str, container: str) -> str:
    how = f" with `{start_command(container)}`" if is_compose() else ""
    return f"Start {name}{how}. If it is running, run `samtal doctor`."


def _describe(error: Exception) -> str:
    """Describe an error for the log without personal data.

    Returns the first line of a connection error, and only the type of any other error.
    """
    cause = getattr(error, "orig", None) or error
    is_safe = isinstance(error, (OSError, AMQPError, *DATABASE_ERRORS))
    text = getattr(cause, "sqlite_errorname", None) or (str(cause) if is_safe else "")
    return text.strip().partition("\n")[0][:300] or type(cause).__name__
