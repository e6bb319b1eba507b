"""Helpers that run benchmark rounds and format the results as table rows."""

import sys
from collections.abc import Callable, Mapping, Sequence
from statistics import median
from typing import Any, NamedTuple

Results = dict[str, Any]
Rounds = dict[str, list[float]]


class Row(NamedTuple):
    label: str
    result: str
    target: str = ""
    met: bool | None = None


def interleave(contenders: Mapping[str, Callable[[], float]], rounds: int) -> Rounds:
    """Run each contender once per round, and return the results.

    The order is reversed after each round, so that a temporary slowdown affects all contenders
    equally.
    """
    results: Rounds = {name: [] for name in contenders}
    for number in range(rounds):
        for name in sorted(contenders, reverse=bool(number % 2)):
            results[name].append(round(contenders[name](), 1))
            print(f"  round {number + 1}, {name}: {results[name][-1]}", file=sys.stderr)
    return results


def median_ratio(first: Sequence[float], second: Sequence[float]) -> float:
    """Divide `first` by `second` element by element, and return the median."""
    return median(a / b for a, b in zip(first, second, strict=True))


def percentiles(values: Sequence[float]) -> dict[str, float]:
    p99 = sorted(values)[int(len(values) * 0.99)]
    return {"p50": round(median(values), 1), "p99": round(p99, 1)}


def speed_row(label: str, ours: Sequence[float], theirs: Sequence[float], factor: float) -> Row:
    """Build a table row that compares our throughput with a competitor's.

    `factor` is the speed-up required to meet the target.
    """
    ratio = median_ratio(ours, theirs)
    result = f"{ratio:.2f} × ({median(ours):,.0f} and {median(theirs):,.0f} a second)"
    return Row(label, result, f"at least {factor} ×", ratio >= factor)


def limit_row(label: str, value: float, limit: float, unit: str) -> Row:
    return Row(label, f"{value:,.0f} {unit}", f"at most {limit:,} {unit}", value <= limit)
