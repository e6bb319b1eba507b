"""Tests that repeated crashes are told apart from restarts, upgrades and replicas."""

from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest

from infra import config
from infra.database import Database
from infra.database.restarts import count_crashes, record_start, record_stop
from infra.localisation import clock


def test_only_repeated_crashes_alarm_until_the_service_stays_up(
    database: Database, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    def crashes_after(minutes: int) -> int:
        later = clock.now() + timedelta(minutes=minutes)
        monkeypatch.setattr(clock, "now", lambda: later)
        with database.read_only() as session:
            return count_crashes(session)

    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    settings = config.load()
    for port in range(5):
        record_start(database, replace(settings, listen=f"127.0.0.1:{port}"))
        record_start(database, settings)
        record_stop(database, settings)
    assert crashes_after(0) == 0

    for expected in (0, 0, 0, 3, 4):
        record_start(database, settings)
        assert crashes_after(20) == expected
    assert crashes_after(60) == 0
    record_start(database, settings)
    assert crashes_after(0) == 0
