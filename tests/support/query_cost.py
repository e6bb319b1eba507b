"""Measures what a query costs on PostgreSQL in rows read, which does not depend on the machine."""

from collections.abc import Callable
from typing import Any

from sqlalchemy import event, text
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


def rows_processed(database: Database, read: Callable[[Session], object]) -> int:
    """Return how many rows all steps in the plans of `read`'s queries produce or filter out.

    Unlike `rows_read`, this includes rows that a nested loop rereads from memory. Each query runs
    twice, so `read` must not write.
    """
    plans = []

    def explain(cursor: Any, statement: str, parameters: Any, **_: object) -> None:
        cursor.execute(f"EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) {statement}", parameters)
        plans.append(cursor.fetchone()[0][0]["Plan"])

    with database.read_only() as session:
        event.listen(session.connection(), "before_cursor_execute", explain, named=True)
        read(session)
    return sum(map(_rows_in, plans))


def _rows_in(step: dict[str, Any]) -> int:
    per_loop = step["Actual Rows"] + step.get("Rows Removed by Filter", 0)
    return int(per_loop * step["Actual Loops"]) + sum(map(_rows_in, step.get("Plans", ())))
