"""The things that a service depends on, each with what the operator should do if it is down.

A function such as `database(service)` always returns the same `Dependency`, to which the code that
uses the database reports each try:

    outages.database("mail").failed(error, self)
    outages.database("mail").succeeded(self)

The `Dependency` then logs when an outage starts and ends (see `outage_tracker.py`).
"""

import time
from collections.abc import Hashable
from functools import cache

from psycopg2.errors import LockNotAvailable, ReadOnlySqlTransaction
from sqlalchemy.exc import TimeoutError as PoolTimeout

from infra.config import is_external
from infra.database.disk_space import Shortage
from infra.observability.outage_tracker import Dependency, Outage, Recovery, list_down
from infra.observability.overload import BACKGROUND_WORK, note_refusal
from infra.observability.remedies import DISCONNECTED, STOPPED, is_compose, start_command


class DatabaseDependency(Dependency):
    """A database, which can fail some work while other work succeeds, as when a table is locked."""

    def failed(self, error: Exception, reporter: Hashable = None) -> None:
        """Record a failure. A full pool says nothing about the database, and is no outage."""
        if not isinstance(error, PoolTimeout):
            super().failed(error, reporter)
        elif not self.is_down:
            note_refusal(self._fields["service"], BACKGROUND_WORK)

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

    def _recovery_from(self, error: Exception, _reporter: Hashable) -> Recovery:
        # If it was the connection that failed, any work that succeeds shows that it is back.
        is_unreachable = STOPPED.search(repr(error)) or DISCONNECTED.search(repr(error))
        return Recovery.ANY_WORK if is_unreachable else Recovery.SAME_WORK_OR_EXPIRY


@cache
def database(service: str) -> Dependency:
    return DatabaseDependency(service, "database", _start_remedy("the database", "postgres"))


@cache
def broker(service: str) -> Dependency:
    return Dependency(service, "broker", _start_remedy("RabbitMQ", "rabbitmq"))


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
    remedy = _start_remedy(source, container=source)
    return Dependency(service, f"{source} feed", remedy, causes=[database(service)])


@cache
def calls(service: str, other: str) -> Dependency:
    """Return the tracker for the RPC calls from `service` to the service `other`."""
    remedy = _start_remedy(other, container=other)
    return Dependency(service, other, remedy, causes=[database(service), broker(service)])


@cache
def mail_server() -> Dependency:
    remedy = "Start the mail server. If it is running, check SAMTAL_SMTP_URL."
    return Dependency("mail", "mail server", remedy)


@cache
def bounce_mailbox() -> Dependency:
    remedy = "Check the IMAP server and SAMTAL_BOUNCE_URL. Mail is still sent."
    return Dependency("mail", "bounce mailbox", remedy, otherwise=remedy)


def is_any_down() -> bool:
    return bool(list_down())


def list_current(service: str, shortage: Shortage | None = None) -> list[Outage]:
    """List a service's outages.

    `shortage` is set if its database has run out of disk space. That counts as the database's
    outage, even if no work is failing now.
    """
    descriptions = [dependency.describe_for(service) for dependency in list_down()]
    current = [outage for outage in descriptions if outage is not None]
    if shortage is None:
        return current
    seconds = int(time.monotonic() - shortage.since)
    remedy = "Give the database more disk space. The next stored change ends this outage."
    disk_full = Outage("database", shortage.error, remedy, seconds, is_lasting=True)
    return [disk_full, *(outage for outage in current if outage.down != "database")]


def log_reminders() -> None:
    """Log a reminder of each ongoing outage once a minute. Call this about once a second."""
    for dependency in list_down():
        dependency.remind()


def _start_remedy(name: str, container: str) -> str:
    can_start_container = is_compose() and not is_external(container)
    how = f" with `{start_command(container)}`" if can_start_container else ""
    return f"Start {name}{how}. If it is running, run `samtal doctor`."
