"""`scripts/check-documents` detects mistakes, and every documented command exists."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from uuid import UUID

import click
import pytest

from infra.programme.retention import RETENTION
from samtal.main import cli
from tests.support.process import PROJECT

SCRIPT = PROJECT / "scripts" / "check-documents"
ARCHITECTURE = "docs/contributing/architecture.md"
CONFIGURE = "docs/operating/configure.md"

# Each entry is (file, original text, replacement, expected error message).
MISTAKES = [
    (
        "README.md",
        "(docs/tutorial.md)",
        "(docs/operate.md)",
        "README.md: dead link docs/operate.md",
    ),
    ("docs/operating/runbook.md", "(#dead-letters)", "(#dead)", "no such heading #dead"),
    (CONFIGURE, "`SAMTAL_HOME`", "", "the variable SAMTAL_HOME is missing"),
    (CONFIGURE, "`SAMTAL_DATA_KEY_FILE`", "", "the variable SAMTAL_DATA_KEY_FILE is missing"),
    (CONFIGURE, "`SAMTAL_METRICS_ADDRESS`", "", "the variable SAMTAL_METRICS_ADDRESS is missing"),
    (
        "infra/config/__init__.py",
        '"SAMTAL_REPLICA"',
        '"SAMTAL_NAME"',
        "the variable SAMTAL_NAME is missing",
    ),
    (ARCHITECTURE, "infra/events/relay.py", "infra/really.py", "no infra/really.py"),
    (ARCHITECTURE, "test_kill.py::test_", "test_kill.py::test_no_", "::test_no_"),
    ("docs/subscribing.md", "import sqlite3", "import sqlite", "the listing is not"),
]


def check(root: Path) -> str:
    """Run the script, check its exit status, and return its output."""
    command = [sys.executable, str(SCRIPT), str(root)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == (1 if result.stdout else 0), result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def problems(tmp_path_factory: pytest.TempPathFactory) -> str:
    """The script's output for a copy of the project that contains all `MISTAKES`."""
    root = tmp_path_factory.mktemp("project")
    for path in PROJECT.iterdir():
        if path.name not in ("docs", "infra", "README.md"):
            (root / path.name).symlink_to(path)
    ignored = shutil.ignore_patterns("__pycache__", "node_modules")
    for name in ("docs", "infra"):
        shutil.copytree(PROJECT / name, root / name, ignore=ignored)
    shutil.copy(PROJECT / "README.md", root)
    for file, old, new, _ in MISTAKES:
        text = (root / file).read_text(encoding="utf-8")
        assert old in text, file
        (root / file).write_text(text.replace(old, new), encoding="utf-8")
    return check(root)


def test_each_injected_mistake_is_reported(problems: str) -> None:
    assert [problem for *_, problem in MISTAKES if problem not in problems] == []


@pytest.mark.servers("node")
def test_documentation_site_builds_without_warnings(tmp_path: Path) -> None:
    # Build like `make docs`, but without --quiet, which would hide warnings.
    command = [sys.executable, "-m", "mkdocs", "build", "--site-dir", str(tmp_path)]
    env = os.environ | {"NO_MKDOCS_2_WARNING": "1"}
    result = subprocess.run(
        command, cwd=PROJECT, env=env, capture_output=True, text=True, check=False
    )
    warning_lines = [
        line for line in result.stderr.splitlines() if line.startswith(("WARNING", "ERROR"))
    ]
    assert warning_lines == []
    assert (tmp_path / "operating" / "index.html").exists(), result.stderr


# Matches a `samtal` command in a code block or inline, up to any pipe, redirect or comment.
COMMAND = re.compile(r"(?:^|[`(] ?|\| |scripts/)samtal ([a-z-]+ ?[^#|>`\n\\]*)", re.MULTILINE)
PLACEHOLDERS = {"ID": str(UUID(int=0)), "S": "metrics", "T": "campaign.conversation_logged.v1"}


def commands() -> list[str]:
    """Return every `samtal` command line in the documentation."""
    documents = [PROJECT / "README.md", *sorted((PROJECT / "docs").rglob("*.md"))]
    text = "\n".join(path.read_text("utf-8") for path in documents if "decisions" not in path.parts)
    return sorted({match.strip() for match in COMMAND.findall(text)})


def parse(line: str) -> None:
    """Parse a command line, raising UsageError for an unknown command or option."""
    plain = re.sub(r"[\[\]…]", "", line)
    # These two options print something and exit.
    kept = (word for word in shlex.split(plain) if word not in ("--help", "--version"))
    words = [PLACEHOLDERS.get(word, word) for word in kept]
    command = cli
    context = click.Context(cli)
    while isinstance(command, click.Group) and words:
        name, match, words = command.resolve_command(context, words)
        assert match is not None
        command = match
        if isinstance(command, click.Group):
            context = click.Context(command, context, info_name=name)
    if not isinstance(command, click.Group):
        # Ignore missing or invalid values, because the documents omit them or use placeholders.
        with suppress(click.BadParameter):
            command.make_context(command.name, words)


@pytest.mark.parametrize("line", commands())
def test_every_documented_command_exists(line: str) -> None:
    parse(line)


def test_unknown_command_or_option_is_detected() -> None:
    for line in ("repair campaign", "dead-letters list --kind T", "goals atlas"):
        with pytest.raises(click.UsageError):
            parse(line)


def test_record_of_processing_states_every_retention_period() -> None:
    text = (PROJECT / "docs" / "data-protection.md").read_text("utf-8")
    record = text.partition("\n## Record of processing")[2].partition("\n## ")[0]
    stated = {
        (name, int(count) * (365 if unit == "year" else 1))
        for count, unit, name in re.findall(r"(\d+) (day|year)s?(?: \(`(\w+)`\))?", record)
    }
    assert stated == {(name, period.days) for name, period in vars(RETENTION).items()}
