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
    """A test that names a district may count or mail all its branches, so those are left out."""
    source = "".join(file.read_text("utf-8") for file in PROJECT.glob("tests/**/*.py"))
    named = set(re.findall(r"""["'=/]([\w-]+)""", source))
    return (
        unit.code
        for unit in PROGRAMME.units
        if unit.kind == "branch"
        and named.isdisjoint({unit.code, unit.parent})
        and len(unit.name) >= SHORTEST_NAME
    )
