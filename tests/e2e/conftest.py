"""A shared platform for tests that inject a failure and wait for recovery."""

from collections.abc import Iterator

import pytest

from infra.config import SERVICES
from tests import fork_server, process
from tests.conftest import migrate
from tests.e2e.shared import Platform
from tests.servers import postgres, rabbitmq


@pytest.fixture(scope="package")
def platform(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Platform]:
    home = tmp_path_factory.mktemp("platform")
    with rabbitmq() as broker, postgres() as server:
        server.create_databases(SERVICES)
        found = Platform(home, broker, server)
        try:
            migrate(home, found.env)
            found.start(*SERVICES)
            organisation = ["import", "units", str(process.ORGANISATION)]
            fork_server.samtal(organisation, home, found.running["membership"].env)
            found.settle()
            yield found
        finally:
            found.close()


@pytest.fixture
def before(platform: Platform) -> int:
    """The conversation count before the test, once all pending events are handled."""
    platform.settle()
    return platform.conversations()
