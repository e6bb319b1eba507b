"""Fixtures for testing the training service with a database session and no broker."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from sqlalchemy.orm import Session

from infra.database import Database
from infra.organisation import units
from infra.organisation.tree import Tree
from tests.training.sample_events import made


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    """A database with a few units and no members."""
    database = made(tmp_path)
    yield database
    database.close()


@pytest.fixture
def session(database: Database) -> Iterator[Session]:
    with database.transaction() as session:
        yield session


@pytest.fixture
def tree(session: Session) -> Tree:
    return units.load_tree(session)
