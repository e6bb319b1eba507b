"""scripts/compose keeps the logs that Docker deletes, and `samtal logs follow` searches them.

The operator's scripts run on a small Compose file, whose one service logs when it starts and stops.
"""

import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.process import PROJECT, eventually

COMPOSE = """\
x-container: &container
  image: python:3.14-slim-trixie
  network_mode: none
  init: true
services:
  service:
    <<: *container
    command: [sh, -c, "trap 'echo stopped $WORD; exit' TERM; echo started $WORD; sleep 999 & wait"]
  migrate:
    <<: *container
    profiles: [commands]
    volumes: ["./backups:/backups$BACKUP_OPTIONS", "./samtal:/usr/local/bin/samtal:ro"]
"""
HINDERED_DOCKER = """\
#!/bin/sh
case "$*" in *--follow*) {before_following} ;; esac
exec {docker} "$@"
"""


def run(clone: Path, command: str, **variables: str) -> subprocess.CompletedProcess[str]:
    # With the shell's own project name, `down --volumes` would reach that project's containers.
    own = {"COMPOSE_PROJECT_NAME": clone.name, "WORD": "", "BACKUP_OPTIONS": ""}
    return subprocess.run(
        command.split(),
        cwd=clone,
        env=os.environ | own | variables,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )


def search_logs(clone: Path) -> str:
    """Return all that scripts/samtal gives the command to search."""
    return run(clone, "scripts/samtal logs follow ID").stdout


@pytest.fixture
def clone(tmp_path: Path) -> Iterator[Path]:
    """A clone whose service has logged "started first"."""
    clone = tmp_path / f"logs-{uuid4().hex}"
    (clone / "scripts").mkdir(parents=True)
    (clone / "backups").mkdir()
    for name in ("compose", "samtal", "save-logs", "installation.sh"):
        shutil.copy(PROJECT / "scripts" / name, clone / "scripts")
    (clone / "docker-compose.yml").write_text(COMPOSE)
    (clone / "samtal").write_text("#!/bin/sh\ncat\n")
    (clone / "samtal").chmod(0o755)
    try:
        run(clone, "scripts/compose up --detach", WORD="first").check_returncode()
        eventually(lambda: "started first" in search_logs(clone), "the service has started")
        yield clone
    finally:
        run(clone, "docker compose down")


def replace_container(clone: Path, before_following: str) -> subprocess.CompletedProcess[str]:
    """Replace the container, with a Docker that runs this shell command before it follows a log."""
    script = HINDERED_DOCKER.format(
        docker=shutil.which("docker"), before_following=before_following
    )
    docker = clone / "bin/docker"
    docker.parent.mkdir()
    docker.write_text(script)
    docker.chmod(0o755)
    path = f"{docker.parent}{os.pathsep}{os.environ['PATH']}"
    return run(clone, "scripts/compose up --detach", WORD="second", PATH=path)


@pytest.mark.parametrize(
    ("hindrance", "cause"),
    [
        ("exec sleep 600", "did not begin to follow the logs"),
        ("exit 1", "could not follow the logs"),
    ],
)
def test_container_stays_if_its_log_cannot_be_followed(
    clone: Path, hindrance: str, cause: str
) -> None:
    result = replace_container(clone, before_following=hindrance)
    assert result.returncode != 0
    assert cause in result.stderr
    assert "started first" in run(clone, "docker compose logs").stdout


def test_replaced_container_keeps_its_log_to_the_last_line(clone: Path) -> None:
    # On a busy machine, Docker can replace a container sooner than it begins to follow its log.
    replace_container(clone, before_following="sleep 5").check_returncode()
    assert "first" not in run(clone, "docker compose logs").stdout
    logs = search_logs(clone)
    assert "started first" in logs
    assert "stopped first" in logs


def test_deleted_container_keeps_its_log_beside_a_damaged_file(clone: Path) -> None:
    (clone / "backups/logs-20200101T000000Z.gz").write_bytes(b"\x1f\x8b\x08")
    run(clone, "scripts/compose down --volumes").check_returncode()
    assert run(clone, "docker compose ps --all --quiet").stdout == ""
    assert "stopped first" in search_logs(clone)


@pytest.mark.parametrize("command", ["up --detach", "down"])
def test_container_stays_if_its_log_cannot_be_saved(clone: Path, command: str) -> None:
    result = run(clone, f"scripts/compose {command}", WORD="second", BACKUP_OPTIONS=":ro")
    assert result.returncode == 1
    assert "The logs could not be saved" in result.stderr
    assert "started first" in run(clone, "docker compose logs").stdout


def test_running_container_keeps_its_log(clone: Path) -> None:
    assert "The logs are saved" in run(clone, "scripts/save-logs").stdout
    run(clone, "docker compose down").check_returncode()
    assert "started first" in search_logs(clone)


def test_failure_of_compose_is_the_scripts_failure(clone: Path) -> None:
    assert run(clone, "scripts/compose up --detach unknown").returncode == 1
