"""Database access with SQLAlchemy, on PostgreSQL or on SQLite in WAL mode.

Neither database blocks the event loop for long. On PostgreSQL, psycopg2 waits through eventlet.
SQLite runs one write transaction at a time, and yields to other green threads between statements.
"""

from infra.database.bulk import (
    Row,
    increment_all,
    insert_all,
    insert_ignore,
    update_all,
    upsert_all,
)
from infra.database.columns import Base, BigKey, UtcDateTime
from infra.database.engine import BACKGROUND, STARTED_AT, UNCHANGED, Database, repeatable_read
from infra.database.failures import DATABASE_ERRORS, is_outage
from infra.database.locks import AdvisoryLock, advisory_lock, advisory_lock_by_hash
from infra.database.results import Created, Updated

__all__ = [
    "BACKGROUND",
    "DATABASE_ERRORS",
    "STARTED_AT",
    "UNCHANGED",
    "AdvisoryLock",
    "Base",
    "BigKey",
    "Created",
    "Database",
    "Row",
    "Updated",
    "UtcDateTime",
    "advisory_lock",
    "advisory_lock_by_hash",
    "increment_all",
    "insert_all",
    "insert_ignore",
    "is_outage",
    "repeatable_read",
    "update_all",
    "upsert_all",
]
