"""The doctor's finding about the last backup."""

from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import pytest

from infra import config
from infra.events.feed_table import FeedRow
from infra.localisation import clock
from samtal.backup import last_backup
from tests.support.databases import new_database


def test_doctor_asks_for_a_backup_after_36_hours(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    settings = config.load()
    long_ago = clock.now() - timedelta(hours=37)
    database = new_database(settings.database("membership"), "membership")
    finding = last_backup.finding(settings)
    assert finding.ok is True
    assert finding.name == "backup"
    assert finding.text == "none yet"
    with database.transaction() as session:
        session.add(FeedRow(position=1, event_id=uuid4(), name="any", time=long_ago, body="{}"))
    database.close()
    missing = "none yet. For one every night, run: samtal watch FOLDER"
    finding = last_backup.finding(settings)
    assert finding.ok is False
    assert finding.name == "backup"
    assert finding.text == missing
    last_backup.record(settings, long_ago)
    finding = last_backup.finding(settings)
    assert finding.ok is False
    assert finding.time == long_ago
    last_backup.record(settings, clock.now() - timedelta(hours=35))
    assert last_backup.finding(settings).ok
