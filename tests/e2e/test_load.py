"""In a rush, every report is counted once, if the refused clients send theirs again."""

import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from uuid import uuid4

import pytest

from infra.transport.api.results import AT_CAPACITY
from tests.conftest import System

pytestmark = pytest.mark.extended

CLIENTS = 300


def test_writes_succeed_when_clients_outnumber_the_queue(system: System) -> None:
    system.settle()
    before = conversations(system)
    token = system.token()

    def report(_: int) -> int:
        body = {"id": str(uuid4()), "unit": "0114", "arena": "phone", "held_on": "2026-02-02"}
        post = partial(system.call, "POST", "campaign", "/conversations", body, token)
        while AT_CAPACITY in (response := post()).text:
            time.sleep(int(response.headers["Retry-After"]))
        return response.status_code

    with ThreadPoolExecutor(CLIENTS) as pool:
        assert set(pool.map(report, range(2 * CLIENTS))) == {201}
    system.settle()
    assert conversations(system) == before + 2 * CLIENTS


def conversations(system: System) -> int:
    answer = system.call("GET", "metrics", "/goals/conversations?unit=0114&year=2026").json()
    value: int = answer["value"]
    return value
