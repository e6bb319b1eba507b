"""Fixtures for testing the campaign service.

Two markers adjust them for a test file:

- `sample(function)` fills the databases with that function instead of `add_sample_units`.
- `frozen(now=instant)` or `frozen(today=day)` fixes that function of `infra.localisation.clock`.
"""

from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest
from nameko.testing.services import worker_factory
from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from services.campaign.service import CampaignService
from tests.campaign.client import Client
from tests.campaign.factories.databases import Sample, sample_database, sqlite_database
from tests.campaign.factories.organisation import add_sample_units
from tests.servers import PostgresServer
from tests.support import fork_server
from tests.support.databases import clone_database
from tests.support.process import SHARED


@pytest.fixture(autouse=True)
def frozen_clock(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    if marker := request.node.get_closest_marker("frozen"):
        for name, value in marker.kwargs.items():
            monkeypatch.setattr(clock, name, lambda value=value: value)


@pytest.fixture(scope="module")
def sample(request: pytest.FixtureRequest) -> Sample:
    """The function that fills this test file's databases."""
    marker = request.node.get_closest_marker("sample")
    return marker.args[0] if marker else add_sample_units


@pytest.fixture
def database(tmp_path: Path, sample: Sample) -> Iterator[Database]:
    """A SQLite database with the sample data."""
    database = sqlite_database(tmp_path, sample)
    yield database
    database.close()


@pytest.fixture
def session(database: Database) -> Iterator[Session]:
    with database.transaction() as session:
        yield session


@pytest.fixture
def tree(session: Session) -> Tree:
    return units.load_tree(session)


@pytest.fixture(scope="module")
def shared_postgresql(databases: PostgresServer, sample: Sample) -> Iterator[Database]:
    """A PostgreSQL database with the sample data, shared by a file's tests."""
    database = sample_database(
        clone_database(databases, f"campaign_{uuid4().hex}", "campaign"), sample
    )
    yield database
    database.close()


@pytest.fixture(scope="module")
def empty_tables(shared_postgresql: Database) -> list[str]:
    """The names of the tables that are empty after the migrations and the sample data."""
    names = text("SELECT tablename FROM pg_tables WHERE schemaname = current_schema()")
    with shared_postgresql.read_only() as session:
        return [
            table
            for table in session.scalars(names).all()
            if not session.scalar(text(f'SELECT true FROM "{table}" LIMIT 1'))
        ]


@pytest.fixture
def postgresql(shared_postgresql: Database, empty_tables: list[str]) -> Database:
    """The test file's shared PostgreSQL database, cleaned before each test.

    Only the tables that hold no sample data are emptied.
    """
    with shared_postgresql.transaction() as session:
        # DELETE is much faster than TRUNCATE on small tables. The replica role turns off foreign
        # key checks.
        session.execute(text("SET LOCAL session_replication_role = replica"))
        session.execute(text(";".join(f'DELETE FROM "{table}"' for table in empty_tables)))
    return shared_postgresql


@pytest.fixture(params=["database", "postgresql"], ids=["sqlite", "postgresql"])
def any_database(request: pytest.FixtureRequest) -> Database:
    """Runs the test once on SQLite and once on PostgreSQL."""
    database: Database = request.getfixturevalue(request.param)
    return database


@pytest.fixture(scope="module")
def campaign(tmp_path_factory: pytest.TempPathFactory, sample: Sample) -> Iterator[Client]:
    """The campaign service in its own process. Each test file gets a fresh one."""
    home = tmp_path_factory.mktemp("campaign")
    sqlite_database(home, sample).close()
    running = fork_server.start(["campaign"], home, SHARED)
    yield Client(running)
    running.close()


@pytest.fixture
def service(database: Database) -> CampaignService:
    """The service's methods in this process, called by an officer of the whole party."""
    caller = Caller("officer", frozenset({"campaign:write"}), "SE", expires=0)
    service: CampaignService = worker_factory(CampaignService, database=database, caller=caller)
    service.units.tree = units.load_tree
    return service
