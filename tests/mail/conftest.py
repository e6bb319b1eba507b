"""Fixtures for mail: a database, a real mail server, and a whole Samtal that sends to it."""

from collections.abc import Callable, Iterator
from datetime import timedelta
from pathlib import Path

import pytest
from sqlalchemy.orm import Session

from infra import config
from infra.config import SERVICES
from infra.database import Database, clock_leaps
from infra.localisation import clock
from services.mail.sending.transports import _tls_context
from tests.mail.client import MailSystem
from tests.mail.harness import MailHarness
from tests.servers import free_ports
from tests.servers.smtp import SmtpServer
from tests.support import fork_server
from tests.support.databases import new_database
from tests.support.process import SHARED


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    database = new_database(f"sqlite:///{tmp_path}/mail.db", "mail")
    yield database
    database.close()


@pytest.fixture
def session(database: Database) -> Iterator[Session]:
    with database.transaction() as session:
        yield session


@pytest.fixture(scope="session")
def smtp(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SmtpServer]:
    """A shared mail server, with STARTTLS and a login."""
    with SmtpServer(tmp_path_factory.mktemp("smtp"), free_ports(1)[0], "starttls") as server:
        yield server


@pytest.fixture(scope="session")
def mail(tmp_path_factory: pytest.TempPathFactory, smtp: SmtpServer) -> Iterator[MailSystem]:
    """All services in one process, which sends to `smtp`."""
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("mail"), smtp.env | SHARED)
    yield MailSystem(dict.fromkeys(SERVICES, running), "embedded", smtp)
    running.close()


@pytest.fixture
def mail_harness(
    database: Database, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> MailHarness:
    for name, value in {**smtp.env, "SAMTAL_HOME": str(tmp_path)}.items():
        monkeypatch.setenv(name, value)
    _tls_context.cache_clear()
    return MailHarness(config.load(decrypts=True), database)


@pytest.fixture
def travel(monkeypatch: pytest.MonkeyPatch) -> Callable[..., None]:
    """Move the clock forward, by the arguments of `timedelta`. That time has really passed."""
    monkeypatch.setattr(clock_leaps, "MAX_LEAP", timedelta(days=100 * 365))

    def forward(**duration: float) -> None:
        now = clock.now
        monkeypatch.setattr(clock, "now", lambda: now() + timedelta(**duration))

    return forward
