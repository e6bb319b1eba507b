"""When the watcher takes a backup, which ones it keeps, and what a full disk gives."""

import os
import shutil
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace

import click
import pytest
import time_machine

from infra import config
from infra.config import SERVICES, Config
from infra.database import clock_leaps
from infra.localisation import clock
from samtal.backup import last_backup
from samtal.backup.nightly import LOGS_FILE_NAME, back_up_if_due
from samtal.backup.take import FILE_NAME, REPLACED_FILE_NAME
from tests.support.databases import new_database


@pytest.fixture
def settings(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> Config:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path_factory.mktemp("home")))
    settings = config.load(decrypts=True)
    for service in SERVICES:
        new_database(settings.database(service), service).close()
    return settings


def old_backup(folder: Path, days: int, name: str = FILE_NAME) -> Path:
    path = folder / (clock.now() - timedelta(days=days)).strftime(name)
    path.write_bytes(b"old")
    return path


def test_backup_is_taken_at_first_and_then_nightly(
    settings: Config, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def count_at(day: int, hour: int) -> int:
        now = datetime(2026, 3, day, hour, tzinfo=clock.TIME_ZONE).astimezone(UTC)
        monkeypatch.setattr(clock, "now", lambda: now)
        back_up_if_due(settings, tmp_path)
        return len(list(tmp_path.iterdir()))

    moments = [(10, 14), (10, 23), (11, 2), (11, 3), (11, 20), (14, 12)]
    assert [count_at(*moment) for moment in moments] == [1, 1, 1, 2, 2, 3]
    assert last_backup.finding(settings).time == clock.now()
    assert {path.stat().st_mode & 0o777 for path in tmp_path.iterdir()} == {0o644}


@pytest.mark.slow
@pytest.mark.usefixtures("settings")
def test_interim_backup_is_kept_until_a_newer_backup_succeeds(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def list_at(day: int, hour: int) -> list[str]:
        monkeypatch.setattr(clock, "now", lambda: datetime(2026, 3, day, hour, tzinfo=UTC))
        back_up_if_due(config.load(decrypts=True), tmp_path)
        return sorted(path.stem.removeprefix("samtal-202603") for path in tmp_path.iterdir())

    monkeypatch.setenv("SAMTAL_BACKUP_MINUTES", "120")
    assert list_at(10, 4) == list_at(10, 5) == ["10T040000Z"]
    assert list_at(10, 6) == list_at(10, 7) == ["10T040000Z", "10T060000Z-interim"]
    with monkeypatch.context() as full_disk:
        full_disk.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=0))
        with pytest.raises(click.ClickException):
            list_at(10, 8)
    assert len(list(tmp_path.iterdir())) == 2
    assert list_at(10, 9) == ["10T040000Z", "10T090000Z-interim"]
    assert list_at(11, 4) == ["10T040000Z", "11T040000Z"]


def test_only_own_backups_past_retention_are_deleted(settings: Config, tmp_path: Path) -> None:
    expired = old_backup(tmp_path, 31)
    others = {old_backup(tmp_path, days) for days in (0, 1, 2, 29)}
    others.add(old_backup(tmp_path, 400).rename(tmp_path / "samtal-before-upgrade.backup"))
    back_up_if_due(settings, tmp_path)
    assert not expired.exists()
    assert set(tmp_path.iterdir()) == others


def test_last_backups_survive_a_long_stop(settings: Config, tmp_path: Path) -> None:
    last = old_backup(tmp_path, 90)
    back_up_if_due(settings, tmp_path)
    back_up_if_due(settings, tmp_path)
    assert last.exists()


def test_backup_from_the_future_does_not_count(settings: Config, tmp_path: Path) -> None:
    old_backup(tmp_path, -5)
    back_up_if_due(settings, tmp_path)
    assert len(list(tmp_path.iterdir())) == 2


def test_nearly_full_disk_is_refused_before_writing(
    settings: Config, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    last = old_backup(tmp_path, 2)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=40 * 10**6))
    with pytest.raises(click.ClickException, match="40 MB free, and a backup needs 100 MB: free"):
        back_up_if_due(settings, tmp_path)
    assert list(tmp_path.iterdir()) == [last]


def test_missing_folder_is_named_with_remedy(settings: Config, tmp_path: Path) -> None:
    with pytest.raises(
        click.ClickException, match=r"gone cannot be used \(No such file.*create it"
    ):
        back_up_if_due(settings, tmp_path / "gone")


def test_oldest_saved_logs_are_deleted_when_all_exceed_a_gigabyte(
    settings: Config, tmp_path: Path
) -> None:
    files = [old_backup(tmp_path, days, LOGS_FILE_NAME) for days in (3, 2, 1)]
    for file in files:
        os.truncate(file, 400_000_000)  # A sparse file, which takes no room.
    back_up_if_due(settings, tmp_path)
    assert [file.exists() for file in files] == [False, True, True]


@pytest.mark.parametrize("name", [REPLACED_FILE_NAME, LOGS_FILE_NAME])
def test_evidence_expires_and_is_no_nightly_backup(
    settings: Config, tmp_path: Path, name: str
) -> None:
    files = [old_backup(tmp_path, days, name) for days in (31, 29, 0)]
    back_up_if_due(settings, tmp_path)
    assert [file.exists() for file in files] == [False, True, True]
    assert len(list(tmp_path.glob("samtal-*.backup"))) == 1


@pytest.mark.parametrize("taken", [[-5], [0, 5, 55, 70, 75, 80]])
def test_backups_taken_by_hand_are_kept_and_count_as_the_nights(
    settings: Config, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, taken: list[int]
) -> None:
    night = datetime(2026, 3, 10, 3, tzinfo=clock.TIME_ZONE).astimezone(UTC)
    monkeypatch.setattr(clock, "now", lambda: night + timedelta(hours=2))
    names = {(night + timedelta(minutes=minutes)).strftime(FILE_NAME) for minutes in taken}
    for name in names:
        (tmp_path / name).touch()
    back_up_if_due(settings, tmp_path)
    assert {path.name for path in tmp_path.iterdir()} == names


def test_clock_that_is_years_ahead_prunes_nothing(settings: Config, tmp_path: Path) -> None:
    files = {old_backup(tmp_path, days) for days in range(1, 6)}
    files |= {old_backup(tmp_path, 1, name) for name in (LOGS_FILE_NAME, REPLACED_FILE_NAME)}
    with time_machine.travel(clock.now() + timedelta(days=1000)):
        back_up_if_due(settings, tmp_path)
        back_up_if_due(settings, tmp_path)
    assert files < set(tmp_path.iterdir())


def test_misdated_backup_expires_a_month_after_it_is_found(
    settings: Config, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(clock_leaps, "MAX_LEAP", timedelta(days=365))  # The month really passes.
    misdated = old_backup(tmp_path, -1000)
    written_at = (clock.now() + timedelta(days=1000)).timestamp()
    os.utime(misdated, (written_at, written_at))
    for days, is_kept in [(0, True), (29, True), (31, False)]:
        with time_machine.travel(clock.now() + timedelta(days=days)):
            back_up_if_due(settings, tmp_path)
        assert misdated.exists() == is_kept
