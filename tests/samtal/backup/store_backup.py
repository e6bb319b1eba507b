"""`make release-backup`: stores a backup of this version for `test_stored_backups.py`.

pytest runs this file, for the sake of its fixed clock, but only if the file is named explicitly.
"""

from pathlib import Path

from samtal.installation.build import VERSION
from tests.samtal.backup.stored_backups import FOLDER, store_backup
from tests.support.process import PROJECT


def test_store_backup(tmp_path: Path) -> None:
    assert (PROJECT / f"docs/releases/{VERSION}.txt").exists(), "First run scripts/release."
    backup = FOLDER / f"{VERSION}.backup"
    assert not backup.exists(), f"{VERSION} has a backup. Raise the version in pyproject.toml."
    FOLDER.mkdir(exist_ok=True)
    store_backup(backup, tmp_path / "var")
