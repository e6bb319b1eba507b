"""Gives a test an empty database of either kind."""

from pathlib import Path

import pytest

from tests.servers import PostgresServer


def database_url(kind: str, service: str, tmp_path: Path, request: pytest.FixtureRequest) -> str:
    if kind == "sqlite":
        return f"sqlite:///{tmp_path}/{service}.db"
    server: PostgresServer = request.getfixturevalue("databases")
    made = f"migrated_{service}_{abs(hash(request.node.nodeid)) % 10**9}"
    server.create_databases([made])
    return server.url(made).replace("postgresql://", "postgresql+psycopg2://")
