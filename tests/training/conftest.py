"""Fixtures for testing the training service without a broker."""

from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.courses.models import Course
from tests.servers import PostgresServer
from tests.support import fork_server
from tests.support.databases import clone_database, new_database
from tests.support.process import SHARED
from tests.training.client import Client
from tests.training.factories import NOW, UNITS, course, create_database


@pytest.fixture
def fixed_now(monkeypatch: pytest.MonkeyPatch) -> None:
    """Stop the clock at `NOW`."""
    monkeypatch.setattr(clock, "now", lambda: NOW)


@pytest.fixture
def fixed_today(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make `clock.today()` return the date of `NOW`.

    Timestamps still advance, so records stay in creation order.
    """
    monkeypatch.setattr(clock, "today", NOW.date)


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    """A database with a few units and no members."""
    database = create_database(tmp_path)
    yield database
    database.close()


@pytest.fixture
def session(database: Database) -> Iterator[Session]:
    with database.transaction() as session:
        yield session


@pytest.fixture
def tree(session: Session) -> Tree:
    return units.load_tree(session)


@pytest.fixture
def basic_course(session: Session, tree: Tree) -> Course:
    return course(session, tree)


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("training")


@pytest.fixture(scope="module")
def module_database(home: Path) -> Iterator[Database]:
    """Like `database`, but shared by a module's tests and their Hypothesis examples."""
    database = create_database(home)
    yield database
    database.close()


@pytest.fixture(scope="module")
def postgresql(databases: PostgresServer) -> Iterator[Database]:
    """Like `module_database`, but on PostgreSQL."""
    url = clone_database(databases, f"training_{uuid4().hex[:12]}", "training")
    database = new_database(url, "training")
    with database.transaction() as session:
        units.apply_unit_events(session, UNITS)
    yield database
    database.close()


@pytest.fixture(scope="module")
def client(home: Path, module_database: Database) -> Iterator[Client]:
    """The running training service. Add test data to `module_database` before it starts."""
    module_database.close()
    running = fork_server.start(["training"], home, SHARED)
    yield Client(running)
    running.close()
