"""Creates the SQLAlchemy engine for a SQLite file, which embedded mode uses."""

import os
import sqlite3
import time
from pathlib import Path

from sqlalchemy import Connection, Engine, create_engine, event
from sqlalchemy.engine.interfaces import DBAPIConnection, DBAPICursor

SQLITE_SLICE_SECONDS = 0.02
"""Time after which a connection to SQLite lets other green threads run."""

SQLITE_MMAP_BYTES = 2**30
"""How many bytes of a database file SQLite maps into memory. Its own cache holds only 2 MB."""


def create_sqlite_engine(url: str, *, waits_for_disk: bool) -> Engine:
    engine = create_engine(url, hide_parameters=True)
    event.listen(engine, "before_cursor_execute", _yield_on_sqlite)
    event.listen(engine, "connect", _restrict_sqlite_file)
    event.listen(engine, "connect", _prepare_sqlite)
    event.listen(engine, "begin", _begin_sqlite)
    if not waits_for_disk:
        event.listen(engine, "connect", _skip_sync)
    return engine


def _restrict_sqlite_file(connection: sqlite3.Connection, _record: object) -> None:
    """Make the database file readable only by its owner.

    SQLite creates the write-ahead log with the same mode.
    """
    [(_, _, file)] = connection.execute("PRAGMA database_list")
    # Only the owner can change the mode, and a database in memory has no file.
    if file and os.access(file, os.W_OK) and Path(file).stat().st_uid == os.getuid():
        Path(file).chmod(0o600)


def _prepare_sqlite(connection: DBAPIConnection, _record: object) -> None:
    connection.isolation_level = None  # `_begin_sqlite` begins the transactions.
    cursor = connection.cursor()
    cursor.execute("PRAGMA busy_timeout=5000")
    cursor.execute("PRAGMA synchronous=FULL")  # A commit survives a power failure.
    cursor.execute("PRAGMA foreign_keys=ON")
    cursor.execute("PRAGMA temp_store=MEMORY")  # Otherwise bulk inserts spill to temporary files.
    cursor.execute("PRAGMA secure_delete=ON")  # Otherwise deleted rows stay in free pages.
    _enable_wal(cursor)
    cursor.execute(f"PRAGMA mmap_size={SQLITE_MMAP_BYTES}")
    cursor.close()


def _skip_sync(connection: sqlite3.Connection, _record: object) -> None:
    """Skip the fsync at each commit. A power failure can then undo the latest commits."""
    connection.execute("PRAGMA synchronous=NORMAL")


def _enable_wal(cursor: DBAPICursor) -> None:
    """Enable the write-ahead log, retrying while another process is enabling it.

    The retry is needed because this pragma ignores SQLite's busy timeout.
    """
    while True:
        try:
            cursor.execute("PRAGMA journal_mode=WAL")
        except sqlite3.OperationalError as error:
            if error.sqlite_errorcode != sqlite3.SQLITE_BUSY:
                raise
            cursor.execute("BEGIN EXCLUSIVE")  # Raises after the busy timeout.
            cursor.execute("ROLLBACK")
        else:
            return


def _begin_sqlite(connection: Connection) -> None:
    """Begin a transaction. One from `Database.transaction` takes the write lock at once."""
    writing = connection.get_execution_options().get("writing", False)
    connection.exec_driver_sql("BEGIN IMMEDIATE" if writing else "BEGIN")


def _yield_on_sqlite(connection: Connection, *_statement: object) -> None:
    """Let other green threads run between SQLite statements, as they do on PostgreSQL."""
    if time.monotonic() > connection.info.get("yield_at", 0):
        time.sleep(0)
        connection.info["yield_at"] = time.monotonic() + SQLITE_SLICE_SECONDS
