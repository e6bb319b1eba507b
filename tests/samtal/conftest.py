"""The installation that the tests of the commands share."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from infra.config import SERVICES
from tests.support import fork_server
from tests.support.process import Running


@pytest.fixture(scope="session")
def installation(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    """All services in embedded mode. Unlike in `embedded`, a test may change the whole party.

    Tests that count members or conversations each use a branch of their own.
    """
    with closing(fork_server.start(SERVICES, tmp_path_factory.mktemp("commands"))) as running:
        yield running


@pytest.fixture
def running(installation: Running) -> Running:
    return installation
