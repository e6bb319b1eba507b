"""A pytest plugin that gives each test a kind, by what it needs, and selects the tests to run.

A test's kind follows from its folder, its fixtures and its markers, and the most demanding of them
wins. Without options, only the quick tests run, besides those that the command line names.
docs/contributing/tests.md describes the kinds and their make targets.
"""

import re
from collections.abc import Generator
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from tests.support.programs import installation_advice, is_installed

KINDS = ("quick", "slow", "servers", "browser", "containers")
"""From the least to the most demanding."""

FOLDERS = {
    **dict.fromkeys(("attacks", "bench", "deploy", "samtal", "scripts"), "slow"),
    "chaos": "servers",
    "web": "browser",
    "containers": "containers",
}
"""The least kind of the tests in a folder."""

TRANSPORT = "tests/infra/transport"
EVENTLET_IMPORT = re.compile(r"^(from|import) eventlet", re.MULTILINE)
"""Tests of the transports, and files with such an import, depend on eventlet.

They are at least slow, so that CI runs them on the image's Python, where eventlet differs.
"""

FILE_MARKS = re.compile(r"^pytestmark = .*(?:\n .*)*", re.MULTILINE)

PROGRAMS = {
    "broker": {"rabbitmq"},
    "databases": {"postgresql"},
    "postgresql": {"postgresql"},
    "platform": {"postgresql", "rabbitmq"},
    "real": {"postgresql", "rabbitmq"},
    "playwright": {"chromium"},
    "firefox": {"firefox"},
    "webkit": {"webkit"},
}
"""The programs that a fixture needs. A test names any others: `@pytest.mark.servers("nginx")`."""

STARTS_SAMTAL = {"campaign", "client", "embedded", "mail", "membership"}
"""The fixtures that start services. They make a test slow, unless it is marked `quick`."""

MISSING = pytest.StashKey[dict[str, list[str]]]()
"""The ids of the selected tests that cannot run, each with the programs that it lacks."""


def folder_of(item: pytest.Item) -> str:
    return item.path.relative_to(item.config.rootpath).parts[1]


@cache
def least_kind_in(path: Path, root: Path) -> str:
    """Return the least kind of the tests in a folder or a file, without importing it."""
    for folder, kind in FOLDERS.items():
        if path.is_relative_to(root / "tests" / folder):
            return kind
    imports_eventlet = path.match("test_*.py") and EVENTLET_IMPORT.search(path.read_text("utf-8"))
    return "slow" if imports_eventlet or path.is_relative_to(root / TRANSPORT) else "quick"


def fixtures_of(item: pytest.Item) -> set[str]:
    """Return the names of a test's fixtures, and of the parameters that choose a fixture."""
    parameters = set(re.split(r"[][-]", item.name)) & {"embedded", "postgresql", "real"}
    return parameters.union(getattr(item, "fixturenames", ()))


def programs_of(item: pytest.Item) -> set[str]:
    """Return the programs that a test needs besides Python."""
    marked = {name for mark in item.iter_markers() if mark.name in KINDS for name in mark.args}
    if folder_of(item) == "containers":
        return {"docker", *marked}
    return marked.union(*(PROGRAMS.get(name, ()) for name in fixtures_of(item)))


def kind_of(item: pytest.Item) -> str:
    kinds = {mark.name for mark in item.iter_markers() if mark.name in KINDS}
    if fixtures_of(item) & STARTS_SAMTAL and "quick" not in kinds:
        kinds.add("slow")
    if programs_of(item):
        kinds.add("servers")
    return max({*kinds, least_kind_in(item.path, item.config.rootpath)}, key=KINDS.index)


def chosen_kinds(config: pytest.Config) -> list[str]:
    """Return the kinds to run. By default, `-k`, `-m` and `--lf` choose among all tests."""
    is_chosen = any(config.getoption(name, None) for name in ("keyword", "markexpr", "lf"))
    kinds = config.getoption("kind") or ["all" if is_chosen else "quick"]
    return list(KINDS) if "all" in kinds else kinds


def is_make_test(config: pytest.Config) -> bool:
    """Return whether the chosen kinds are those of `make test`, without or with `TESTS`."""
    return chosen_kinds(config) in (["quick"], ["quick", "slow"])


def named_paths(config: pytest.Config) -> set[Path]:
    return {
        (config.invocation_params.dir / argument.split("::")[0]).resolve()
        for argument in config.args
    }


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--kind",
        action="append",
        choices=[*KINDS, "all"],
        help="Run the tests of this kind instead of the quick ones. Can be repeated.",
    )


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Don't even import a folder or a file whose tests are all left out, since that takes time."""
    if named_paths(config) - {config.rootpath / "tests"}:
        return None
    marks = {least_kind_in(collection_path, config.rootpath)}
    if collection_path.match("test_*.py"):
        declared = "".join(FILE_MARKS.findall(collection_path.read_text("utf-8")))
        marks.update(re.findall(r"\bmark\.(\w+)", declared))
    most_demanding = max(map(KINDS.index, chosen_kinds(config)))
    unwanted = set(KINDS[most_demanding + 1 :])
    if config.getoption("markexpr") == "not extended":
        unwanted.add("extended")
    return bool(marks & unwanted) or None


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(
    config: pytest.Config, items: list[pytest.Item]
) -> Generator[None]:
    """Select by kind, let pytest apply `-k` and `-m`, and set aside the tests that cannot run."""
    kinds = {item: kind_of(item) for item in items}
    chosen = chosen_kinds(config)
    for item, kind in kinds.items():
        item.add_marker(kind)
    selected = {item for item in items if kinds[item] in chosen}
    for path in named_paths(config):
        named = {item for item in items if item.path.is_relative_to(path)}
        if path.is_file() or (chosen == ["quick"] and named.isdisjoint(selected)):
            selected |= named
    _keep(config, items, selected)

    yield

    missing = config.stash.setdefault(MISSING, {})
    for item in [] if config.option.collectonly else items:
        if programs := [name for name in programs_of(item) if not is_installed(name)]:
            missing[item.nodeid] = programs
    _keep(config, items, {item for item in items if item.nodeid not in missing})
    if hasattr(config, "workeroutput"):
        config.workeroutput["missing"] = missing


def _keep(config: pytest.Config, items: list[pytest.Item], kept: set[pytest.Item]) -> None:
    config.hook.pytest_deselected(items=[item for item in items if item not in kept])
    items[:] = [item for item in items if item in kept]


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: Any) -> None:
    """With pytest-xdist, the workers collect the tests, but the main process reports."""
    missing = getattr(node, "workeroutput", {}).get("missing", {})
    node.config.stash.setdefault(MISSING, {}).update(missing)


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_sessionfinish(session: pytest.Session) -> Generator[None]:
    """Say below pytest's summary what did not run. A missing program fails the run."""
    yield
    config = session.config
    if hasattr(config, "workeroutput"):
        return
    if missing := config.stash.get(MISSING, {}):
        session.exitstatus = pytest.ExitCode.TESTS_FAILED
        programs = sorted(set().union(*missing.values()))
        config.get_terminal_writer().line(
            f"FAILED: {len(missing)} of the selected tests could not run without "
            f"{', '.join(programs)}. {installation_advice(programs)}",
            red=True,
        )
    elif is_make_test(config) and any(map(Path.is_dir, named_paths(config))):
        config.get_terminal_writer().line(
            "`make test-all` runs all kinds of tests, and `make help` lists a target for each kind."
        )
