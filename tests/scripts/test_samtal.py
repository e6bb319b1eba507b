"""What scripts/samtal lets its container see."""

import os
import shutil
import subprocess
from pathlib import Path

from tests.support.process import PROJECT


def test_settings_are_covered_in_every_shared_folder(tmp_path: Path) -> None:
    clone = tmp_path / "clone"
    (clone / "scripts").mkdir(parents=True)
    script = shutil.copy(PROJECT / "scripts/samtal", clone / "scripts")
    shutil.copy(PROJECT / "scripts/installation.sh", clone / "scripts")
    (tmp_path / "docker").write_text('#!/bin/sh\necho "$@"\n')
    (tmp_path / "docker").chmod(0o755)
    env = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}

    def covers(folder: Path, path: str) -> list[str]:
        output = subprocess.check_output([script, "backup", path], cwd=folder, env=env, text=True)
        return [argument for argument in output.split() if argument.startswith("/dev/null:")]

    assert covers(clone, ".") == []
    (clone / ".env").touch()
    assert covers(clone / "scripts", ".") == []
    [cover] = covers(clone, "..")
    assert cover.endswith(f"{clone}/.env:ro")
    assert covers(clone / "scripts", "/") == [f"/dev/null:/host{clone}/.env:ro"]
