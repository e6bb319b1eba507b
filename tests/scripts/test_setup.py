"""Which Python scripts/setup chooses, and what it says if there is none."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.support.process import PROJECT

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


def run_setup(folder: Path, installed: dict[str, str], **variables: str) -> str:
    (folder / "scripts").mkdir()
    shutil.copy(PROJECT / "scripts/setup", folder / "scripts")
    fakes = [f"{name}() {{ return 127; }}\n" for name in NAMES]
    fakes += [PYTHON.format(name=name, version=version) for name, version in installed.items()]
    (folder / "fakes").write_text("".join(fakes))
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
