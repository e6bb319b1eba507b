"""Fixtures for testing the membership service without a broker."""

import shutil
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.database import Database
from infra.security.encryption import Cipher
from services.membership.member_details.vault import BlindIndex, Vault
from tests.membership.client import Client
from tests.membership.factories.members import apply_units, clear_published, small_edition
from tests.servers import PostgresServer
from tests.support.databases import clone_database, new_database
from tests.support.process import SHARED

RESET_TABLES = (
    "member, unit, applied_programme, outbox, prospect, prospect_ask, journey, journey_owed, "
    "panel_drawn, panel_draw, panel_used_token, panel_tally, panel_wave, "
    "membership_notice"
)


@pytest.fixture
def empty(tmp_path: Path) -> Iterator[Database]:
    """An empty, migrated membership database."""
    db = new_database(f"sqlite:///{tmp_path}/membership.db", "membership")
    yield db
    db.close()


@pytest.fixture(scope="session")
def national(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A template SQLite file with the national unit tree and an empty outbox."""
    file = tmp_path_factory.mktemp("national") / "membership.db"
    db = new_database(f"sqlite:///{file}", "membership")
    with db.transaction() as session:
        apply_units(session)
        clear_published(session)
    db.close()
    return file


@pytest.fixture
def database(national: Path, tmp_path: Path) -> Iterator[Database]:
    """A database with the national unit tree and an empty outbox."""
    db = Database(f"sqlite:///{shutil.copy(national, tmp_path)}", "membership")
    yield db
    db.close()


@pytest.fixture
def session(database: Database) -> Iterator[Session]:
    with database.transaction() as session:
        yield session


@pytest.fixture
def small_database(empty: Database) -> Database:
    """A database with the small unit tree and an empty outbox."""
    with empty.transaction() as session:
        apply_units(session, small_edition())
        clear_published(session)
    return empty


@pytest.fixture(scope="module")
def module_postgresql(databases: PostgresServer) -> Iterator[Database]:
    """A migrated PostgreSQL database that `small_postgresql` resets for each test."""
    db = new_database(
        clone_database(databases, f"membership_{uuid4().hex}", "membership"), "membership"
    )
    yield db
    db.close()


@pytest.fixture
def small_postgresql(module_postgresql: Database) -> Database:
    """Like `small_database`, but on PostgreSQL, for tests of race conditions."""
    with module_postgresql.transaction() as session:
        session.execute(text(f"TRUNCATE {RESET_TABLES} CASCADE"))
        session.execute(text("UPDATE segment_run SET run = 0"))
        session.execute(text("UPDATE segment_run SET counted_on = NULL, begun_at = NULL"))
        apply_units(session, small_edition())
        clear_published(session)
    return module_postgresql


@pytest.fixture(scope="module")
def postgresql(databases: PostgresServer) -> Iterator[Database]:
    """Like the `database` fixture, but on PostgreSQL and shared by a file's tests."""
    url = clone_database(databases, f"membership_{uuid4().hex}", "membership")
    db = new_database(url, "membership")
    with db.transaction() as session:
        apply_units(session)
        clear_published(session)
    yield db
    db.close()


@pytest.fixture(params=["sqlite", "postgresql"])
def any_database(request: pytest.FixtureRequest) -> Database:
    """A database with the national unit tree, parametrized over SQLite and PostgreSQL.

    The PostgreSQL database may contain members from other tests.
    """
    name = "database" if request.param == "sqlite" else "postgresql"
    db: Database = request.getfixturevalue(name)
    return db


@pytest.fixture(scope="module")
def vault() -> Vault:
    """An encryption vault with a new key for each test file.

    Tests in one file share the key, because they can share a PostgreSQL database.
    """
    return Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"a key for tests"))


@pytest.fixture(scope="module")
def membership(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Client]:
    """The membership service in its own process. Each test file gets a fresh one."""
    running = Client.start(tmp_path_factory.mktemp("membership"), SHARED)
    yield running
    running.close()
