"""Which tests a pytest command selects, tried on a small project."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.machine_lock import HELD_VARIABLE
from tests.support.process import PROJECT

FILES = {
    "pytest.ini": "[pytest]\ntestpaths = tests\naddopts = -p tests.support.kinds -p xdist.plugin",
    "tests/web/test_page.py": "def test_page(): pass",
    "tests/mail/test_rules.py": """
import pytest
@pytest.fixture
def embedded(): pass
def test_rule(): pass
def test_route(embedded): pass
""",
    "tests/infra/test_server.py": """
import pytest
@pytest.mark.servers("bash")
def test_installed(): pass
@pytest.mark.servers("no-such-server")
def test_missing(): pass
@pytest.mark.servers("no-such-server")
def test_missing_too(): pass
""",
}


def run_pytest(folder: Path, arguments: str) -> subprocess.CompletedProcess[str]:
    for name, text in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    env = {"PATH": os.environ["PATH"], "PYTHONPATH": str(PROJECT), HELD_VARIABLE: "1"}
    env["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    command = [sys.executable, "-m", "pytest", "-rp", *arguments.split()]
    return subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)


def passed(output: str) -> set[str]:
    return set(re.findall(r"PASSED \S+::test_(\w+)", output))


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("", {"rule"}),
        ("tests/mail", {"rule"}),
        ("tests/web", {"page"}),
        ("tests/mail/test_rules.py", {"rule", "route"}),
        ("--kind browser tests/mail/test_rules.py::test_route", {"route"}),
        ("tests tests/web/test_page.py", {"rule", "page"}),
        ("--kind slow", {"route"}),
        ("-m browser", {"page"}),
        ("-k test_route", {"route"}),
    ],
)
def test_command_selects_its_kind_and_the_tests_that_it_names(
    tmp_path: Path, arguments: str, expected: set[str]
) -> None:
    result = run_pytest(tmp_path, arguments)
    assert (result.returncode, passed(result.stdout)) == (0, expected), result.stdout


@pytest.mark.parametrize("workers", [0, 2])
def test_missing_server_fails_the_run_with_one_message(tmp_path: Path, workers: int) -> None:
    result = run_pytest(tmp_path, f"-n {workers} tests/infra/test_server.py")
    assert (result.returncode, passed(result.stdout)) == (1, {"installed"})
    assert result.stdout.count("scripts/servers-install") == 1
    assert "2 of the selected tests could not run without no-such-server" in result.stdout
