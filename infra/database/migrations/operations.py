"""Column types and operations that the migrations share."""

from typing import Any

import sqlalchemy as sa
from alembic import op

BIG_KEY = sa.BigInteger().with_variant(sa.Integer, "sqlite")
INSTANT = sa.DateTime(timezone=True)


def where(condition: str) -> dict[str, Any]:
    """Return the keyword arguments for a partial index on PostgreSQL and SQLite."""
    return {"postgresql_where": sa.text(condition), "sqlite_where": sa.text(condition)}


def forbid_changes(table: str, message: str, *, deletable: str = "FALSE") -> None:
    """Make a table append-only: updates and deletes fail with `message`.

    `deletable` is an SQL condition on the row `OLD`, and allows deleting the rows that meet it.
    """
    name = f"{table}_is_append_only"
    kept_condition = f"NOT coalesce({deletable}, FALSE)"
    if op.get_bind().dialect.name == "postgresql":
        op.execute(
            f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
            f"IF TG_OP <> 'DELETE' OR {kept_condition} THEN RAISE EXCEPTION '{message}'; END IF; "
            "RETURN OLD; END $$"
        )
        for suffix, verbs, level in (
            ("", "UPDATE OR TRUNCATE", "STATEMENT"),
            ("_row", "DELETE", "ROW"),
        ):
            op.execute(
                f"CREATE TRIGGER {name}{suffix} BEFORE {verbs} ON {table} "
                f"FOR EACH {level} EXECUTE FUNCTION {name}()"
            )
        return
    for verb, condition in (("UPDATE", "TRUE"), ("DELETE", kept_condition)):
        op.execute(
            f"CREATE TRIGGER {name}_{verb.lower()} BEFORE {verb} ON {table} WHEN {condition} "
            f"BEGIN SELECT RAISE(ABORT, '{message}'); END"
        )
