"""Database access with SQLAlchemy: SQLite in WAL mode, or PostgreSQL.

Neither blocks the event loop for long. psycopg2 waits through eventlet, and SQLite runs one write
transaction at a time. It yields between statements, while other writers wait.
"""

from infra.database.bulk import (
    Row,
    advisory_lock,
    for_update,
    increment_all,
    insert_all,
    insert_ignore,
    repeatable_read,
    update_all,
    upsert_all,
)
from infra.database.columns import Base, BigKey, Instant
from infra.database.engine import BACKGROUND, DATABASE_ERRORS, STARTED_AT, Database
from infra.database.functions import days_between

__all__ = [
    "BACKGROUND",
    "DATABASE_ERRORS",
    "STARTED_AT",
    "Base",
    "BigKey",
    "Database",
    "Instant",
    "Row",
    "advisory_lock",
    "days_between",
    "for_update",
    "increment_all",
    "insert_all",
    "insert_ignore",
    "repeatable_read",
    "update_all",
    "upsert_all",
]
