"""A lock that one rebuild holds, of all processes on one database. It ends with its process.

On PostgreSQL it is an advisory lock of a connection, on SQLite a lock on a file.
"""

import fcntl
import os
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from sqlalchemy import Connection, func, select

from infra.database import DATABASE_ERRORS, Database

LOCK_ID = 20_210_322

Release = Callable[[], None]


def acquire(database: Database) -> Release | None:
    """Take the lock; returns the function that releases it, or None if it is taken."""
    return _lock_file(database) if database.is_sqlite else _lock_connection(database)


def is_held(database: Database) -> bool:
    release = acquire(database)
    if release is not None:
        release()
    return release is None


def _lock_connection(database: Database) -> Release | None:
    connection = database.engine.connect()
    # Closing it releases the lock; back in the pool it would keep the lock.
    connection.detach()
    is_acquired = connection.scalar(select(func.pg_try_advisory_lock(LOCK_ID)))
    connection.commit()
    if not is_acquired:
        connection.close()
        return None
    return partial(_unlock, connection)


def _unlock(connection: Connection) -> None:
    # Closing alone would release the lock a moment later, and the next rebuild could be refused.
    with connection, suppress(*DATABASE_ERRORS):
        connection.execute(select(func.pg_advisory_unlock(LOCK_ID)))


def _lock_file(database: Database) -> Release | None:
    path = f"{database.engine.url.database}.turn"
    descriptor = os.open(path, os.O_CREAT | os.O_RDWR | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        os.close(descriptor)
        return None
    return partial(os.close, descriptor)
