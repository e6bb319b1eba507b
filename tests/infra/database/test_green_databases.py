"""Tests that SQLite and PostgreSQL queries do not block a service's event loop."""

import json
from pathlib import Path
from typing import Any

import pytest

from tests.servers import PostgresServer
from tests.support import fork_server

pytestmark = pytest.mark.slow

SCRIPT = Path(__file__).parent / "green_databases.py"


def seen(kind: str, url: str) -> dict[str, Any]:
    process = fork_server.samtal([str(SCRIPT), kind, url], SCRIPT.parent, {})
    result: dict[str, Any] = json.loads(process.stdout)
    return result


def test_slow_postgresql_query_does_not_block_other_threads(databases: PostgresServer) -> None:
    url = databases.url("postgres").replace("postgresql://", "postgresql+psycopg2://")
    assert seen("postgresql", url)["ticks"] > 10


def test_concurrent_sqlite_writers_do_not_block_other_threads(tmp_path: Path) -> None:
    result = seen("sqlite", f"sqlite:///{tmp_path}/turns.db")
    assert result["ticks"] > 10
    assert result["seconds"] < 4.0  # SQLite's own lock would block for its 5 s busy timeout.
