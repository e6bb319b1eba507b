"""Copies SQLite databases into a backup and out of it."""

import os
import shutil
import sqlite3
from contextlib import closing
from pathlib import Path
from typing import cast
from zipfile import ZipFile

from sqlalchemy import Connection

from infra.config import Config
from samtal.backup.archive import draft_in, move


def dump(settings: Config, snapshot: Connection, name: str, archive: ZipFile) -> str:
    """Copy a database, as `snapshot` sees it, into the archive. Returns the copy's file name."""
    source = cast("sqlite3.Connection", snapshot.connection.driver_connection)
    # The copy is not encrypted, so it is made in the data folder, not beside the backups.
    with draft_in(settings.home) as copy:
        with closing(sqlite3.connect(copy)) as target:
            source.backup(target)
        archive.write(copy, f"{name}.db")
    return f"{name}.db"


def load(settings: Config, name: str, archive: ZipFile, member: str) -> None:
    with draft_in(settings.home) as draft:
        with archive.open(member) as source, draft.open("wb") as target:
            shutil.copyfileobj(source, target)
            target.flush()
            os.fsync(target.fileno())
        move(draft, file_of(settings, name))


def clear(settings: Config, name: str) -> None:
    """Delete the database, with its write-ahead log."""
    for suffix in ("", "-wal", "-shm"):
        Path(f"{file_of(settings, name)}{suffix}").unlink(missing_ok=True)


def is_in_use(settings: Config, name: str) -> bool:
    """Whether another process has the database open."""
    with closing(sqlite3.connect(file_of(settings, name), timeout=0)) as connection:
        try:
            connection.execute("PRAGMA locking_mode = EXCLUSIVE")
            connection.execute("BEGIN EXCLUSIVE")
        except sqlite3.OperationalError as error:
            if not error.sqlite_errorname.startswith("SQLITE_BUSY"):
                raise
            return True
    return False


def file_of(settings: Config, name: str) -> Path:
    return settings.home / f"{name}.db"
