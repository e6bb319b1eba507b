"""Which Python, installer and mirror scripts/setup chooses, and what it says if it fails."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.process import PROJECT

pytestmark = pytest.mark.extended

# Shell functions stand in for the programs. The script stops when it would create the environment.
PYTHON = """
{name}() {{
    case $* in
        *version_info*) echo {version} ;;
        --version) echo Python {version} ;;
        "-m venv"*) return 1 ;;
    esac
}}
"""
NAMES = ("python3", "python3.11", "python3.12", "python3.13", "python3.14")

# This Python has no pip until apt has downloaded it. The installers print their arguments and fail.
WITHOUT_PIP = r"""
python3() {
    case $* in
        *version_info*) echo 3.11 ;;
        "-m venv"*) mkdir .venv ;;
        *_bundled*) find .venv -name 'pip-*.whl' ;;
    esac
}
.venv/bin/python() {
    case $1 in
        -c) "$REAL_PYTHON" -S "$@" ;;
        *.whl) echo "$* ${PIP_ERROR:-}" >&2; return 1 ;;
    esac
}
command() { [[ $2 == "$AVAILABLE" ]]; }
uv() { echo "uv $* from ${UV_DEFAULT_INDEX:-default}, offline=${UV_OFFLINE:-0}"; return 1; }
apt-get() { cp "$2" "$HOME/used-apt.conf"; return "${APT_STATUS:-0}"; }
dpkg-deb() { mkdir -p usr/share/python-wheels; touch usr/share/python-wheels/pip-1.whl; }
"""


def run_setup(folder: Path, installed: dict[str, str], extra: str = "", /, **variables: str) -> str:
    (folder / "scripts").mkdir()
    shutil.copy(PROJECT / "scripts/setup", folder / "scripts")
    fakes = [f"{name}() {{ return 127; }}\n" for name in NAMES]
    fakes += [PYTHON.format(name=name, version=version) for name, version in installed.items()]
    (folder / "fakes").write_text("".join(fakes) + extra)
    env = {"PATH": os.environ["PATH"], "BASH_ENV": str(folder / "fakes"), **variables}
    result = subprocess.run(
        ["bash", folder / "scripts/setup"], env=env, capture_output=True, text=True, check=False
    )
    return result.stdout + result.stderr


@pytest.mark.parametrize(
    ("installed", "chosen"),
    [
        ({"python3": "3.14", "python3.11": "3.11"}, "3.14"),
        ({"python3": "3.15", "python3.11": "3.11", "python3.13": "3.13"}, "3.13"),
    ],
)
def test_newest_supported_python_is_chosen(
    tmp_path: Path, installed: dict[str, str], chosen: str
) -> None:
    assert f"with Python {chosen} ..." in run_setup(tmp_path, installed)


def test_unsupported_python_gets_a_command_that_installs_another(tmp_path: Path) -> None:
    first, _, command = run_setup(tmp_path, {"python3": "3.10"}).splitlines()
    assert "needs Python 3.11 to 3.14, and this machine has Python 3.10" in first
    assert " install " in command


def test_unsupported_choice_is_refused_rather_than_ignored(tmp_path: Path) -> None:
    output = run_setup(tmp_path, {"python3": "3.10", "python3.14": "3.14"}, PYTHON="python3")
    assert "PYTHON=python3 is Python 3.10" in output


def run_without_pip(folder: Path, available: str, **variables: str) -> str:
    variables |= {"AVAILABLE": available, "HOME": str(folder), "REAL_PYTHON": sys.executable}
    return run_setup(folder, {}, WITHOUT_PIP, **variables)


def test_uv_on_the_path_replaces_pip_and_checks_hashes(tmp_path: Path) -> None:
    assert "--require-hashes scripts/uv.lock" in run_without_pip(tmp_path, "uv")


def test_apt_downloads_pip_into_the_clone(tmp_path: Path) -> None:
    output = run_without_pip(tmp_path, "apt-get")
    assert ".venv/pip-1.whl install" in output
    assert "--require-hashes -r scripts/uv.lock" in output
    settings = (tmp_path / "used-apt.conf").read_text()
    assert f'Dir::State::Lists "{tmp_path}/.venv/' in settings
    assert f'Dir::Cache "{tmp_path}/.venv/' in settings


@pytest.mark.parametrize(
    ("available", "variables", "remedy"),
    [
        ("nothing", {}, "has no pip. Install pip"),
        ("apt-get", {"APT_STATUS": "100"}, "Check the network connection and apt's sources"),
        ("apt-get", {"PIP_ERROR": "NewConnectionError"}, "pip.conf or PIP_INDEX_URL"),
        ("apt-get", {"PIP_ERROR": "CERTIFICATE_VERIFY_FAILED"}, "install ca-certificates"),
        ("apt-get", {"PIP_ERROR": "DO NOT MATCH THE HASHES"}, "does not match its hash"),
    ],
)
def test_failed_installation_ends_with_a_remedy(
    tmp_path: Path, available: str, variables: dict[str, str], remedy: str
) -> None:
    assert remedy in run_without_pip(tmp_path, available, **variables).splitlines()[-1]
    assert not (tmp_path / ".venv/.installed").exists()


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({}, "from https://file.example,"),
        ({"PIP_INDEX_URL": "https://variable.example"}, "from https://variable.example,"),
        ({"UV_DEFAULT_INDEX": "https://uv.example"}, "from https://uv.example,"),
        ({"PIP_CONFIG_FILE": os.devnull}, "from default, offline=0"),
        ({"PIP_NO_INDEX": "true"}, "offline=1"),
    ],
)
def test_mirror_of_pip_is_passed_to_uv(
    tmp_path: Path, variables: dict[str, str], expected: str
) -> None:
    settings = tmp_path / ".config/pip/pip.conf"
    settings.parent.mkdir(parents=True)
    settings.write_text("[install]\nindex-url = https://file.example\n")
    assert expected in run_without_pip(tmp_path, "uv", **variables)
