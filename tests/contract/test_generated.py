"""Generated requests never cause a server error or an undocumented response."""

import os
from collections.abc import Iterator

import pytest

from infra.config import SERVICES
from tests.conftest import System
from tests.contract.cases import send_many
from tests.support import fork_server

pytestmark = [pytest.mark.slow, pytest.mark.timeout(3600), pytest.mark.extended]
CASES = int(os.environ.get("GENERATED_CASES", "400"))
"""The number of generated requests per service. `make chaos` uses a higher number."""


@pytest.fixture(scope="module")
def target(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """A dedicated system, because generated requests can modify the organisation tree."""
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("generated"))
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


@pytest.mark.parametrize("service", SERVICES)
def test_generated_requests_get_documented_responses(target: System, service: str) -> None:
    statuses = send_many(target, service, CASES)
    assert sum(statuses.values()) >= CASES
    assert statuses[200] > 0
    assert statuses[422] > 0
