"""What scripts/samtal lets its container see."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.support.process import PROJECT


@pytest.fixture
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A folder with the script, whose Docker prints its arguments and adds them to ../commands."""
    clone = tmp_path / "clone"
    (clone / "scripts").mkdir(parents=True)
    shutil.copy(PROJECT / "scripts/samtal", clone / "scripts")
    shutil.copy(PROJECT / "scripts/installation.sh", clone / "scripts")
    # `compose logs` prints nothing, because no container reads its pipe, which may thus be closed.
    docker = '#!/bin/sh\necho "$@" >>../commands\n[ "$2" = logs ] || echo "$@"\n'
    (tmp_path / "docker").write_text(docker)
    (tmp_path / "docker").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return clone


def test_logs_are_fetched_unless_they_are_piped_or_named(clone: Path) -> None:
    commands = clone.with_name("commands")

    def fetches_logs(command: str) -> bool:
        commands.write_text("")
        subprocess.run(["bash", "-c", command], cwd=clone, check=True)
        return "compose logs" in commands.read_text()

    assert fetches_logs("scripts/samtal logs follow --text ID </dev/null")
    assert not fetches_logs("true | scripts/samtal logs follow ID")
    assert not fetches_logs("scripts/samtal logs follow ID saved.log </dev/null")


def test_settings_are_covered_in_every_shared_folder(clone: Path) -> None:
    script = clone / "scripts/samtal"

    def covers(folder: Path, path: str) -> list[str]:
        output = subprocess.check_output([script, "backup", path], cwd=folder, text=True)
        return [argument for argument in output.split() if argument.startswith("/dev/null:")]

    assert covers(clone, ".") == []
    (clone / ".env").touch()
    assert covers(clone / "scripts", ".") == []
    [cover] = covers(clone, "..")
    assert cover.endswith(f"{clone}/.env:ro")
    assert covers(clone / "scripts", "/") == [f"/dev/null:/host{clone}/.env:ro"]
