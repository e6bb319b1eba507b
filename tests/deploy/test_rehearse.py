"""The advice that scripts/rehearse passes on must never act on the real installation.

A shell function stands in for Docker. tests/containers/test_story.py runs a whole rehearsal.
"""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.support.process import PROJECT

DOCKER = """
docker() {
    case $* in
        "volume inspect "*) [[ -e copy-exists ]] ;;
        *" migrate samtal "*) echo "$ADVICE" >&2; return 1 ;;
        "compose down --volumes") echo "Deleted $COMPOSE_PROJECT_NAME" ;;
    esac
}
"""


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    (tmp_path / "scripts").mkdir()
    for name in ("rehearse", "samtal", "installation.sh"):
        shutil.copy(PROJECT / "scripts" / name, tmp_path / "scripts")
    (tmp_path / "secrets").mkdir()
    (tmp_path / "secrets/samtal.env").touch()
    (tmp_path / "old.backup").touch()
    (tmp_path / "docker.sh").write_text(DOCKER)
    return tmp_path


def rehearse(clone: Path, *arguments: str, advice: str = "") -> subprocess.CompletedProcess[str]:
    """Run the script, while every samtal command fails with `advice`."""
    return subprocess.run(
        [clone / "scripts/rehearse", *arguments],
        cwd=clone,
        env=os.environ | {"BASH_ENV": str(clone / "docker.sh"), "ADVICE": advice},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )


def test_failed_restore_does_not_suggest_deleting_the_real_data(clone: Path) -> None:
    advice = "Delete the present data with: scripts/compose down --volumes && docker compose ps"
    result = rehearse(clone, "start", "old.backup", advice=advice)
    assert result.returncode == 1
    assert "docker compose" not in result.stdout
    assert "scripts/compose" not in result.stdout
    assert "scripts/rehearse compose down --volumes" in result.stdout
    assert "The rehearsal failed" in result.stdout


def test_doctor_suggests_commands_for_the_copy(clone: Path) -> None:
    (clone / "copy-exists").touch()
    result = rehearse(clone, "samtal", "doctor", advice="Run: samtal subscriber remove map")
    assert result.returncode == 1
    assert result.stdout == "Run: scripts/rehearse samtal subscriber remove map\n"


def test_suggested_compose_command_acts_on_the_copy(clone: Path) -> None:
    assert rehearse(clone, "compose", "down", "--volumes").stdout == "Deleted samtal-rehearsal\n"
