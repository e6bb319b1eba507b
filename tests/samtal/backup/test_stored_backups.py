"""The current code restores and migrates the backup of every release, and keeps its data.

If this fails after a change to a table, add a migration. Never replace a stored backup.
"""

import json
import time
from contextlib import closing
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
import time_machine

from infra.config import SERVICES
from infra.database import Database
from samtal.installation.run import service_class
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.infra.database.schemas import differences
from tests.samtal.backup.installation import Installation
from tests.samtal.backup.stored_backups import FOLDER, read_responses
from tests.support.process import PROJECT

RELEASES = sorted(record.stem for record in PROJECT.glob("docs/releases/*.txt"))
pytestmark = pytest.mark.parametrize("version", RELEASES)


def normalise(value: Any, recorded: Any) -> Any:
    """Leave out the fields that later versions have added, and sort the rows.

    The order of rows with the same date depends on the database and its indexes.
    """
    if isinstance(value, dict) and isinstance(recorded, dict):
        return {name: normalise(value[name], recorded[name]) for name in recorded if name in value}
    if isinstance(value, list) and isinstance(recorded, list) and recorded:
        return sorted((normalise(row, recorded[0]) for row in value), key=repr)
    return value


def restore_and_compare(samtal: Installation, version: str) -> None:
    backup = FOLDER / f"{version}.backup"
    assert backup.exists(), f"{version} has no stored backup. Run: make release-backup"
    recorded = json.loads(backup.with_suffix(".json").read_text(encoding="utf-8"))
    # Goals and retention depend on the date, so all clocks continue from the time of the backup.
    then = datetime.fromisoformat(recorded["at"]).timestamp()
    samtal.env[OFFSET_VARIABLE] = str(offset_seconds() + round(then - time.time()))
    with time_machine.travel(then):
        assert "The restore is complete" in samtal.samtal("restore", backup)
        with samtal.running() as system:
            system.settle()
            responses = read_responses(system, recorded["member_id"])
    expected = recorded["responses"]
    assert normalise(responses, expected) == normalise(expected, expected)


def test_stored_backup_keeps_its_data_and_gets_current_schema(version: str, tmp_path: Path) -> None:
    samtal = Installation(tmp_path / "var", {})
    restore_and_compare(samtal, version)
    for service in SERVICES:
        service_class(service)  # Importing a service declares its tables.
        with closing(Database(f"sqlite:///{samtal.home}/{service}.db", service)) as database:
            assert differences(database) == [], f"{service} needs a new migration."


def test_stored_backup_keeps_its_data_in_postgresql(
    version: str,
    real_installation: Installation,
) -> None:
    restore_and_compare(real_installation, version)
