"""Membership's rules are tested with a plain session, without a broker."""

import shutil
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest
from cryptography.fernet import Fernet

from infra.database import Database
from infra.security.encryption import BlindIndex, Cipher
from services.membership.personal_data.vault import Vault
from services.membership.units.organisation_file import reference_units
from services.membership.units.use_cases import load_edition
from tests import fork_server
from tests.databases import copied, new_database
from tests.membership.sample_members import clear_published
from tests.process import Running
from tests.servers import PostgresServer


@pytest.fixture
def empty(tmp_path: Path) -> Iterator[Database]:
    """A migrated database of membership with nothing in it."""
    made = new_database(f"sqlite:///{tmp_path}/membership.db", "membership")
    yield made
    made.close()


@pytest.fixture(scope="session")
def national(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The file of a database with the national edition, whose events are gone; to be copied."""
    file = tmp_path_factory.mktemp("national") / "membership.db"
    made = new_database(f"sqlite:///{file}", "membership")
    with made.transaction() as session:
        load_edition(session, reference_units(), national=True)
        clear_published(session)
    made.close()
    return file


@pytest.fixture
def database(national: Path, tmp_path: Path) -> Iterator[Database]:
    """A database with the national edition, whose events are gone."""
    made = Database(f"sqlite:///{shutil.copy(national, tmp_path)}", "membership")
    yield made
    made.close()


@pytest.fixture(scope="module")
def postgresql(databases: PostgresServer) -> Iterator[Database]:
    """Like `database`, on PostgreSQL. The tests of one file share it."""
    url = copied(databases, f"membership_{uuid4().hex}", "membership")
    made = new_database(url, "membership")
    with made.transaction() as session:
        load_edition(session, reference_units(), national=True)
        clear_published(session)
    yield made
    made.close()


@pytest.fixture(params=["sqlite", "postgresql"])
def either(request: pytest.FixtureRequest) -> Database:
    """A database with the national edition, on each of both; others have members in it too."""
    name = "database" if request.param == "sqlite" else "postgresql"
    found: Database = request.getfixturevalue(name)
    return found


@pytest.fixture
def vault() -> Vault:
    """Keeps personal data with keys of its own."""
    return Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"a key for tests"))


@pytest.fixture(scope="module")
def membership(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    """The service in its own process. Each file gets a new one, without other files' members."""
    running = fork_server.start(["membership"], tmp_path_factory.mktemp("membership"))
    yield running
    running.close()
