"""Tests for recovery from lost PostgreSQL connections, and for opening SQLite files."""

import sqlite3
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from unittest.mock import Mock

import psycopg2
import pytest
from psycopg2.extensions import set_wait_callback
from psycopg2.extras import wait_select
from sqlalchemy import event, text
from sqlalchemy.exc import OperationalError

from infra.database import DATABASE_ERRORS, Database
from infra.database.fair_semaphore import AtCapacity
from infra.database.postgresql_engine import (
    MAX_TRANSACTIONS,
    MAX_WRITERS,
    close_connection_afterwards,
)
from tests.servers import PostgresServer

OWN = text("SELECT pg_backend_pid()")


@pytest.fixture
def database(databases: PostgresServer) -> Iterator[Database]:
    url = databases.url("postgres").replace("postgresql://", "postgresql+psycopg2://")
    found = Database(url, "tests")
    # Set a wait callback as the services do, because it makes psycopg2 send extra queries.
    set_wait_callback(wait_select)
    yield found
    set_wait_callback(None)
    found.close()


def end(databases: PostgresServer, pid: int) -> None:
    with closing(psycopg2.connect(databases.url("postgres"))) as other, other.cursor() as cursor:
        cursor.execute("SELECT pg_terminate_backend(%s, 5000)", (pid,))


def test_database_reconnects_after_connection_is_terminated(
    database: Database, databases: PostgresServer
) -> None:
    with database.transaction() as session:
        pid = session.scalars(OWN).one()
    end(databases, pid)
    with pytest.raises(DATABASE_ERRORS), database.transaction() as session:
        session.execute(OWN)
    with database.transaction() as session:
        assert session.scalars(OWN).one() != pid


def test_write_to_read_only_server_raises_retryable_error(database: Database) -> None:
    write = "CREATE TABLE anything ()"
    with pytest.raises(DATABASE_ERRORS), database.transaction() as session:
        session.execute(text(f"SET TRANSACTION READ ONLY; {write}"))


def test_concurrent_transactions_stay_within_connection_limit(
    database: Database,
) -> None:
    query = text("SELECT pg_backend_pid() FROM pg_sleep(0.02)")

    def ask(_: int) -> int:
        with database.transaction() as session:
            return int(session.scalars(query).one())

    with ThreadPoolExecutor(3 * MAX_TRANSACTIONS) as threads:
        assert len(set(threads.map(ask, range(10 * MAX_TRANSACTIONS)))) <= MAX_TRANSACTIONS


def test_connection_that_carried_a_large_value_is_not_reused(database: Database) -> None:
    with database.transaction() as session:
        close_connection_afterwards(session)
        pid = session.scalars(OWN).one()
    with database.transaction() as session:
        assert session.scalars(OWN).one() != pid


@pytest.fixture
def impatient(monkeypatch: pytest.MonkeyPatch, request: pytest.FixtureRequest) -> Database:
    """A database in which nobody waits for a connection."""
    monkeypatch.setattr("infra.database.engine.POOL_TIMEOUT_SECONDS", 0)
    database: Database = request.getfixturevalue("database")
    return database


def test_writers_leave_connections_for_readers(impatient: Database) -> None:
    with ExitStack() as writers:
        for _ in range(MAX_WRITERS):
            writers.enter_context(impatient.transaction())
        with pytest.raises(AtCapacity), impatient.transaction():
            pass
        with impatient.read_only() as session:
            assert session.scalar(OWN)


def test_probe_gets_a_connection_when_all_others_are_taken(impatient: Database) -> None:
    with ExitStack() as readers:
        for _ in range(MAX_TRANSACTIONS):
            readers.enter_context(impatient.read_only()).execute(OWN)
        with impatient.probe() as session:
            assert session.scalar(OWN)


def test_enabling_wal_waits_for_another_sqlite_writer(tmp_path: Path) -> None:
    opened = Database(f"sqlite:///{tmp_path}/new.db", "tests")
    statements = []
    with closing(sqlite3.connect(tmp_path / "new.db")) as other:
        other.execute("BEGIN IMMEDIATE")

        def watch(connection: sqlite3.Connection, _record: object) -> None:
            connection.set_trace_callback(hear)

        def hear(statement: str) -> None:
            if statements and "journal_mode" in statements[-1]:
                other.commit()
            statements.append(statement)

        event.listen(opened.engine, "connect", watch, insert=True)
        with opened.transaction() as session:
            assert session.scalars(text("PRAGMA journal_mode")).one() == "wal"
    opened.close()


def test_read_only_sqlite_file_fails_without_retrying(tmp_path: Path) -> None:
    (tmp_path / "new.db").touch()
    opened = Database(f"sqlite:///file:{tmp_path}/new.db?mode=ro&uri=true", "tests")
    with pytest.raises(OperationalError, match="readonly"):
        opened.engine.connect()


@pytest.mark.parametrize("is_new", [True, False])
def test_sqlite_files_are_readable_only_by_owner(tmp_path: Path, is_new: bool) -> None:
    if not is_new:
        (tmp_path / "tests.db").touch(0o644)
    with closing(Database(f"sqlite:///{tmp_path}/tests.db", "tests")) as database:
        with database.transaction() as session:
            session.execute(text("CREATE TABLE answer (member_id)"))
        assert [file.stat().st_mode & 0o777 for file in tmp_path.iterdir()] == [0o600] * 3


def test_sqlite_transaction_does_not_yield_until_time_slice_ends(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    clock = Mock(**{"monotonic.return_value": 1.0})
    monkeypatch.setattr("infra.database.sqlite_engine.time", clock)
    database = Database(f"sqlite:///{tmp_path}/long.db", "campaign")
    with closing(database), database.transaction() as session:
        # The connection's first statement yields, and starts the first slice.
        for now, yields in ((1.0, 1), (1.001, 1), (1.1, 2), (1.101, 2)):
            clock.monotonic.return_value = now
            session.execute(text("SELECT 1"))
            assert clock.sleep.call_count == yields


def test_deleted_row_leaves_the_sqlite_file(tmp_path: Path) -> None:
    def use_upstream_default(connection: sqlite3.Connection, _record: object) -> None:
        connection.execute("PRAGMA secure_delete=OFF")

    with closing(Database(f"sqlite:///{tmp_path}/tests.db", "tests")) as database:
        event.listen(database.engine, "connect", use_upstream_default, insert=True)
        for statement in ("CREATE TABLE voter AS SELECT 'Sara Dold' AS name", "DELETE FROM voter"):
            with database.transaction() as session:
                session.execute(text(statement))
    assert b"Sara Dold" not in (tmp_path / "tests.db").read_bytes()
