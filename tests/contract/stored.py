"""Reads the services' databases directly, which is faster than using the API."""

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
"""A function that opens a connection to the named service's database."""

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
    "feed_checkpoint",
    "published",
    "processed_events",
    "cursor",
    "webhook_position",
    "job_fault",
    "route_fault",
    "process_start",
    "trusted_time",
    # A repeated request counts against a rate limit, like any other.
    "attempt",
    # A daily job counts the segments, and it may run during a test.
    "segment_published",
    "segment_run",
    # A job updates the yearly volunteer counts.
    "year_count",
    # A background job uses these tables to mark commitments as fulfilled, after a short delay.
    "fact_change",
    "fact_count",
    # A background job empties this table when it has checked the readers.
    "unchecked_reading",
    # Background jobs read, apply and delete uploaded files.
    "member_import",
    "import_piece",
    "import_row",
}
INSTANT = re.compile(r"\d{4}-\d{2}-\d{2} \d{2}:\d{2}:\d{2}(\.\d+)?(\+00)?")
"""Matches timestamps, which comparisons ignore because a replay may update them."""

REWRITES = re.compile("(change|replay)_webhook|(read|preview)_import|(replace|reset)_mail_template")
"""Matches the change log's entries for requests that write, and so are recorded, each time.

They restart a delivery or a reading, or undo each other.
"""

TIMED = {"obligation", "consultation", "consultation_unit"}
"""Tables that scheduled jobs update. Only their row counts are compared."""


class Stored:
    """Reads the service databases of a running system."""

    def __init__(self, system: System, server: PostgresServer | None) -> None:
        self._mode = system.mode
        home = Path(system.running["metrics"].env["SAMTAL_HOME"])
        self._open: Open = lambda service: sqlite3.connect(f"file:{home}/{service}.db", uri=True)
        if server is not None:
            self._open = lambda service: psycopg2.connect(server.url(service))

    def of(self, service: str) -> dict[str, set[str]]:
        """Return the service's rows by table, with timestamps removed.

        For tables in `TIMED`, the result holds only the row count.
        """
        with closing(self._open(service)) as connection, closing(connection.cursor()) as cursor:
            cursor.execute(TABLES[self._mode])
            names = [name for (name,) in cursor.fetchall() if not _is_plumbing(name)]
            tables: dict[str, set[str]] = {}
            for name in names:
                query = COUNT if name in TIMED else ROWS[self._mode]
                cursor.execute(query.format(name=name))
                rows = map(str, cursor.fetchall())
                tables[name] = {INSTANT.sub("", row) for row in rows if not REWRITES.search(row)}
            return tables

    def waits(self, service: str) -> bool:
        """Return whether the service's outbox has unpublished events."""
        with closing(self._open(service)) as connection, closing(connection.cursor()) as cursor:
            cursor.execute(COUNT.format(name="outbox"))
            return bool(cursor.fetchone()[0])


def _is_plumbing(table: str) -> bool:
    # Also skip the feed table's PostgreSQL partitions, because scheduled jobs add events to them.
    return table in PLUMBING or table.startswith("feed_")
