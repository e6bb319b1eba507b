"""Measures what a query costs on PostgreSQL in rows read, which does not depend on the machine."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection
from typing import Any

from sqlalchemy import event, text
from sqlalchemy.orm import Session

from infra.database import Database

ROWS_READ = text("""
    SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class
    WHERE relnamespace = 'public'::regnamespace""")
ROWS_READ_BY_RELATION = text("""
    SELECT relname, pg_stat_get_xact_tuples_returned(oid) FROM pg_class
    WHERE relnamespace = 'public'::regnamespace""")
COLUMNS = text("""
    SELECT relname, attname, format_type(atttypid, atttypmod)
    FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid
    WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND NOT relispartition
        AND attnum > 0 AND NOT attisdropped AND attgenerated = ''""")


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


def rows_read_by_relation(database: Database, work: Callable[[Session], object]) -> Counter[str]:
    """Like `rows_read`, but for each table and index. An index is used wherever there is one."""
    with database.read_only() as session:
        session.execute(text("SET LOCAL enable_seqscan = off"))
        before = Counter[str](dict(session.execute(ROWS_READ_BY_RELATION).all()))
        work(session)
        session.flush()
        return Counter[str](dict(session.execute(ROWS_READ_BY_RELATION).all())) - before


def fill_tables(database: Database, rows: int, *, except_for: Collection[str]) -> None:
    """Add meaningless rows to the tables, in which each column has as many values as it can."""
    with database.transaction() as session:
        session.execute(text("SET LOCAL session_replication_role = replica"))  # No foreign keys.
        values: dict[str, dict[str, str]] = defaultdict(dict)
        for table, column, column_type in session.execute(COLUMNS):
            if table not in except_for:
                values[table][f'"{column}"'] = f"({_value_for(column_type)})::{column_type}"
        for table, columns in values.items():
            insert = f"""
                INSERT INTO "{table}" ({", ".join(columns)}) SELECT {", ".join(columns.values())}
                FROM generate_series(10001, {10000 + rows}) n ON CONFLICT DO NOTHING"""
            session.execute(text(insert))
        session.execute(text("ANALYZE"))


def _value_for(column_type: str) -> str:
    """Return SQL for a value that can be cast to the type, and that depends on the number `n`."""
    if column_type in ("uuid", "bytea"):
        return "md5(n::text)"
    if column_type.startswith(("date", "timestamp")):
        return "date '1950-01-01' + n"
    if column_type.startswith("json"):
        return "'{}'"
    return "mod(n, 2)" if column_type == "boolean" else "n"
