"""Tests that migrations produce the schema of the mapped classes, on both databases."""

import threading
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest
from alembic import command
from sqlalchemy import text

from infra.config import SERVICES
from infra.database import Database, migrate
from tests.infra.database.schemas import differences
from tests.infra.database.urls import database_url
from tests.support.process import eventually

pytestmark = pytest.mark.slow

for name in SERVICES:
    import_module(f"services.{name}.service")


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize("kind", ["sqlite", "postgresql"])
def test_migrated_schema_matches_mapped_classes(
    kind: str, service: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    database = Database(database_url(kind, service, tmp_path, request), service)
    with database.engine.connect() as connection:
        assert not migrate.is_ready(connection, service)
    migrate.upgrade(database.engine, service)
    with database.engine.connect() as connection:
        assert migrate.is_ready(connection, service)
    assert differences(database) == []
    database.close()


@pytest.mark.parametrize("kind", ["sqlite", "postgresql"])
def test_concurrent_and_repeated_migrations_succeed(
    kind: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    url = database_url(kind, "metrics", tmp_path, request)
    failures: list[BaseException] = []

    def upgrade() -> None:
        database = Database(url, "metrics")
        try:
            migrate.upgrade(database.engine, "metrics")
        except BaseException as error:
            failures.append(error)
        database.close()

    threads = [threading.Thread(target=upgrade) for _ in range(3)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    upgrade()
    assert failures == []


@pytest.mark.servers("postgresql")
def test_migration_does_not_deadlock_with_concurrent_request(
    tmp_path: Path, request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    database = Database(database_url("postgresql", "training", tmp_path, request), "training")
    migrate.upgrade(database.engine, "training")

    def next_migration(config: Any, _revision: str) -> None:
        for table in ("known_member", "obligation"):
            config.attributes["connection"].execute(text(f"ALTER TABLE {table} ADD note text"))

    monkeypatch.setattr(
        migrate, "_state", lambda _, part, __: "older" if part == "service" else "current"
    )
    monkeypatch.setattr(command, "upgrade", next_migration)
    migration = threading.Thread(target=migrate.upgrade, args=(database.engine, "training"))
    # This transaction locks the two tables in the opposite order.
    with database.transaction() as session:
        session.execute(text("SELECT * FROM obligation FOR UPDATE"))
        migration.start()
        eventually(lambda: waits_for_lock(database), "the migration waits for obligation")
        session.execute(text("SELECT * FROM known_member FOR UPDATE"))
    migration.join()
    with database.read_only() as session:
        assert session.execute(text("SELECT note FROM obligation")).all() == []
    database.close()


def waits_for_lock(database: Database) -> bool:
    query = "SELECT count(*) FROM pg_locks WHERE NOT granted AND relation = 'obligation'::regclass"
    with database.read_only() as session:
        return bool(session.scalar(text(query)))


def with_revision(home: Path, revision: str) -> Database:
    database = Database(f"sqlite:///{home}/metrics.db", "metrics")
    migrate.upgrade(database.engine, "metrics")
    with database.transaction() as session:
        session.execute(text(f"UPDATE schema_version_service SET version_num = '{revision}'"))
    return database


def test_schema_from_newer_release_is_accepted_unchanged(tmp_path: Path) -> None:
    database = with_revision(tmp_path, "v9_0")
    migrate.upgrade(database.engine, "metrics")
    with database.read_only() as session:
        assert migrate.state(session.connection(), "metrics") == "newer"
        assert migrate.is_ready(session.connection(), "metrics")
    database.close()
