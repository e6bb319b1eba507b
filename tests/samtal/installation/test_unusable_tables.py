"""Samtal does not serve tables that it cannot use, and says which column it lacks."""

import sqlite3
from contextlib import closing
from datetime import timedelta
from pathlib import Path

import pytest

from infra.config import SERVICES
from infra.database import Database, first_formats, migrate
from infra.database.needed_columns import columns_needed_by, read_columns
from samtal.installation.run import service_class
from tests.infra.database.format_1 import create_format_1
from tests.samtal.backup.installation import Installation
from tests.servers import PostgresServer
from tests.support import fork_server
from tests.support.databases import clone_all_databases
from tests.support.process import eventually

pytestmark = pytest.mark.slow

NO_BROKER = "amqp://nobody:nothing@127.0.0.1:1/"
LACKS_LINK = "the database of training lacks the column link of the table course."


def execute(samtal: Installation, service: str, statement: str) -> None:
    with closing(sqlite3.connect(samtal.home / f"{service}.db")) as database:
        database.executescript(statement)


def dump(samtal: Installation) -> list[str]:
    lines = []
    for file in sorted(samtal.home.glob("*.db")):
        with closing(sqlite3.connect(file)) as database:
            lines += database.iterdump()
    return lines


def refusal(samtal: Installation, *arguments: str) -> str:
    """Run a command that must refuse, and return why."""
    result = fork_server.samtal(arguments, samtal.home, samtal.env, ok=False)
    assert result.returncode == 2, result.stderr
    return result.stderr


def on_postgresql(samtal: Installation, server: PostgresServer, prefix: str) -> str:
    """Let the installation use the databases with this prefix, and return training's URL."""
    url = server.url(prefix + "_{service}")
    samtal.env |= {"SAMTAL_DATABASE_URL": url, "SAMTAL_AMQP_URI": NO_BROKER}
    return url.format(service="training").replace("postgresql:", "postgresql+psycopg2:")


@pytest.fixture
def samtal(tmp_path: Path) -> Installation:
    installation = Installation(tmp_path / "var", {})
    installation.home.mkdir()
    return installation


@pytest.mark.parametrize("service", SERVICES)
def test_service_needs_exactly_its_migrated_columns(service: str, tmp_path: Path) -> None:
    for name in SERVICES:
        service_class(name)  # The other services' models are loaded too, as in embedded mode.
    with closing(Database(f"sqlite:///{tmp_path}/{service}.db", service)) as database:
        migrate.upgrade(database.engine, service)
        with database.engine.connect() as connection:
            columns = {pair for pair in read_columns(connection) if pair[1] != "version_num"}
    assert columns_needed_by(service) == columns


def test_missing_column_stops_the_service_and_the_doctor_names_it(samtal: Installation) -> None:
    with samtal.running() as system:
        system.settle()
    execute(samtal, "training", "ALTER TABLE course RENAME link TO url")
    execute(samtal, "campaign", "ALTER TABLE activity ADD weather TEXT")
    before = dump(samtal)
    output = refusal(samtal, "run")
    assert LACKS_LINK in output
    assert "restore a backup" in output
    assert dump(samtal) == before

    output = samtal.samtal("doctor", "--all", ok=False)
    assert LACKS_LINK in output
    assert "the database of campaign" not in output


@pytest.mark.parametrize("command", ["migrate", "run"])
def test_one_database_from_before_format_1_keeps_all_unchanged(
    command: str, samtal: Installation
) -> None:
    for service in SERVICES:
        create(f"sqlite:///{samtal.home}/{service}.db", service).close()
    execute(samtal, "training", "ALTER TABLE course DROP link")
    before = dump(samtal)
    assert LACKS_LINK in refusal(samtal, command)
    assert dump(samtal) == before


def test_missing_column_stops_a_service_on_postgresql(
    samtal: Installation, databases: PostgresServer
) -> None:
    clone_all_databases(databases, "lacking")
    on_postgresql(samtal, databases, "lacking")
    databases.execute("ALTER TABLE course DROP link", database="lacking_training")
    assert LACKS_LINK in refusal(samtal, "run", "training")
    assert LACKS_LINK in samtal.samtal("doctor", "--all", ok=False)


def test_format_1_is_neither_served_nor_migrated_under_a_running_service(
    samtal: Installation, databases: PostgresServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(first_formats, "MIN_CONNECTION_AGE", timedelta(0))
    databases.create_databases(["running_training"])
    old_service = create(on_postgresql(samtal, databases, "running"), "training")
    assert "run: samtal migrate" in refusal(samtal, "run", "training")
    assert "is still running" in samtal.samtal("migrate", "--service", "training", ok=False)
    old_service.close()
    eventually(
        lambda: "migrated\n" in samtal.samtal("migrate", "--service", "training", ok=None),
        "the connection is closed, and the migration runs",
    )


def create(url: str, service: str) -> Database:
    database = Database(url, service)
    with database.engine.begin() as connection:
        create_format_1(connection, service)
    return database
