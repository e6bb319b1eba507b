"""Fixtures for the attack tests, which reuse the contract tests' systems and requests."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from tests.attacks.over_rpc import RpcApi
from tests.conftest import System
from tests.contract.api import Api
from tests.contract.conftest import api, seeded_by_mode, stored, system, unchanged
from tests.contract.seeded_data import SeededData
from tests.support.rpc import PlainCaller

__all__ = ["api", "seeded_by_mode", "stored", "system", "unchanged"]


@pytest.fixture
def transport() -> str:
    """How requests are sent, unless the test is marked with BOTH_TRANSPORTS."""
    return "http"


@pytest.fixture
def seeded(
    system: System, seeded_by_mode: dict[str, SeededData], transport: str
) -> Iterator[SeededData]:
    """The shared test data, with a client for the chosen transport."""
    if system.mode not in seeded_by_mode:
        seeded_by_mode[system.mode] = SeededData(Api(system))
    if transport == "http":
        yield seeded_by_mode[system.mode]
        return
    with closing(PlainCaller(system.running["metrics"].env["SAMTAL_AMQP_URI"])) as caller:
        shared = seeded_by_mode[system.mode]
        yield shared.with_api(RpcApi(shared.api, caller))
