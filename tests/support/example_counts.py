"""Scales how many examples the property tests run.

`make test` runs one eighth, `make test-all` one third, and `make chaos` all of them.
"""

import os
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import Any, TypeVar

import pytest
from hypothesis import settings

EXAMPLES = os.environ.get("EXAMPLES", "few")
SHARE = {"few": 1 / 8, "more": 1 / 3, "all": 1.0}[EXAMPLES]
Case = TypeVar("Case")


def examples(maximum: int) -> int:
    """Return how many examples to run: a fraction of the given maximum, at least one."""
    return max(1, round(maximum * SHARE))


def sample_cases(cases: Iterable[Case]) -> Iterator[Case]:
    """Return an evenly spaced sample of the cases, to keep the test run short."""
    return islice(cases, 0, None, round(1 / SHARE))


def max_examples(maximum: int) -> Callable[[Any], Any]:
    """Return a decorator that limits a Hypothesis test to at most `maximum` examples."""

    def mark(function: Any) -> Any:
        limited = settings(max_examples=examples(maximum))(function)
        return pytest.mark.property_test(limited)

    return mark
