"""Which tests pytest, make and the hosted workflow select, tried on a small project."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.support.process import PROJECT

pytestmark = pytest.mark.extended

FILES = {
    "pytest.ini": "[pytest]\ntestpaths = tests\naddopts = -p tests.support.kinds -p xdist.plugin",
    "tests/web/test_page.py": "def test_page(): pass",
    "tests/web/test_webkit.py": "def test_iphone(): pass",
    "tests/mail/test_rules.py": """
import pytest
@pytest.fixture
def embedded(): pass
def test_rule(): pass
def test_route(embedded): pass
""",
    "tests/mail/test_races.py": """
import pytest
pytestmark = pytest.mark.servers("bash")
def test_race(): pass
def test_long_race(): pass
""",
    "tests/containers/test_compose.py": "def test_compose(): pass",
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
    env = {"PATH": os.environ["PATH"], "PYTHONPATH": str(PROJECT)}
    env["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    command = [sys.executable, "-m", "pytest", "-rp", *shlex.split(arguments)]
    return subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)


def make(*arguments: str) -> str:
    """Return make's output, unaffected by the variables of a make that is running this test."""
    env = {"PATH": os.environ["PATH"]}
    return subprocess.check_output(["make", *arguments], cwd=PROJECT, env=env, text=True)


def selected_by_make(folder: Path, *arguments: str) -> list[str]:
    """Return the names of the small project's tests that a make command would run."""
    commands = re.findall(r"scripts/run-tests (.*)", make("--dry-run", *arguments))
    output = "".join(
        run_pytest(folder, f"{command} --collect-only -q").stdout for command in commands
    )
    return sorted(re.findall(r"::test_(\w+)", output))


def passed(output: str) -> set[str]:
    return set(re.findall(r"PASSED \S+::test_(\w+)", output))


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("", {"rule"}),
        ("tests/mail", {"rule"}),
        ("tests/web", {"page", "iphone"}),
        ("tests/mail/test_rules.py", {"rule", "route"}),
        ("--kind browser tests/mail/test_rules.py::test_route", {"route"}),
        ("tests tests/web/test_page.py", {"rule", "page"}),
        ("--kind slow", {"route"}),
        ("-m browser", {"page", "iphone"}),
        ("-k test_route", {"route"}),
    ],
)
def test_command_selects_its_kind_and_the_tests_that_it_names(
    tmp_path: Path, arguments: str, expected: set[str]
) -> None:
    result = run_pytest(tmp_path, arguments)
    assert result.returncode == 0, result.stdout
    assert passed(result.stdout) == expected, result.stdout


@pytest.mark.parametrize("workers", [0, 2])
def test_missing_server_fails_the_run_with_one_message(tmp_path: Path, workers: int) -> None:
    result = run_pytest(tmp_path, f"-n {workers} tests/infra/test_server.py")
    assert result.returncode == 1
    assert passed(result.stdout) == {"installed"}
    assert result.stdout.count("scripts/servers-install") == 1
    assert "2 of the selected tests could not run without no-such-server" in result.stdout


@pytest.mark.parametrize(
    ("tests", "expected"), [("", ["rule"]), ("tests/mail", ["route", "rule"]), ("tests/web", [])]
)
def test_make_test_adds_the_slow_tests_only_for_a_named_folder(
    tmp_path: Path, tests: str, expected: list[str]
) -> None:
    assert selected_by_make(tmp_path, "test", f"TESTS={tests}") == expected


def test_hosted_workflow_runs_every_test_in_exactly_one_job(tmp_path: Path) -> None:
    workflow = yaml.safe_load((PROJECT / ".github/workflows/ci.yml").read_text())
    selected = [
        name
        for part in workflow["jobs"]["ci"]["strategy"]["matrix"]["part"]
        for name in selected_by_make(
            tmp_path, part["target"], f"PYTEST_ARGS={part.get('options', '')}"
        )
    ]
    webkit_command = workflow["jobs"]["webkit"]["steps"][-1]["run"]
    selected += selected_by_make(tmp_path, *webkit_command.removeprefix("make ").split())
    assert sorted(selected) == sorted(re.findall(r"def test_(\w+)", "\n".join(FILES.values())))


def test_make_help_begins_with_the_everyday_targets() -> None:
    first_group = make("help").split("\n\n")[0]
    assert re.findall(r"^  (\S+)", first_group, re.MULTILINE) == ["run", "test", "check", "format"]


def test_make_help_names_the_command_that_decides_a_merge() -> None:
    assert "  .ci/run " in make("help")
