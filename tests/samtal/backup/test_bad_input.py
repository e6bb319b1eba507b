"""Each bad input gets one sentence, and changes nothing."""

import json
import os
import resource
import sqlite3
import subprocess
import sys
import zlib
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from cryptography.fernet import Fernet

from infra.config import DEMO_FILE, SERVICES
from infra.localisation import clock
from samtal.backup import archive, restore
from tests.samtal.backup.installation import CIPHER, Installation
from tests.support import fork_server
from tests.support.databases import copy_empty_file


@pytest.fixture
def source(tmp_path: Path) -> Installation:
    """A migrated installation with one event."""
    samtal = Installation(tmp_path / "source", {})
    samtal.home.mkdir()
    for service in SERVICES:
        copy_empty_file(service, samtal.home / f"{service}.db")
    with closing(sqlite3.connect(samtal.home / "campaign.db")) as database, database:
        database.execute("INSERT INTO outbox VALUES (1, 'id', 'name', '2026-01-01', '{}')")
    return samtal


@pytest.fixture
def backup(source: Installation, tmp_path: Path) -> Path:
    source.samtal("backup", tmp_path)
    [path] = tmp_path.glob("samtal-*.backup")
    return path


def refusal(samtal: Installation, *arguments: object, **env: str) -> str:
    """Return the one line that the command fails with. The databases must stay as they are."""
    before = {file: file.read_bytes() for file in samtal.home.glob("*.db")}
    [line] = samtal.samtal(*arguments, ok=False, **env).splitlines()
    assert {file: file.read_bytes() for file in samtal.home.glob("*.db")} == before
    return line


def restore_refusal(backup: Path, **env: str) -> str:
    return refusal(Installation(backup.with_name("target"), {}), "restore", backup, **env)


def rewrite(backup: Path, files: dict[str, bytes], /, **fields: Any) -> None:
    with archive.decrypted(backup, CIPHER, backup.parent) as file:
        contents = {name: file.read(name) for name in file.namelist()} | files
    contents["manifest.json"] = json.dumps(json.loads(contents["manifest.json"]) | fields).encode()
    with archive.create(backup, CIPHER, "SAMTAL_DATA_KEY") as file:
        for name, content in contents.items():
            file.writestr(name, content)


def test_backup_is_private_and_never_overwritten(source: Installation, backup: Path) -> None:
    assert backup.stat().st_mode & 0o777 == 0o600
    assert "exists already" in refusal(source, "backup", backup)


def test_backup_shows_nothing_without_the_key(backup: Path) -> None:
    header, _, content = backup.read_bytes().split(b"\n", 2)
    assert set(json.loads(header)) == {"taken_on", "key_location", "encrypted_key"}
    assert b"campaign" not in content
    assert len(zlib.compress(content)) > len(content)


def test_damaged_backup_replaces_nothing(source: Installation, backup: Path) -> None:
    whole = backup.read_bytes()
    in_key = whole.index(b"\n") - 20
    middle = len(whole) // 2
    changed = [whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :] for at in (in_key, middle)]
    for content in (b"", b"[]", whole[:-1], whole + b"\0", *changed):
        backup.write_bytes(content)
        line = refusal(source, "restore", "--replace", backup)
        assert "is incomplete, damaged or not a backup" in line


def test_backup_with_a_newer_migration_is_refused(backup: Path) -> None:
    with archive.decrypted(backup, CIPHER, backup.parent) as file:
        known = archive.read_manifest(backup, file).known_revisions
    newer = known | {"campaign": known["campaign"] | {"service": "v9_0"}}
    rewrite(backup, {}, commit="abc1234", revisions=newer, known_revisions=newer)
    named = "(commit abc1234) with the migration v9_0 of campaign, which is newer than this one"
    assert named in restore_refusal(backup)


def test_newer_version_with_the_same_migrations_is_accepted(backup: Path) -> None:
    rewrite(backup, {}, version="99.0.0", new_field=True)
    with archive.decrypted(backup, CIPHER, backup.parent) as file:
        assert archive.read_manifest(backup, file).version == "99.0.0"


