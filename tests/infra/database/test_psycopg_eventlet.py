"""Tests that queries to an unresponsive database time out with a retryable error."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from tests.servers import PostgresServer, postgres

SCRIPT = Path(__file__).parent / "green_silence.py"


@pytest.mark.servers("postgresql")
def test_query_to_frozen_database_times_out() -> None:
    with postgres() as server:
        url = server.url("postgres").replace("postgresql://", "postgresql+psycopg2://")
        with subprocess.Popen(
            [sys.executable, str(SCRIPT), url],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        ) as asking:
            assert asking.stdin
            assert asking.stdout
            assert asking.stdout.readline() == "connected\n"
            server.freeze()
            try:
                asking.stdin.write("go on\n")
                asking.stdin.flush()
                result: dict[str, Any] = json.loads(asking.stdout.readline())
            finally:
                server.thaw()
    assert result == {"on an old connection": "away", "on a new connection": "away"}


@pytest.mark.slow
def test_host_lookup_is_green_and_has_time_limit(databases: PostgresServer) -> None:
    url = databases.url("postgres").replace("postgresql://", "postgresql+psycopg2://")
    script = SCRIPT.with_name("green_lookup.py")
    command = [sys.executable, str(script), url, "known", "silent", "unknown,known"]
    assert subprocess.check_output(command, text=True, timeout=90).splitlines() == [
        "answered",
        "the host silent.invalid is stopped or unknown",
        "answered",
    ]
