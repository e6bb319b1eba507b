"""Column types and operations that the migrations share."""

import hashlib
from pathlib import Path
from typing import Any

import sqlalchemy as sa
from alembic import op

BIG_KEY = sa.BigInteger().with_variant(sa.Integer, "sqlite")
INSTANT = sa.DateTime(timezone=True)


def draft_revision(file: str) -> str:
    """Return a revision id derived from the hash of the migration file.

    Editing the file changes the id, so databases built from an earlier draft are rejected. Release
    1.0 will use a fixed id, such as `v1_0`.
    """
    return "draft_" + hashlib.sha256(Path(file).read_bytes()).hexdigest()[:12]


def where(condition: str) -> dict[str, Any]:
    """Return the keyword arguments for a partial index on PostgreSQL and SQLite."""
    return {"postgresql_where": sa.text(condition), "sqlite_where": sa.text(condition)}


def forbid_changes(table: str, message: str) -> None:
    """Make a table append-only: updates and deletes fail with `message`."""
    name = f"{table}_is_append_only"
    if op.get_bind().dialect.name == "postgresql":
        op.execute(
            f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql "
            f"AS $$ BEGIN RAISE EXCEPTION '{message}'; END $$"
        )
        op.execute(
            f"CREATE TRIGGER {name} BEFORE UPDATE OR DELETE OR TRUNCATE ON {table} "
            f"FOR EACH STATEMENT EXECUTE FUNCTION {name}()"
        )
        return
    for verb in ("UPDATE", "DELETE"):
        op.execute(
            f"CREATE TRIGGER {name}_{verb.lower()} BEFORE {verb} ON {table} "
            f"BEGIN SELECT RAISE(ABORT, '{message}'); END"
        )
