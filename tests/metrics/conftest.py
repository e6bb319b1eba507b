"""Fixtures for testing the metrics service against a database, without a broker."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from infra.database import Database
from tests.databases import new_database
from tests.metrics.feeds import Metrics
from tests.metrics.sample_events import knowing, on_postgresql
from tests.servers import PostgresServer


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    """An empty, migrated metrics database."""
    made = new_database(f"sqlite:///{tmp_path}/metrics.db", "metrics")
    yield made
    made.close()


@pytest.fixture
def metrics(tmp_path: Path) -> Iterator[Metrics]:
    """A metrics service on SQLite with the test units registered."""
    service = knowing(tmp_path)
    yield service
    service.database.close()


@pytest.fixture
def postgresql(databases: PostgresServer) -> Iterator[Metrics]:
    """A metrics service on PostgreSQL with the test units registered."""
    with on_postgresql(databases) as service:
        yield service
