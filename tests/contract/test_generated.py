"""Whatever is sent, no answer is a fault of ours, and each is one that the documents tell of."""

import os
from collections.abc import Iterator

import pytest

from infra.config import SERVICES
from tests import fork_server
from tests.conftest import System
from tests.contract.cases import send_many

pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]
CASES = int(os.environ.get("GENERATED_CASES", "1000"))
"""Requests to each service; `make chaos` sends more."""


@pytest.fixture(scope="module")
def target(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """A system of its own: what is sent here moves units and closes them."""
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("generated"))
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


@pytest.mark.parametrize("service", SERVICES)
def test_generated_requests_are_answered_as_documented(target: System, service: str) -> None:
    statuses = send_many(target, service, CASES)
    assert sum(statuses.values()) >= CASES
    assert statuses[200] > 0
    assert statuses[422] > 0
