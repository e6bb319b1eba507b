"""Scales the number of property test examples. `make test` runs only an eighth."""

import os
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import Any, TypeVar

import pytest
from hypothesis import settings

SHARE = 1.0 if os.environ.get("EXAMPLES") == "all" else 0.125
Case = TypeVar("Case")


def examples(maximum: int) -> int:
    """Return how many of the `maximum` examples this run uses."""
    return max(1, round(maximum * SHARE))


def some(cases: Iterable[Case], mode: str = "real") -> Iterator[Case]:
    """Return an evenly spaced sample of the cases.

    `make test` uses every eighth case. `make test-all` uses every second in real mode, because
    running all takes minutes. It uses every fourth in embedded mode, because SQLite rejects fewer
    values than PostgreSQL.
    """
    step = 2 if mode == "real" else 4
    return islice(cases, 0, None, step if SHARE == 1 else 8)


def tried(maximum: int) -> Callable[[Any], Any]:
    """Marks a Hypothesis test that runs up to `maximum` examples."""

    def mark(function: Any) -> Any:
        limited = settings(max_examples=examples(maximum))(function)
        return pytest.mark.tried(limited)

    return mark
