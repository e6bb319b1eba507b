"""Fixtures for testing the metrics service without a broker."""

from collections.abc import Iterator
from pathlib import Path
from typing import cast
from uuid import uuid4

import pytest
from sqlalchemy import delete
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.outbox import OutboxRow
from services.metrics.counting.counters import DayCounter, YearCounter
from services.metrics.goals.statuses import GoalStatus
from services.metrics.goals.targets.models import Baseline, Target, TargetChange
from tests.metrics.client import Client
from tests.metrics.factories import create_metrics, on_postgresql
from tests.metrics.feeds import Metrics
from tests.servers import PostgresServer
from tests.support import fork_server
from tests.support.databases import clone_database, new_database
from tests.support.process import SHARED


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    """An empty, migrated metrics database."""
    database = new_database(f"sqlite:///{tmp_path}/metrics.db", "metrics")
    yield database
    database.close()


@pytest.fixture
def metrics(tmp_path: Path) -> Iterator[Metrics]:
    """A metrics service on SQLite with the test units registered."""
    service = create_metrics(tmp_path)
    yield service
    service.database.close()


@pytest.fixture
def postgresql(databases: PostgresServer) -> Iterator[Metrics]:
    """A metrics service on PostgreSQL with the test units registered."""
    with on_postgresql(databases) as service:
        yield service


@pytest.fixture
def session(database: Database) -> Iterator[Session]:
    with database.transaction() as session:
        yield session


@pytest.fixture(scope="module")
def module_postgresql(databases: PostgresServer) -> Iterator[Database]:
    database = new_database(
        clone_database(databases, f"metrics_{uuid4().hex[:12]}", "metrics"), "metrics"
    )
    yield database
    database.close()


@pytest.fixture
def empty_postgresql(module_postgresql: Database) -> Database:
    """The module's PostgreSQL database, without counters, targets, statuses or events."""
    models = (DayCounter, YearCounter, Target, TargetChange, Baseline, GoalStatus, OutboxRow)
    with module_postgresql.transaction() as session:
        for model in models:
            session.execute(delete(model))
    return module_postgresql


@pytest.fixture(params=["sqlite", "postgresql"])
def any_database(request: pytest.FixtureRequest) -> Database:
    """An empty database, on SQLite and then on PostgreSQL."""
    name = "database" if request.param == "sqlite" else "empty_postgresql"
    return cast("Database", request.getfixturevalue(name))


@pytest.fixture(scope="module")
def client(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Client]:
    """Membership and metrics in one process, shared by a module's tests."""
    home = tmp_path_factory.mktemp("metrics")
    services = fork_server.start(["membership", "metrics"], home, SHARED)
    yield Client(services)
    services.close()
