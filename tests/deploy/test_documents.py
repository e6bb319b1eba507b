"""`scripts/check-documents` finds what is wrong, and every documented command exists."""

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
import yaml

from samtal.main import cli
from tests.process import PROJECT

SCRIPT = PROJECT / "scripts" / "check-documents"
CONFIGURE = "docs/operating/configure.md"
LONG = "word " * 36

# A file, a text in it, what replaces it, and the problem that this makes.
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
    ("infra/config.py", '"SAMTAL_REPLICA"', '"SAMTAL_NAME"', "the variable SAMTAL_NAME is missing"),
    ("docs/architecture.md", "infra/events/relay.py", "infra/really.py", "no infra/really.py"),
    ("docs/architecture.md", "test_kill.py::test_", "test_kill.py::test_no_", "::test_no_"),
    ("docs/subscribing.md", "import pika", "import picka", "the listing is not"),
    ("docs/index.md", "# Samtal\n", f"# Samtal\n\nOne.\n{LONG}\n", "index.md:4: 36 words"),
    ("tests/mutants.toml", "events/inbox.py", "gone.py", "toml: there is no infra/gone.py"),
    ("tests/mutants.toml", "events/test_marks.py", "near.py", "there is no tests/infra/near.py"),
    ("tests/mutants.toml", "e2e/test_outages.py", "far.py", "there is no tests/far.py"),
    ("tests/e2e/test_load.py", "CLIENTS", "AT_ONCE", ": AT_ONCE: not at_once"),
    ("bench/embedded.py", "import SERVICES", "import SERVICES\nA, TURN = 1, 2", ": TURN: not turn"),
    ("infra/clock.py", "def now()", "def tell_time()", ": tell_time: not tell, but publish"),
    ("infra/context.py", "class Context", "class ToldContext", ": ToldContext: not told, but"),
    (
        "infra/formats/json.py",
        "import orjson",
        "import orjson\n\nMOST = 1",
        ": MOST: not most, but `MAX_…`",
    ),
]


def check(root: Path) -> str:
    """The output of the script, whose exit status must fit."""
    command = [sys.executable, str(SCRIPT), str(root)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == (1 if done.stdout else 0), done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def problems(tmp_path_factory: pytest.TempPathFactory) -> str:
    """The output for a copy of the project that contains all `MISTAKES`."""
    root = tmp_path_factory.mktemp("project")
    for path in PROJECT.iterdir():
        if path.name not in ("bench", "docs", "infra", "tests", "README.md"):
            (root / path.name).symlink_to(path)
    ignored = shutil.ignore_patterns("__pycache__", ".env*", "node_modules")
    for name in ("bench", "docs", "infra", "tests"):
        shutil.copytree(PROJECT / name, root / name, ignore=ignored)
    shutil.copy(PROJECT / "README.md", root)
    for file, old, new, _ in MISTAKES:
        text = (root / file).read_text(encoding="utf-8")
        assert old in text, file
        (root / file).write_text(text.replace(old, new), encoding="utf-8")
    items = f"- {LONG[:99]}\n" * 2
    no_prose = f"| {LONG} |\n\n```\n{LONG}\n```\n\n[{LONG}](index.md)\n\n{items}"
    (root / "docs" / "no_prose.md").write_text(no_prose, encoding="utf-8")
    return check(root)


def test_the_documents_are_true() -> None:
    # `make check` also demands it of the code and of the services' own documents.
    code = ("infra/", "samtal/", "services/")
    assert [line for line in check(PROJECT).splitlines() if not line.startswith(code)] == []


@pytest.mark.parametrize("problem", [problem for *_, problem in MISTAKES])
def test_a_mistake_is_found(problems: str, problem: str) -> None:
    assert problem in problems


def test_tables_listings_and_links_are_no_long_sentences(problems: str) -> None:
    assert "no_prose.md" not in problems


def test_an_upgrade_replaces_everything_that_runs_our_code() -> None:
    listing = (PROJECT / "docs/operating/upgrade.md").read_text("utf-8").split("```")[1]
    compose = yaml.safe_load((PROJECT / "docker-compose.yml").read_text("utf-8"))
    services = compose["services"].items()
    ours = {name for name, each in services if each["image"].startswith("samtal:")}
    # What loads the organisation does nothing where there is one.
    assert {name for name in ours if name not in listing} == {"organisation"}


@pytest.mark.long
def test_the_site_is_built_without_a_warning(tmp_path: Path) -> None:
    # As `make docs`, whose --quiet would keep warnings to itself.
    command = [sys.executable, "-m", "mkdocs", "build", "--site-dir", str(tmp_path)]
    env = os.environ | {"NO_MKDOCS_2_WARNING": "1"}
    done = subprocess.run(
        command, cwd=PROJECT, env=env, capture_output=True, text=True, check=False
    )
    said = [line for line in done.stderr.splitlines() if line.startswith(("WARNING", "ERROR"))]
    assert said == []
    assert (tmp_path / "operating" / "index.html").exists(), done.stderr


# In a listing or a line; what it is piped into, or said of it, is no part of it.
COMMAND = re.compile(
    r"(?:^|[`(] ?|\| |(?:migrate|exec \w+) )samtal ([a-z-]+ ?[^#|>`\n\\]*)", re.MULTILINE
)
PLACEHOLDERS = {"ID": str(UUID(int=0)), "S": "metrics", "T": "campaign.conversation_logged.v1"}


def commands() -> list[str]:
    """Every command line of ours in the documents."""
    documents = [PROJECT / "README.md", *sorted((PROJECT / "docs").rglob("*.md"))]
    told = "\n".join(path.read_text("utf-8") for path in documents if "decisions" not in path.parts)
    return sorted({found.strip() for found in COMMAND.findall(told)})


def parse(line: str) -> None:
    """Take a command line apart as the command would; UsageError for a name that it has not."""
    plain = re.sub(r"[\[\]…]", "", line)
    words = [PLACEHOLDERS.get(word, word) for word in shlex.split(plain)]
    command, context = cli, click.Context(cli)
    while isinstance(command, click.Group) and words:
        name, found, words = command.resolve_command(context, words)
        assert found is not None
        command = found
        if isinstance(command, click.Group):
            context = click.Context(command, context, info_name=name)
    if not isinstance(command, click.Group):
        # What a document leaves out, or stands for a value, is no name.
        with suppress(click.BadParameter):
            command.make_context(command.name, words)


@pytest.mark.parametrize("line", commands())
def test_every_command_in_the_documents_is_one_that_there_is(line: str) -> None:
    parse(line)


def test_a_command_that_there_is_not_is_found() -> None:
    for line in ("restore campaign", "dead-letters list --kind T", "goals atlas"):
        with pytest.raises(click.UsageError):
            parse(line)
