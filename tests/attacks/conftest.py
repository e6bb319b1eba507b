"""Fixtures for the attack tests, which reuse the contract tests' systems and requests."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from tests.attacks.over_rpc import RpcApi
from tests.conftest import System
from tests.contract.api import Api
from tests.contract.conftest import api, givens, stored, system, unchanged
from tests.contract.given import Given
from tests.support.rpc import PlainCaller

__all__ = ["api", "givens", "stored", "system", "unchanged"]


@pytest.fixture
def way() -> str:
    """How requests are sent, unless the test is marked with BOTH_WAYS."""
    return "http"


@pytest.fixture
def given(system: System, givens: dict[str, Given], way: str) -> Iterator[Given]:
    """The shared test data, with a client for the chosen way."""
    if system.mode not in givens:
        givens[system.mode] = Given(Api(system))
    if way == "http":
        yield givens[system.mode]
        return
    with closing(PlainCaller(system.running["metrics"].env["SAMTAL_AMQP_URI"])) as caller:
        shared = givens[system.mode]
        yield shared.with_api(RpcApi(shared.api, caller))
