"""Checks that the measures which the counting rules write are exactly the declared ones.

A measure is one stored number, such as `conversations.door`. Each module of rules registers its
measures when it is imported, so a mismatch keeps the service from starting.
"""

from functools import lru_cache
from typing import NewType

from infra.programme.counters import COUNTERS, FIGURE_MEASURES

Measure = NewType("Measure", str)
"""The name of a declared measure. mypy refuses a plain string in its place."""

DECLARED = {name for counter in COUNTERS.values() for name in counter.measures} | {*FIGURE_MEASURES}
_claimed: set[str] = set()


def claim_measure(name: str) -> Measure:
    """Register that a counting rule writes this measure. Raises LookupError if it is undeclared."""
    _claim(name, {name} & DECLARED if name == name.strip(".") else set())
    return Measure(name)


class MeasureFamily:
    """The stored counters whose names share a prefix or suffix, such as `conversations.`."""

    def __init__(self, name: str) -> None:
        if name.endswith("."):
            prefix = name
            suffix = ""
            _claim(name, {measure for measure in DECLARED if measure.startswith(name)})
        else:
            prefix = ""
            suffix = name
            _claim(name, {name} & DECLARED if name.startswith(".") else set())
        # Rules call this for every event, and the cache is faster than building the name.
        self.of = lru_cache(maxsize=1024)(lambda part: Measure(f"{prefix}{part}{suffix}"))


def check_all_claimed() -> None:
    """Raise LookupError if a declared measure has no counting rule, as it would always be 0."""
    if unclaimed := sorted(DECLARED - _claimed):
        raise LookupError(f"No rule writes {unclaimed}. Add one in services/metrics/counting/.")


def _claim(name: str, declared: set[str]) -> None:
    if not declared:
        raise LookupError(
            f'The measure "{name}" is unknown. Declare it in infra/programme/counters.py. '
            "Use MeasureFamily for a name with a dot at either end, and claim_measure otherwise."
        )
    _claimed.update(declared)
