"""Tests that opening the webhook database creates its tables."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Barrier
from types import SimpleNamespace
from typing import Any

import pytest

from samtal.webhook import store
from tests.servers import PostgresServer

TOGETHER = 8


@pytest.mark.parametrize("kind", ["sqlite", "postgresql"])
def test_opening_new_database_concurrently_succeeds(
    kind: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    url = f"sqlite:///{tmp_path}/webhooks.db"
    if kind == "postgresql":
        server: PostgresServer = request.getfixturevalue("databases")
        server.create_databases(["webhooks_opened"])
        url = server.url("webhooks_opened").replace("postgresql://", "postgresql+psycopg2://")
    settings: Any = SimpleNamespace(home=tmp_path, database=lambda _: url)
    together = Barrier(TOGETHER)

    def first(_: int) -> None:
        together.wait()
        store.open_database(settings).close()

    with ThreadPoolExecutor(TOGETHER) as pool:
        assert list(pool.map(first, range(TOGETHER))) == [None] * TOGETHER
