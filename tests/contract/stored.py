"""What the services' databases hold, read beside them: quicker than through their lists."""

import re
import sqlite3
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any

import psycopg2

from tests.conftest import System
from tests.servers import PostgresServer

Open = Callable[[str], Any]
"""A connection to the database of a service."""

TABLES = {
    "embedded": "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'",
    "real": "SELECT tablename FROM pg_tables WHERE schemaname = 'public'",
}
ROWS = {"embedded": 'SELECT * FROM "{name}"', "real": 'SELECT each::text FROM "{name}" AS each'}
COUNT = 'SELECT count(*) FROM "{name}"'

PLUMBING = {
    "outbox",
    "feed",
    "feed_1",
    "published",
    "returned",
    "handled",
    "cursor",
    # Segments are counted once a day, whenever that is.
    "segment_count",
    "segment_published",
    "counting",
    # Volunteers once a minute, where a week needs it, and by the year.
    "late_report",
    "volunteer_count",
    "volunteer_week",
    "year_count",
    # The commitments that facts fulfil are published a little later.
    "fact_change",
    "fact_count",
}
INSTANT = re.compile(r"\d{4}-\d{2}-\d{2} \d{2}:\d{2}:\d{2}(\.\d+)?(\+00)?")
"""What is said again may be noted with when it was said last."""

TIMED = {"obligation", "consultation", "consultation_unit"}
"""Of which time changes rows, whatever anybody sends; it adds none and takes none away."""


class Stored:
    """The databases of one system."""

    def __init__(self, system: System, server: PostgresServer | None) -> None:
        self._mode = system.mode
        home = Path(system.running["metrics"].env["SAMTAL_HOME"])
        self._open: Open = lambda service: sqlite3.connect(f"file:{home}/{service}.db", uri=True)
        if server is not None:
            self._open = lambda service: psycopg2.connect(server.url(service))

    def of(self, service: str) -> dict[str, set[str]]:
        """By table its rows without their instants, or how many there are of what time changes."""
        with closing(self._open(service)) as connection, closing(connection.cursor()) as cursor:
            cursor.execute(TABLES[self._mode])
            names = [name for (name,) in cursor.fetchall() if not _is_plumbing(name)]
            found: dict[str, set[str]] = {}
            for name in names:
                wanted = COUNT if name in TIMED else ROWS[self._mode]
                cursor.execute(wanted.format(name=name))
                found[name] = {INSTANT.sub("", str(row)) for row in cursor.fetchall()}
            return found

    def waits(self, service: str) -> bool:
        """Whether something is still to be published."""
        with closing(self._open(service)) as connection, closing(connection.cursor()) as cursor:
            cursor.execute(COUNT.format(name="outbox"))
            return bool(cursor.fetchone()[0])


def _is_plumbing(table: str) -> bool:
    # PostgreSQL's partitions of the feed, to which the timers add, have names of their own.
    return table in PLUMBING or table.startswith("feed_")
