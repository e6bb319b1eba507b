"""Hands out branches, so that tests which share an installation cannot see each other's data."""

import re
import sys
from collections.abc import Iterator
from functools import cache

from infra.programme.current import PROGRAMME
from tests.support.process import PROJECT

SHORTEST_NAME = 5
"""A shorter name, such as Vara, can be part of a text that a browser test looks for."""


def unused_branch() -> str:
    """Return the code of a branch that no test names, and that no other call has returned.

    Call it in a test, or at the top of a file whose tests share the branch.
    """
    code = next(_unnamed_branches(), None)
    assert code, "All branches are taken. Let a file's tests share one, or start an installation."
    # The branch depends on which tests ran before, so a failure's output should name it.
    print(f"Using branch {code}, {name_of(code)}.", file=sys.stderr)
    return code


def name_of(code: str) -> str:
    """Return a unit's name, as the pages show it."""
    return next(unit.name for unit in PROGRAMME.units if unit.code == code)


@cache
def _unnamed_branches() -> Iterator[str]:
    """A test that names a district may count or mail all its branches, so those are left out.

    A run of all the browser tests needs more branches than that leaves. It has an installation of
    its own, so it continues with the districts that only other tests name.
    """
    named = _names_in("tests")
    named_by_browser_tests = _names_in("tests/web")
    branches = [
        unit
        for unit in PROGRAMME.units
        if unit.kind == "branch"
        and unit.code not in named
        and unit.parent not in named_by_browser_tests
        and len(unit.name) >= SHORTEST_NAME
    ]
    yield from (branch.code for branch in branches if branch.parent not in named)
    yield from (branch.code for branch in branches if branch.parent in named)


def _names_in(folder: str) -> set[str]:
    """Return the words in a folder's Python files that could be a unit's code."""
    source = "".join(file.read_text("utf-8") for file in PROJECT.glob(f"{folder}/**/*.py"))
    return set(re.findall(r"""["'=/]([\w-]+)""", source))
