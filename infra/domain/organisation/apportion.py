"""Splits a whole number by the largest-remainder method."""

from collections.abc import Mapping


def apportion(whole: int, weights: Mapping[str, int]) -> dict[str, int]:
    """Split an integer into parts in proportion to the non-negative weights.

    The parts are integers whose sum equals `whole`. Ties are broken alphabetically by key. If all
    weights are 0, all parts are 0.
    """
    total = sum(weights.values())
    if total == 0:
        return dict.fromkeys(weights, 0)
    parts = {name: whole * weight // total for name, weight in weights.items()}
    by_remainder = sorted(weights, key=lambda name: (-(whole * weights[name] % total), name))
    for name in by_remainder[: whole - sum(parts.values())]:
        parts[name] += 1
    return parts
