"""The number of examples in property tests: `make test-all` runs all, `make test` a quarter."""

import os
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import Any, TypeVar

import pytest
from hypothesis import settings

SHARE = 1.0 if os.environ.get("EXAMPLES") == "all" else 0.25
Case = TypeVar("Case")


def examples(maximum: int) -> int:
    """How many of `maximum` examples this run uses."""
    return max(1, round(maximum * SHARE))


def some(cases: Iterable[Case], mode: str = "real") -> Iterator[Case]:
    """The cases that are tried in this run, evenly spread over all.

    Every second one is tried at most, since they take minutes. In embedded mode it is every fourth:
    PostgreSQL refuses more than SQLite does.
    """
    return islice(cases, 0, None, 2 if SHARE == 1 and mode == "real" else 4)


def tried(maximum: int) -> Callable[[Any], Any]:
    """Marks a Hypothesis test that runs up to `maximum` examples."""

    def mark(function: Any) -> Any:
        limited = settings(max_examples=examples(maximum))(function)
        return pytest.mark.tried(limited)

    return mark
