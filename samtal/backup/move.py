"""Loads a backup of embedded mode, which uses SQLite, into PostgreSQL.

For each service, the SQLite file and an empty PostgreSQL database are migrated to the same schema.
The rows are then copied table by table, in one transaction.
"""

import shutil
import sqlite3
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path
from zipfile import ZipFile

import click
from sqlalchemy import Connection, column, insert, select, table, text, update
from sqlalchemy.exc import DataError, IntegrityError

from infra.config import Config
from infra.database import migrate, partitions
from infra.events.feed_table import FeedHead
from infra.transport.rabbitmq.publisher import Published
from samtal.backup.archive import DRAFT_PREFIX
from samtal.installation.migrate import open_database

BATCH_SIZE = 1000

TABLES = """
SELECT name FROM sqlite_master
WHERE type = 'table' AND name NOT GLOB 'sqlite_*' AND name NOT GLOB 'schema_version_*'
"""
# For each foreign key, a statement that drops it and a statement that adds it again.
FOREIGN_KEYS = text("""
SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname),
    format('ALTER TABLE %s ADD CONSTRAINT %I %s',
        conrelid::regclass, conname, pg_get_constraintdef(oid))
FROM pg_constraint WHERE contype = 'f' AND connamespace = current_schema()::regnamespace
""")
# For each serial column, a statement that makes its sequence continue after the copied ids.
SEQUENCE_UPDATES = text("""
SELECT format('SELECT setval(%L, max(%I)) FROM %I',
    pg_get_serial_sequence(quote_ident(table_name), column_name), column_name, table_name)
FROM information_schema.columns
WHERE table_schema = current_schema() AND (column_default ~ '^nextval' OR is_identity = 'YES')
""")


def load(settings: Config, service: str, archive: ZipFile, zip_entry: str) -> None:
    """Create the schema in an empty PostgreSQL database, and copy the SQLite file's rows to it."""
    with tempfile.TemporaryDirectory(prefix=DRAFT_PREFIX, dir=settings.home) as folder:
        file = Path(folder) / f"{service}.db"
        with archive.open(zip_entry) as packed, file.open("wb") as unpacked:
            shutil.copyfileobj(packed, unpacked)
        # Without a database URL, a service uses its SQLite file in `home`.
        sqlite_settings = replace(settings, home=Path(folder), database_url=None)
        _migrate(sqlite_settings, service)  # The backup may be from an earlier release.
        _migrate(settings, service)
        with (
            closing(sqlite3.connect(file)) as source,
            open_database(settings, service) as database,
            database.engine.begin() as target,
        ):
            target.execute(text("SET LOCAL idle_in_transaction_session_timeout = 0"))
            _copy_service(source, target)


def _migrate(settings: Config, service: str) -> None:
    with open_database(settings, service) as database:
        migrate.upgrade(database.engine, service, settings.secrets.data_keys)


def _copy_service(source: sqlite3.Connection, target: Connection) -> None:
    """Copy all tables, and adapt the event feed, whose last position is `head`, to PostgreSQL."""
    [head] = source.execute("SELECT head FROM feed_head").fetchone()
    # PostgreSQL stores the feed in partitions by position, which must exist before the copy.
    covered_position = target.scalar(select(FeedHead.partitioned_until)) or 0
    partitioned_until = partitions.extend(target, covered_position, head)
    _copy_tables(source, target)
    # The copy has overwritten feed_head with SQLite's row, which knows of no partitions.
    target.execute(update(FeedHead).values(partitioned_until=partitioned_until))
    # Mark all events as published, or the relay would send the whole history to RabbitMQ.
    # A consumer that lacks some of them reads them from the feed.
    target.execute(update(Published).values(position=head))


def _copy_tables(source: sqlite3.Connection, target: Connection) -> None:
    # SQLite stores instants in UTC, without a zone.
    target.execute(text("SET LOCAL TIME ZONE 'UTC'"))
    with _without_foreign_keys(target):
        for [name] in source.execute(TABLES).fetchall():
            try:
                _copy_table(source, target, name)
            except (DataError, IntegrityError, ValueError) as error:
                # The error's own text may quote personal data.
                kind = type(getattr(error, "orig", error)).__name__
                raise click.ClickException(
                    f"Nothing was restored, because PostgreSQL refuses a row of the table {name} "
                    f"({kind}): keep using embedded mode, and report this."
                ) from None
    for statement in target.scalars(SEQUENCE_UPDATES).all():
        target.exec_driver_sql(statement)
    target.execute(text("ANALYZE"))


@contextmanager
def _without_foreign_keys(target: Connection) -> Iterator[None]:
    """Check foreign keys only at the end, because a row may refer to a later one."""
    statements = target.execute(FOREIGN_KEYS).all()
    for drop, _ in statements:
        target.exec_driver_sql(drop)
    yield
    for _, add in statements:
        target.exec_driver_sql(add)


def _copy_table(source: sqlite3.Connection, target: Connection, name: str) -> None:
    # This list leaves out generated columns, which PostgreSQL computes itself.
    names = [row[0] for row in source.execute("SELECT name FROM pragma_table_info(?)", [name])]
    quoted = ", ".join(f'"{column_name}"' for column_name in names)
    rows = source.execute(f'SELECT {quoted} FROM "{name}"')  # noqa: S608
    copy = table(name, *map(column, names))
    # Delete the rows that migrations inserted. Skip an empty table, because it may be append-only,
    # and would then refuse even a DELETE of no rows.
    if target.execute(select(copy).limit(1)).first():
        target.execute(copy.delete())
    while batch := rows.fetchmany(BATCH_SIZE):
        values = [dict(zip(names, map(_literal, row), strict=True)) for row in batch]
        target.execute(insert(copy), values)


def _literal(value: object) -> object:
    """Convert a SQLite value to text for PostgreSQL to parse. None and bytes are unchanged."""
    return value if value is None or isinstance(value, bytes) else str(value)