def test_backup_after_a_rollback_is_taken_and_restored(
    source: Installation, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with closing(sqlite3.connect(source.home / "campaign.db")) as database, database:
        database.execute("ALTER TABLE outbox ADD COLUMN later TEXT DEFAULT 'kept'")
        database.execute("UPDATE schema_version_service SET version_num = 'v9_0'")
    source.samtal("backup", path := tmp_path / "rolled-back.backup")
    target = Installation(tmp_path / "target", {})
    later = clock.now() + timedelta(days=3, hours=1)
    monkeypatch.setattr(clock, "now", lambda: later)
    # Starting the services takes seconds, and test_restore.py covers it.
    monkeypatch.setattr(restore, "catch_up", lambda _: None)
    assert target.samtal("restore", path).startswith("This backup is 3 days old")
    with closing(sqlite3.connect(target.home / "campaign.db")) as database:
        assert database.execute("SELECT later FROM outbox").fetchall() == [("kept",)]


def test_backup_of_an_empty_database_is_refused(source: Installation, tmp_path: Path) -> None:
    with closing(sqlite3.connect(source.home / "mail.db")) as database, database:
        database.execute("DELETE FROM schema_version_service")
    assert "the database of mail is empty" in source.samtal("backup", tmp_path, ok=False)


def test_wrong_data_key_replaces_nothing(source: Installation, backup: Path) -> None:
    line = refusal(
        source, "restore", "--replace", backup, SAMTAL_DATA_KEY=Fernet.generate_key().decode()
    )
    assert "The data key in SAMTAL_DATA_KEY does not decrypt this backup" in line


def test_restore_over_used_installation_is_refused(source: Installation, backup: Path) -> None:
    assert "campaign has data" in refusal(source, "restore", backup)
    with closing(sqlite3.connect(source.home / "training.db")) as database:
        database.execute("SELECT * FROM unit").fetchall()
        # Reading the file here, as `refusal` does, would release this process's lock.
        assert "training is in use" in source.samtal("restore", backup, ok=False)


def test_restore_that_fails_halfway_leaves_no_database(backup: Path) -> None:
    rewrite(backup, {"metrics.db": b"not a database" * 100})
    target = Installation(backup.with_name("target"), {})
    assert "not a database" in target.samtal("restore", backup, ok=False).splitlines()[-1]
    assert list(target.home.glob("*.db")) == []


@pytest.mark.slow
def test_full_disk_leaves_no_partial_backup(source: Installation, tmp_path: Path) -> None:
    folder = tmp_path / "backups"
    folder.mkdir()
    result = subprocess.run(
        [sys.executable, "-m", "samtal", "backup", folder],
        env=source.env,
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (100_000, 100_000)),
        capture_output=True,
        text=True,
        check=False,
    )
    [line] = result.stderr.splitlines()
    assert "with enough free space" in line
    assert result.returncode == 1
    assert list(folder.iterdir()) == []


def test_backup_cannot_name_files_outside_the_folder(source: Installation, backup: Path) -> None:
    victim = source.home / "campaign.db"
    before = victim.read_bytes()
    files = {name: f"{name}.db" for name in SERVICES}
    rewrite(backup, {}, files=files | {str(victim.with_suffix("")): "manifest.json"})
    assert "not a backup" in restore_refusal(backup)
    assert victim.read_bytes() == before


def test_restore_without_data_key_generates_none(backup: Path) -> None:
    assert "A restore needs the data key" in restore_refusal(backup, SAMTAL_DATA_KEY="")
    assert not (backup.with_name("target") / "secrets.json").exists()


@pytest.mark.slow
def test_services_refuse_to_start_after_killed_restore(backup: Path) -> None:
    target = Installation(backup.with_name("target"), {})
    killed_halfway = (
        "import os; from samtal.backup import restore; "
        "restore.mark_restored = lambda _: os._exit(9); restore.command()"
    )
    command = [sys.executable, "-c", killed_halfway, str(backup)]
    assert subprocess.run(command, env=target.env, check=False).returncode == 9
    assert (
        "a restore has not finished"
        in fork_server.samtal(["run"], target.home, target.env, ok=False).stderr
    )


def test_backup_removes_only_old_drafts(source: Installation, tmp_path: Path) -> None:
    old = tmp_path / ".unfinished-old"
    running = tmp_path / ".unfinished-running"
    old.mkdir()
    running.mkdir()
    os.utime(old, (0, 0))
    source.samtal("backup", tmp_path)
    assert list(tmp_path.glob(".unfinished-*")) == [running]


def test_restore_refuses_folder_of_interrupted_demo(backup: Path) -> None:
    backup.with_name("target").mkdir()
    (backup.with_name("target") / DEMO_FILE).write_text("{}")
    assert "belongs to the demo" in restore_refusal(backup)
