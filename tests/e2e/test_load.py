"""With more concurrent requests than workers, every request succeeds and is counted."""

from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import pytest

from tests.conftest import System

pytestmark = pytest.mark.extended

CLIENTS = 300


def test_writes_succeed_when_clients_outnumber_workers(system: System) -> None:
    system.settle()
    before = conversations(system)
    token = system.token()

    def report(_: int) -> int:
        body = {"id": str(uuid4()), "unit": "0114", "arena": "phone", "held_on": "2026-02-02"}
        return system.call("POST", "campaign", "/conversations", body, token).status_code

    with ThreadPoolExecutor(CLIENTS) as pool:
        assert set(pool.map(report, range(2 * CLIENTS))) == {201}
    system.settle()
    assert conversations(system) == before + 2 * CLIENTS


def conversations(system: System) -> int:
    answer = system.call("GET", "metrics", "/goals/conversations?unit=0114&year=2026").json()
    value: int = answer["value"]
    return value
