"""Tests the copy from SQLite to PostgreSQL."""

import sqlite3
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from uuid import uuid4
from zipfile import ZipFile

import click
import pytest

from infra import config
from infra.database import migrate
from samtal.backup import move
from samtal.installation.migrate import open_database
from tests.servers import PostgresServer

pytestmark = pytest.mark.slow
EVENT = f"'{uuid4().hex}', 'name', '2026-03-29 01:30:00.000000', '{{}}'"


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    with open_database(config.load(), "access") as database:
        migrate.upgrade(database.engine, "access")
    return tmp_path


def move_with(home: Path, databases: PostgresServer, script: str) -> str:
    """Change the SQLite database, move it, and return the new database's name."""
    with closing(sqlite3.connect(home / "access.db")) as source:
        source.executescript(script)
    name = f"moved_{uuid4().hex}"
    databases.create_databases([name])
    databases.execute(f"ALTER DATABASE {name} SET timezone = 'Europe/Stockholm'")
    with ZipFile(home / "backup.zip", "w") as archive:
        archive.write(home / "access.db", "access.db")
        settings = replace(config.load(), database_url=databases.url(name))
        move.load(settings, "access", archive, "access.db")
    return name


def test_long_feed_gets_partitions_and_sequences_continue(
    home: Path, databases: PostgresServer
) -> None:
    name = move_with(
        home,
        databases,
        f"INSERT INTO feed VALUES (1600000, {EVENT}); UPDATE feed_head SET head = 1600000;"
        f"INSERT INTO outbox VALUES (7, {EVENT});",
    )
    values = databases.execute(
        "SELECT time AT TIME ZONE 'UTC' FROM feed_1000001",
        "SELECT partitioned_until FROM feed_head",
        "SELECT position FROM published",
        "SELECT nextval('outbox_id_seq')",
        database=name,
    )
    assert values.splitlines() == ["2026-03-29 01:30:00", "3000000", "1600000", "8"]


def test_refused_row_is_not_quoted(home: Path, databases: PostgresServer) -> None:
    with pytest.raises(click.ClickException, match="the table tree_version") as refusal:
        move_with(home, databases, "UPDATE tree_version SET version = 'Ada'")
    assert "Ada" not in refusal.value.message
