"""Creates test databases with their service's current schema, and inspects them."""

import shutil
import tempfile
from contextlib import closing
from functools import cache
from pathlib import Path

from sqlalchemy import Connection, Dialect, Engine, event
from sqlalchemy.engine.interfaces import CompiledCacheType

from infra.config import SERVICES
from infra.database import Database, clock_leaps, migrate, partitions
from tests.fixed_clock import START
from tests.servers import PostgresServer

SQLITE = "sqlite:///"
UNSENT = "SELECT (SELECT count(*) FROM outbox) + head - position FROM feed_head, published"

_dialects: dict[str, Dialect] = {}
_compiled_statements: CompiledCacheType = {}


@event.listens_for(Engine, "engine_connect")
def _share_compiled_statements(connection: Connection) -> None:
    """Let all SQLite engines share one cache, or each test would compile its statements anew."""
    if connection.dialect.name == "sqlite":
        # The dialect is a part of the cache key.
        connection.dialect = _dialects.setdefault("sqlite", connection.dialect)
        connection.execution_options(compiled_cache=_compiled_statements)


def new_database(url: str, service: str) -> Database:
    """Open a migrated database. A new SQLite file is created by copying a template."""
    file = Path(url.removeprefix(SQLITE))
    if not url.startswith(SQLITE) or file.exists():
        return _migrated(url, service)
    copy_empty_file(service, file)
    return Database(url, service)


def copy_empty_file(service: str, file: Path) -> None:
    """Write an empty, migrated SQLite database to `file`."""
    shutil.copy(Path(_pattern(service).name) / "empty.db", file)


def clone_database(server: PostgresServer, name: str, service: str) -> str:
    """Create a migrated PostgreSQL database from a cached template and return its URL."""
    template = _template(server, service, partitions.PARTITION_POSITIONS)
    server.execute(f'CREATE DATABASE "{name}" TEMPLATE "{template}"')
    return _url(server, name)


def clone_all_databases(server: PostgresServer, prefix: str) -> dict[str, str]:
    """Create a migrated database for each service.

    Returns the environment variable that points the services to these databases.
    """
    for service in SERVICES:
        clone_database(server, f"{prefix}_{service}", service)
    template = server.url_template.replace("{service}", f"{prefix}_{{service}}")
    return {"SAMTAL_DATABASE_URL": template}


@cache
def _template(server: PostgresServer, service: str, partition_size: int) -> str:
    """Create a migrated template database and return its name.

    Each partition size needs a separate template, because the migrations create the first partition
    of the event table.
    """
    name = f"empty_{service}_{partition_size}"
    server.create_databases([name])
    _make_template(_url(server, name), service)
    return name


def _url(server: PostgresServer, name: str) -> str:
    return server.url(name).replace("postgresql://", "postgresql+psycopg2://")


@cache
def _pattern(service: str) -> "tempfile.TemporaryDirectory[str]":
    """Return the temporary folder that holds the service's template SQLite database."""
    folder = tempfile.TemporaryDirectory(prefix="samtal-empty-")
    _make_template(f"{SQLITE}{folder.name}/empty.db", service)
    return folder


def _make_template(url: str, service: str) -> None:
    with closing(_migrated(url, service)) as database, database.transaction() as session:
        # The test that first needs a template may have moved the clock. Every later test's
        # jobs would then wait, as after a leap of the clock.
        clock_leaps.trust(session, START)


def _migrated(url: str, service: str) -> Database:
    database = Database(url, service)
    migrate.upgrade(database.engine, service)
    return database


def is_published(databases: PostgresServer, service: str = "campaign") -> bool:
    """Whether the broker has confirmed all of the service's events."""
    return databases.execute(UNSENT, database=service) == "0"
