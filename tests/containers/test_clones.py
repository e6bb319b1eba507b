"""An installation and other clones on one machine. Every clone's folder is called `samtal`.

No server is started. test_story.py installs over running services, and rehearses a restore.
"""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.containers.stack import NAME, Failed, Stack

pytestmark = [pytest.mark.timeout(900), pytest.mark.extended]

DATA_FILE = "/var/lib/postgresql/register"
IN_POSTGRES = ("run", "--rm", "--no-deps", "--no-TTY", "--entrypoint", "sh", "postgres", "-c")


def begin_install(clone: Stack) -> None:
    """Run the installer up to its first question, by which time it has named the project."""
    with pytest.raises(Failed, match="An answer is missing"):
        clone.run("scripts/install")


def write_data(clone: Stack) -> None:
    clone.compose(*IN_POSTGRES, f"umask 077 && echo members >{DATA_FILE}")


def has_data(clone: Stack) -> bool:
    return "members" in clone.compose(*IN_POSTGRES, f"cat {DATA_FILE} || true")


def list_volumes(clone: Stack) -> list[str]:
    return clone.run("docker", "volume", "ls", "--quiet", "--filter", f"name=^{NAME}").split()


@pytest.fixture(scope="module")
def real(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """An installation with data, whose containers are created but not started."""
    with Stack.cloned(tmp_path_factory.mktemp("real")) as clone:
        begin_install(clone)
        write_data(clone)
        clone.compose("create", "migrate")
        yield clone


@pytest.fixture
def other(tmp_path: Path) -> Iterator[Stack]:
    with Stack.cloned(tmp_path) as clone:
        yield clone


def test_second_clone_cannot_delete_the_data(real: Stack, other: Stack) -> None:
    other.compose("down", "--volumes")
    assert has_data(real)


def test_second_clone_builds_another_image(real: Stack, other: Stack) -> None:
    assert other.config()["services"]["mail"]["image"] != real.config()["services"]["mail"]["image"]


def test_copied_settings_are_refused(real: Stack, tmp_path: Path) -> None:
    other = Stack(tmp_path)
    other.copy()
    shutil.copy(real.folder / ".env", other.folder)
    with pytest.raises(Failed, match=r"\.installed-"):
        other.compose("down", "--volumes")
    for script in ("install", "upgrade", "samtal", "rotate-secrets", "save-logs", "compose"):
        with pytest.raises(Failed, match="belongs to an installation in another clone"):
            other.run(f"scripts/{script}")
    assert has_data(real)


def test_command_refuses_a_copy_of_the_whole_folder(real: Stack, tmp_path: Path) -> None:
    copy = Stack(shutil.copytree(real.folder, tmp_path / "samtal"))
    with pytest.raises(Failed, match=f"is a copy of the installation in {real.folder}"):
        copy.samtal("--help")


def test_installer_refuses_another_clones_backup_folder(real: Stack, other: Stack) -> None:
    (other.folder / ".env").write_text(f"SAMTAL_BACKUP_FOLDER={real.folder}/backups/\n")
    with pytest.raises(Failed, match=f"{real.folder} keeps its backups in"):
        other.run("scripts/install")


def test_installer_does_not_start_afresh_after_losing_the_settings(real: Stack) -> None:
    name = real.config()["name"]
    hidden = (real.folder / ".env").rename(real.folder / "hidden")
    try:
        with pytest.raises(Failed, match=f"Set SAMTAL_PROJECT={name} "):
            real.run("scripts/install")
    finally:
        hidden.replace(real.folder / ".env")


def test_moved_clone_keeps_its_data(real: Stack, tmp_path_factory: pytest.TempPathFactory) -> None:
    real.folder = real.folder.rename(tmp_path_factory.mktemp("moved") / "renamed")
    begin_install(real)
    real.compose("create", "migrate")
    assert has_data(real)


def test_installer_refuses_to_take_another_clones_data(other: Stack, tmp_path: Path) -> None:
    other.compose("create", "gateway")
    third = Stack(shutil.copytree(other.folder, tmp_path / "third"))
    with pytest.raises(Failed, match=f"Samtal was started in {other.folder}"):
        third.run("scripts/install")


def test_failed_move_leaves_the_data_in_place_and_can_be_repeated(other: Stack) -> None:
    write_data(other)
    fakes = other.folder / "fakes"
    fakes.write_text('docker() { [[ $1 != run ]] && command docker "$@"; }\n')
    before = list_volumes(other)
    with pytest.raises(Failed, match="could not be copied"):
        other.run("env", f"BASH_ENV={fakes}", "scripts/install")
    added = set(list_volumes(other)) - set(before)
    assert all(volume.startswith(f"{NAME}_") for volume in added)

    begin_install(other)
    assert has_data(other)
    assert not any(volume.startswith(f"{NAME}_") for volume in list_volumes(other))
