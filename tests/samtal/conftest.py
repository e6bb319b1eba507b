"""The installation that the tests of the commands share."""

from collections.abc import Iterator
from contextlib import closing
from types import SimpleNamespace

import pytest

from infra.config import SERVICES
from tests.support import fork_server
from tests.support.process import SHARED, ServiceProcess


@pytest.fixture(scope="session")
def installation(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ServiceProcess]:
    """All services in embedded mode. Unlike in `embedded`, a test may change the whole party.

    Tests that count members or conversations each use a branch of their own.
    """
    home = tmp_path_factory.mktemp("commands")
    with closing(fork_server.start(SERVICES, home, SHARED)) as running:
        yield running


@pytest.fixture
def running(installation: ServiceProcess, monkeypatch: pytest.MonkeyPatch) -> ServiceProcess:
    """The shared installation. An import in the test's process runs its jobs instead of waiting."""

    def run_import_jobs(_seconds: float) -> None:
        installation.run_jobs("membership.read_imports", "membership.apply_imports")

    monkeypatch.setattr("samtal.importing.upload.time", SimpleNamespace(sleep=run_import_jobs))
    return installation
