"""Opens read-only transactions that see all databases at the same moment."""

import random
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager

import click
from sqlalchemy import Connection
from sqlalchemy.exc import OperationalError

from infra.database import Database, migrate

TIMEOUT_SECONDS = 60.0

SQLITE_LOCK_TIMEOUT_MS = 100
"""How long a backup waits to lock one database. Meanwhile it blocks writes to those it locked."""


@contextmanager
def open_snapshots(databases: Sequence[Database]) -> Iterator[dict[str, Connection]]:
    """Yield a connection per database. Writes pause only until all the snapshots have begun."""
    with ExitStack() as stack:
        readers = {
            database.service: stack.enter_context(database.engine.connect())
            for database in databases
        }
        with _lock_all(list(databases)):
            for reader in readers.values():
                begin_snapshot(reader)
        yield readers


def _lock_all(databases: list[Database]) -> ExitStack:
    """Lock all the databases. If one is busy, release every lock and retry, the busy one first."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        with ExitStack() as locks:
            for database in databases:
                if not _try_lock(locks.enter_context(database.engine.connect())):
                    databases.remove(database)
                    databases.insert(0, database)
                    break
            else:
                return locks.pop_all()
        time.sleep(random.uniform(0.05, 0.3))
    raise click.ClickException(
        f"No backup was taken, because a transaction in {databases[0].service} does not end: "
        "try again when the import, rebuild or migration is over."
    )


def _try_lock(connection: Connection) -> bool:
    try:
        if connection.dialect.name == "sqlite":
            connection.exec_driver_sql(f"PRAGMA busy_timeout = {SQLITE_LOCK_TIMEOUT_MS}")
            connection.rollback()
            connection.execution_options(writing=True).begin()
        else:
            # Services affect each other only through events, so other writes may go on.
            connection.exec_driver_sql(f"SET LOCAL lock_timeout = {migrate.LOCK_TIMEOUT_MS}")
            connection.exec_driver_sql("LOCK TABLE feed_head, outbox IN EXCLUSIVE MODE")
    except OperationalError as error:
        is_busy = getattr(error.orig, "sqlite_errorname", "").startswith("SQLITE_BUSY")
        if is_busy or getattr(error.orig, "pgcode", None) in migrate.BUSY_SQLSTATES:
            return False
        raise
    return True


def begin_snapshot(connection: Connection) -> None:
    """Begin a transaction and read, because the first read fixes the snapshot."""
    if connection.dialect.name == "sqlite":
        connection.exec_driver_sql("SELECT count(*) FROM sqlite_master").all()
    else:
        connection.execution_options(isolation_level="REPEATABLE READ")
        connection.exec_driver_sql("SET LOCAL idle_in_transaction_session_timeout = 0")
        connection.exec_driver_sql("SELECT 1")
