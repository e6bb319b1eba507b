"""Story 34: the operator reads her steps, upgrades, and sees the new version in every service."""

import json
import shutil
import subprocess
import sys
import sysconfig
import venv
from pathlib import Path

import pytest
from packaging.version import Version

from infra.config import SERVICES
from infra.core.version import FORMAT
from tests.containers.stack import GIT
from tests.servers import free_ports
from tests.support.process import PROJECT, environment

TOOLS = Path(sys.executable).parent
PACKAGES = ("infra", "programmes", "samtal", "services", "web")


def run(folder: Path, *command: str | Path) -> str:
    return subprocess.check_output(command, cwd=folder, text=True).strip()


def commit(clone: Path) -> None:
    run(clone, *GIT, "commit", "--quiet", "--all", "--allow-empty", "--message", "Change")


def build_wheel(clone: Path) -> Path:
    output = clone.parent / f"wheel-{len(list(clone.parent.iterdir()))}"
    run(clone, sys.executable, "-m", "hatchling", "build", "--target", "wheel", "-d", output)
    [wheel] = output.iterdir()
    return wheel


def version_of(wheel: Path) -> str:
    return wheel.name.split("-")[1]


@pytest.fixture
def source(tmp_path: Path) -> Path:
    """The files that decide the version, with one empty package."""
    source = tmp_path / "source"
    for folder in ("scripts", "samtal"):
        (source / folder).mkdir(parents=True)
    (source / "samtal/__init__.py").touch()
    for name in ("pyproject.toml", ".gitignore", "CHANGELOG.md", "scripts/version"):
        shutil.copy(PROJECT / name, source / name)
    return source


def start_history(source: Path) -> None:
    run(source, "git", "init", "--quiet")
    run(source, "git", "add", "--all")
    commit(source)


def test_wheel_and_script_agree_on_versions_that_rise(source: Path) -> None:
    versions = []

    def note_version() -> None:
        versions.append(run(source, "bash", "scripts/version"))
        assert version_of(build_wheel(source)) == versions[-1]

    note_version()
    start_history(source)
    run(source, "git", "tag", "pilot-2027")
    note_version()
    for tag in ("v1.0.0rc1", "v1.0.0"):
        commit(source)
        run(source, "git", "tag", tag)
        note_version()
        commit(source)
        note_version()
    assert [Version(version).public for version in versions] == [
        "1.0.0.dev0", "1.0.0.dev1", "1.0.0rc1", "1.0.0rc2.dev1", "1.0.0", "1.0.1.dev1",
    ]  # fmt: skip


@pytest.mark.story(34)
def test_operator_reads_her_steps_upgrades_and_sees_the_new_version(
    source: Path, tmp_path: Path
) -> None:
    ignored = shutil.ignore_patterns("__pycache__")
    for name in PACKAGES:
        shutil.copytree(PROJECT / name, source / name, True, ignored, dirs_exist_ok=True)
    start_history(source)
    old = build_wheel(source)
    changelog = source / "CHANGELOG.md"
    text = changelog.read_text("utf-8").replace("### Before\n", "### Before\n\n- Tell us.\n", 1)
    changelog.write_text(text, "utf-8")
    commit(source)
    new = build_wheel(source)

    venv.create(tmp_path / "venv", symlinks=True)
    [site_packages] = tmp_path.glob("venv/lib/*/site-packages")
    # The dependencies come from the tests' own environment, so that nothing is downloaded.
    (site_packages / "dependencies.pth").write_text(sysconfig.get_path("purelib"))
    install = (TOOLS / "uv", "pip", "install", "--offline", "--no-deps", "--no-cache")
    samtal = (tmp_path / "venv/bin/python", "-m", "samtal")
    run(tmp_path, *install, "--python", "venv/bin/python", old)
    assert run(tmp_path, *samtal, "upgrade-steps", new) == "Before:\n- Tell us."

    # Given only a name, the installer decides by the versions whether there is anything to do.
    wheels = ("--find-links", old.parent, "--find-links", new.parent, "--no-index")
    run(tmp_path, *install, "--python", "venv/bin/python", *wheels, "--upgrade", "samtal")
    expected = f"Samtal {version_of(new)}, format {FORMAT}"
    assert run(tmp_path, *samtal, "--version") == expected

    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    env = environment(tmp_path / "var", ports, {"PYTHONPATH": ""})
    options = {"cwd": tmp_path, "env": env, "stderr": subprocess.PIPE, "text": True}
    with subprocess.Popen([*samtal, "run"], **options) as services:
        first_line = json.loads(services.stderr.readline())
        services.kill()
    assert f"Samtal {first_line['version']}, format {first_line['format']}" == expected
    assert subprocess.run([*samtal, "doctor"], **options, check=False).stderr.startswith(expected)
