"""A restore that the server would refuse must stop before it deletes the present data."""

import os
from pathlib import Path
from unittest.mock import Mock

import click
import pytest

from samtal.backup import postgres
from tests.servers import PostgresServer


def test_client_that_is_too_new_for_the_server_is_refused(
    databases: PostgresServer, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    program = tmp_path / "pg_restore"
    program.write_text("#!/bin/sh\necho 'pg_restore (PostgreSQL) 99.1'\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    settings = Mock(database=lambda name: databases.url(name).replace(":", "+psycopg2:", 1))

    monkeypatch.setattr(postgres, "TRANSACTION_TIMEOUT_SINCE", 10)
    postgres.check_can_restore(settings)

    monkeypatch.setattr(postgres, "TRANSACTION_TIMEOUT_SINCE", 99)
    with pytest.raises(click.ClickException, match="pg_restore 99 cannot restore"):
        postgres.check_can_restore(settings)
