"""Measures what a query costs on PostgreSQL in rows read, which does not depend on the machine."""

from collections.abc import Callable

from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.database import Database

ROWS_READ = text("""
    SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class
    WHERE relnamespace = 'public'::regnamespace""")


def rows_read(database: Database, work: Callable[[Session], object]) -> int:
    """Return how many table rows and index entries `work` reads. Its writes are rolled back."""
    with database.read_only() as session:
        before = session.scalar(ROWS_READ)
        work(session)
        session.flush()
        return int(session.scalar(ROWS_READ) - before)
