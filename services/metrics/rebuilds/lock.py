"""A cross-process lock that allows one rebuild per database at a time.

It is an advisory lock on PostgreSQL and a file lock on SQLite. It is released if the process exits.
"""

import fcntl
import os
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from sqlalchemy import Connection, func, select

from infra.database import DATABASE_ERRORS, AdvisoryLock, Database

Release = Callable[[], None]


def acquire(database: Database) -> Release | None:
    """Try to take the lock. Returns a release function, or None if it is already held."""
    return _lock_file(database) if database.is_sqlite else _lock_connection(database)


def is_held(database: Database) -> bool:
    release = acquire(database)
    if release is not None:
        release()
    return release is None


def _lock_connection(database: Database) -> Release | None:
    connection = database.engine.connect()
    # Detach from the pool, because a pooled connection would keep the lock after closing.
    connection.detach()
    is_acquired = connection.scalar(select(func.pg_try_advisory_lock(AdvisoryLock.REBUILD.value)))
    connection.commit()
    if not is_acquired:
        connection.close()
        return None
    return partial(_unlock, connection)


def _unlock(connection: Connection) -> None:
    # Unlock explicitly. Closing releases the lock slightly later, which could block the next
    # rebuild.
    with connection, suppress(*DATABASE_ERRORS):
        connection.execute(select(func.pg_advisory_unlock(AdvisoryLock.REBUILD.value)))


def _lock_file(database: Database) -> Release | None:
    path = f"{database.engine.url.database}.turn"
    descriptor = os.open(path, os.O_CREAT | os.O_RDWR | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        os.close(descriptor)
        return None
    return partial(os.close, descriptor)
