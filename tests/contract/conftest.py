"""Fixtures for testing the running services against their OpenAPI documents."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any

import pytest

from infra.config import SERVICES
from tests.conftest import BOTH_MODES, System
from tests.contract.api import Api
from tests.contract.seeded_data import SeededData
from tests.contract.stored import Stored
from tests.support.process import eventually

IN_BOTH_MODES = pytest.mark.parametrize("system", BOTH_MODES, indirect=True)
"""Marks a test whose result can differ on PostgreSQL. That mode is extended."""

Unchanged = Callable[[], AbstractContextManager[None]]


@pytest.fixture(params=["embedded"])
def system(request: pytest.FixtureRequest) -> System:
    """Samtal in embedded mode, unless the test names its modes."""
    chosen: System = request.getfixturevalue(request.param)
    return chosen


@pytest.fixture(scope="session")
def seeded_by_mode() -> Iterator[dict[str, SeededData]]:
    """Shared test data, keyed by system mode. The `seeded` fixture fills it."""
    by_mode: dict[str, SeededData] = {}
    yield by_mode
    for seeded in by_mode.values():
        seeded.api.close()


@pytest.fixture
def seeded(system: System, seeded_by_mode: dict[str, SeededData]) -> SeededData:
    """The test data that all contract tests share, created once per system mode."""
    if system.mode not in seeded_by_mode:
        seeded_by_mode[system.mode] = SeededData(Api(system))
    return seeded_by_mode[system.mode]


@pytest.fixture
def api(seeded: SeededData) -> Api:
    """The API client for the running system."""
    return seeded.api


@pytest.fixture
def stored(system: System, request: pytest.FixtureRequest) -> Stored:
    """Direct read access to the services' databases."""
    embedded = system.mode == "embedded"
    return Stored(system, None if embedded else request.getfixturevalue("databases"))


@pytest.fixture
def unchanged(api: Api, stored: Stored) -> Unchanged:
    """A context manager that fails if its block stores rows or publishes events."""

    def held() -> dict[str, Any]:
        # Skip the metrics service, because other services' background jobs also change its tables.
        return {name: stored.of(name) for name in SERVICES if name != "metrics"}

    @contextmanager
    def watch() -> Iterator[None]:
        wait_until_idle(api, stored)
        heads = {name: api.head(name) for name in SERVICES}
        before = held()
        yield
        wait_until_idle(api, stored)
        news = [event for name in SERVICES for event in api.feed(name, heads[name])]
        assert news == []
        changed = {name: _changed(before[name], rows) for name, rows in held().items()}
        assert not any(changed.values()), changed

    return watch


def _changed(before: dict[str, Any], after: dict[str, Any]) -> dict[str, Any]:
    """Return the rows that differ between two snapshots, by table."""
    return {name: rows ^ before[name] for name, rows in after.items() if rows != before[name]}


def wait_until_idle(api: Api, stored: Stored) -> None:
    """Wait until all outboxes are empty and all events are handled."""

    def published() -> bool:
        return not any(map(stored.waits, SERVICES))

    def invited() -> bool:
        api.system.run_jobs("access.send_invitations")
        holders = api.listed(api.operation("access GET /holders"))
        return all(holder["state"] != "waiting" for holder in holders)

    def settled() -> bool:
        eventually(published, "every outbox is empty")
        eventually(invited, "mail has every invitation")
        api.system.settle_mail()
        return published() and invited()

    eventually(settled, "nothing goes on any more")
