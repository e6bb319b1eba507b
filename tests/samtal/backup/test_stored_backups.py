"""A made-up next version restores the backup of every release, and of the present code.

If this fails after a change to a table, add a migration. Never replace a stored backup.
"""

import json
import subprocess
import sys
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
from tests.conftest import System
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.infra.database.schemas import differences
from tests.samtal.backup.installation import Installation
from tests.samtal.backup.stored_backups import FOLDER, read_responses, store_backup
from tests.support.next_release import write_next_release
from tests.support.process import PROJECT, launch

RELEASES = sorted(record.stem for record in PROJECT.glob("docs/releases/*.txt"))


@pytest.fixture(scope="module", params=[*RELEASES, "unreleased"])
def backup(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    if request.param in RELEASES:
        path = FOLDER / f"{request.param}.backup"
        assert path.exists(), f"{request.param} has no stored backup. Run: make release-backup"
        return path
    folder = tmp_path_factory.mktemp("unreleased")
    store_backup(folder / "samtal.backup", folder / "var")
    return folder / "samtal.backup"


@pytest.fixture(scope="module")
def next_release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    write_next_release(folder := tmp_path_factory.mktemp("next"))
    return folder


def normalise(value: Any, recorded: Any) -> Any:
    """Leave out the fields that later versions have added, and sort the rows.

    The order of rows with the same date depends on the database and its indexes.
    """
    if isinstance(value, dict) and isinstance(recorded, dict):
        return {name: normalise(value[name], recorded[name]) for name in recorded if name in value}
    if isinstance(value, list) and isinstance(recorded, list) and recorded:
        return sorted((normalise(row, recorded[0]) for row in value), key=repr)
    return value


def restore_and_compare(samtal: Installation, backup: Path, code: Path) -> None:
    recorded = json.loads(backup.with_suffix(".json").read_text(encoding="utf-8"))
    # Goals and retention depend on the date, so all clocks continue from the time of the backup.
    then = datetime.fromisoformat(recorded["at"]).timestamp()
    samtal.env[OFFSET_VARIABLE] = str(offset_seconds() + round(then - time.time()))
    with time_machine.travel(then):
        restore = [sys.executable, "-m", "samtal", "restore", backup]
        subprocess.run(restore, cwd=code, env=samtal.env, check=True)
        running = launch(SERVICES, samtal.home, samtal.env, ports=samtal.ports, code=code)
        with closing(running):
            running.wait_ready()
            system = System(dict.fromkeys(SERVICES, running), "own")
            system.settle()
            responses = read_responses(system, recorded["member_id"])
    expected = recorded["responses"]
    assert normalise(responses, expected) == normalise(expected, expected)


def test_backup_keeps_its_data_and_is_migrated(
    backup: Path, next_release: Path, tmp_path: Path
) -> None:
    samtal = Installation(tmp_path / "var", {})
    restore_and_compare(samtal, backup, next_release)
    for service in SERVICES:
        service_class(service)  # Importing a service declares its tables.
        with closing(Database(f"sqlite:///{samtal.home}/{service}.db", service)) as database:
            found = {
                (difference[0], getattr(difference[-1], "name", None))
                for difference in differences(database)
            }
        # Only the column of the made-up migrations is missing from the models.
        assert found == {("remove_column", "added")}, f"{service} needs a new migration."


def test_backup_keeps_its_data_in_postgresql(
    backup: Path, next_release: Path, real_installation: Installation
) -> None:
    restore_and_compare(real_installation, backup, next_release)
