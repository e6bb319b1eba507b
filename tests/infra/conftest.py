"""Fixtures for testing the infrastructure on both SQLite and PostgreSQL."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from infra.database import Database
from tests.infra.fake_subscriber import FakeSubscriber
from tests.servers import PostgresServer
from tests.support.databases import clone_database, new_database

PLUMBING = "campaign"
"""The service whose migrations these tests run.

The choice is arbitrary, because every service has the infrastructure tables.
"""


@pytest.fixture(params=["sqlite", "postgresql"])
def database(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Database]:
    """An empty, migrated database. Each test runs on both SQLite and PostgreSQL."""
    if request.param == "sqlite":
        url = f"sqlite:///{tmp_path}/plumbing.db"
    else:
        server: PostgresServer = request.getfixturevalue("databases")
        name = f"plumbing_{abs(hash(request.node.nodeid)) % 10**9}"
        url = clone_database(server, name, PLUMBING)
    made = new_database(url, PLUMBING)
    yield made
    made.close()


@pytest.fixture
def fake_subscriber(database: Database) -> FakeSubscriber:
    """A subscription whose handler can be made to fail."""
    return FakeSubscriber(database)
