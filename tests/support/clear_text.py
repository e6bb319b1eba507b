"""Finds out how a marker word is stored, and reads the reviewed list of fields in clear text."""

import re
import sqlite3
from collections.abc import Callable, Collection, Iterator
from contextlib import closing
from enum import Enum
from pathlib import Path

from tests.support.process import PROJECT

PAGE = "docs/unencrypted-text.md"
IN_BACKTICKS = re.compile("`(.+?)`")
FERNET_PREFIX = b"gAAAAA"


class Fate(Enum):
    """What became of a marker that was sent in a field."""

    CLEAR = "stored in clear text"
    ENCRYPTED = "stored encrypted"
    NOT_STORED = "accepted, but not stored"
    REFUSED = "refused by the field"


def reviewed_fields(prefix: str) -> set[str]:
    """Return the page's fields that begin with `prefix`, such as `/campaign/activities title`."""
    page = (PROJECT / PAGE).read_text("utf-8")
    reviewed = set()
    for line in page.splitlines():
        if line.startswith("|"):
            _, _, fields, places, _ = line.split("|")
            for place in IN_BACKTICKS.findall(places):
                reviewed |= {f"{place} {field}" for field in IN_BACKTICKS.findall(fields)}
    return {name for name in reviewed if name.startswith(prefix)}


def fate_in(
    database: Path, marker: str, decrypt: Callable[[bytes], object], copies: Collection[str] = ()
) -> Fate:
    """Return how an SQLite database holds the marker, which is in lower case.

    An encrypted marker in one of the tables `copies` does not count as stored.
    """
    fate = Fate.NOT_STORED
    for table, rows in _read_tables(database):
        if marker in str(rows).lower():
            return Fate.CLEAR
        if table not in copies:
            secrets = [decrypt(value) for row in rows for value in row if _is_encrypted(value)]
            if marker in str(secrets).lower():
                fate = Fate.ENCRYPTED
    return fate


def _is_encrypted(value: object) -> bool:
    return isinstance(value, bytes) and value.startswith(FERNET_PREFIX)


def _read_tables(database: Path) -> Iterator[tuple[str, list[tuple]]]:
    with closing(sqlite3.connect(database)) as connection:
        tables = connection.execute("SELECT name FROM sqlite_master WHERE type = 'table'")
        for (table,) in tables.fetchall():
            yield table, connection.execute(f'SELECT * FROM "{table}"').fetchall()
