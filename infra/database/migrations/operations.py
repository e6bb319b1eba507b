"""Column types and operations that the migrations share."""

from contextlib import suppress
from datetime import UTC, date, datetime
from typing import Any

import sqlalchemy as sa
from alembic import context, op
from cryptography.fernet import InvalidToken

from infra.core.errors import ConfigError
from infra.localisation import clock
from infra.security.encryption import Cipher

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


def has_column(table: str, column: str) -> bool:
    return any(found["name"] == column for found in sa.inspect(op.get_bind()).get_columns(table))


def rename_column(table: str, old_name: str, new_name: str) -> None:
    op.execute(f'ALTER TABLE {table} RENAME COLUMN "{old_name}" TO "{new_name}"')


def day_of(instant: datetime) -> date:
    """Return the party's local day at an `INSTANT`, which SQLite stores without its zone."""
    return local_time(instant).date()


def local_time(instant: datetime) -> datetime:
    """Return what the party's clocks showed at an `INSTANT`."""
    in_utc = instant if instant.tzinfo else instant.replace(tzinfo=UTC)
    return in_utc.astimezone(clock.TIME_ZONE)


def decrypt(encrypted: bytes) -> Any:
    """Return a stored JSON value. Raises ConfigError if the migration lacks its data key."""
    with suppress(InvalidToken):
        if data_keys := context.config.attributes["data_keys"]:
            return Cipher(data_keys).decrypt(encrypted)
    raise ConfigError(
        "this migration rewrites encrypted data, and needs the key that encrypted it. Set "
        "SAMTAL_DATA_KEY_FILE to the key's file, and run it again. The database is unchanged."
    )


def encrypt(value: Any) -> bytes:
    return Cipher(context.config.attributes["data_keys"]).encrypt(value)
