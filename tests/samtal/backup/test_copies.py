"""The guide's timer copies the backups, and the doctor notices when it does not."""

import os
import re
import subprocess
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest

from infra import config
from infra.localisation import clock
from samtal.backup.last_backup import COPY_RECORD, copy_finding
from tests.support.operating_guide import FOLDER
from tests.support.process import PROJECT


def fill(folder: Path, *names: str) -> Path:
    folder.mkdir(exist_ok=True)
    for name in names:
        (folder / name).touch()
    return folder


def copy(folder: Path, destination: Path, *wrapper: str) -> str:
    """Run the timer's command with these two folders, and return its error message, if any."""
    guide = (FOLDER / "back-up.md").read_text("utf-8")
    [script] = re.findall(r"(?m)^ExecStart=/srv/samtal/(\S+) /srv/samtal/backups \S+$", guide)
    command = [*wrapper, str(PROJECT / script), str(folder), str(destination)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert bool(result.returncode) == bool(result.stderr)
    return result.stderr


@pytest.mark.servers("rsync")
def test_only_backups_are_copied_and_their_copies_expire_with_them(tmp_path: Path) -> None:
    kept = {"samtal-2.backup", "samtal-3-interim.backup", "replaced-1.backup"}
    others = ("samtal.env", "samtal.env.backup", ".env", "logs-1.gz")
    here = fill(tmp_path / "here", "samtal-1.backup", *kept, *others)
    there = fill(tmp_path / "there", "unrelated")
    assert not copy(here, there)
    (here / "samtal-1.backup").unlink()
    assert not copy(here, there)
    assert {path.name for path in there.iterdir()} == {*kept, "unrelated"}
    assert (here / COPY_RECORD.name).exists()


@pytest.mark.servers("rsync")
def test_new_disk_deletes_no_copy_and_failure_is_not_recorded(tmp_path: Path) -> None:
    here = fill(tmp_path / "here")
    there = fill(tmp_path / "there", "samtal-1.backup")
    assert "has no backup" in copy(here, there)
    fill(here, "samtal-2.backup", "samtal-3-interim.backup")
    assert "a first copy deletes nothing" in copy(here, there)
    assert "incomplete" in copy(here, tmp_path / "not/mounted")
    assert {path.name for path in there.iterdir()} == {"samtal-1.backup", "samtal-2.backup"}
    assert not (here / COPY_RECORD.name).exists()


@pytest.mark.servers("rsync")
def test_copies_expire_in_a_full_destination(tmp_path: Path) -> None:
    here = fill(tmp_path / "here", "samtal-1.backup")
    there = tmp_path / "there"
    assert not copy(here, there)
    (here / "samtal-1.backup").rename(here / "samtal-2.backup").write_bytes(bytes(10**6))
    assert "incomplete" in copy(here, there, "prlimit", "--fsize=1000")
    assert not (there / "samtal-1.backup").exists()


@pytest.mark.parametrize(
    ("minutes", "hours", "remark"),
    [(None, 35, None), (None, 37, "to do"), (60, 2, None), (60, 4, "to do")],
)
def test_doctor_warns_of_a_missing_or_old_copy(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    minutes: int | None,
    hours: int,
    remark: str | None,
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    settings = replace(config.load(), backup_minutes=minutes)
    record = tmp_path / "record"
    assert copy_finding(settings, record).remark == "note"
    record.touch()
    os.utime(record, (0, (clock.now() - timedelta(hours=hours)).timestamp()))
    assert copy_finding(settings, record).remark == remark


@pytest.mark.parametrize(("hours", "remark"), [(35, "note"), (37, "to do")])
def test_first_copy_is_due_36_hours_after_the_first_backup(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, hours: int, remark: str
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    fill(tmp_path, "samtal-1.backup")
    taken_at = clock.now() - timedelta(hours=hours)
    os.utime(tmp_path / "samtal-1.backup", (0, taken_at.timestamp()))
    assert copy_finding(config.load(), tmp_path / "record").remark == remark
