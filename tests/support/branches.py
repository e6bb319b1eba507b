"""Hands out branches, so that tests which share an installation cannot see each other's data."""

import inspect
import re
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from infra.programme.current import PROGRAMME
from tests.support.process import PROJECT

SHORTEST_NAME = 5
"""A shorter name, such as Vara, can be part of a text that a browser test looks for."""


def unused_branch() -> str:
    """Return the code of a branch that no test names, and that is new in the installation.

    Call it in a test, or at the top of a file whose tests share the branch. Each file of browser
    tests has its own installation, and so can use all the branches again.
    """
    caller = Path(inspect.stack(context=0)[1].filename)
    assert caller.match("test_*.py"), "Take the branch in a test file, and pass it to this helper."
    browser_file = caller if caller.is_relative_to(PROJECT / "tests/web") else None
    code = next(_unnamed_branches(browser_file), None)
    assert code, "All branches are taken. Let a file's tests share one, or start an installation."
    # The branch depends on which tests ran before, so a failure's output should name it.
    print(f"Using branch {code}, {name_of(code)}.", file=sys.stderr)
    return code


def name_of(code: str) -> str:
    """Return a unit's name, as the pages show it."""
    return next(unit.name for unit in PROGRAMME.units if unit.code == code)


@cache
def _unnamed_branches(browser_file: Path | None) -> Iterator[str]:
    """Return the branches that are left for a file of browser tests, or for all other tests (None).

    The cache keeps one iterator for each file, so that no branch is handed out twice in it.
    A test that names a district may count or mail all its branches, so those are left out.
    """
    named = _names_in_tests()
    return (
        unit.code
        for unit in PROGRAMME.units
        if unit.kind == "branch"
        and named.isdisjoint((unit.code, unit.parent))
        and len(unit.name) >= SHORTEST_NAME
    )


@cache
def _names_in_tests() -> set[str]:
    """Return the words in the tests' Python files that could be a unit's code."""
    source = "".join(file.read_text("utf-8") for file in PROJECT.glob("tests/**/*.py"))
    return set(re.findall(r"""["'=/]([\w-]+)""", source))
