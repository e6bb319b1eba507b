"""Compares two proportions, with method 10 of Newcombe (Statistics in Medicine 17, 1998)."""

from dataclasses import dataclass
from math import hypot, sqrt
from statistics import NormalDist
from typing import Literal

Z = NormalDist().inv_cdf(0.975)


@dataclass(frozen=True, kw_only=True)
class Difference:
    """The difference between two groups' success rates, with its 95 % confidence interval."""

    value: float
    low: float
    high: float
    verdict: Literal["first", "second", "too_few"]


def compare_shares(first: tuple[int, int], second: tuple[int, int]) -> Difference:
    """Compare two shares, each given as (people with the outcome, people). Neither may be empty."""
    (share, below, above), (other, other_below, other_above) = _wilson(*first), _wilson(*second)
    value = share - other
    low, high = value - hypot(below, other_above), value + hypot(above, other_below)
    return Difference(
        value=value,
        low=max(low, -1),
        high=min(high, 1),
        verdict="first" if low > 0 else "second" if high < 0 else "too_few",
    )


def _wilson(count: int, people: int) -> tuple[float, float, float]:
    """Return `count / people`, and its distances to both ends of the Wilson score interval."""
    share = count / people
    centre = (count + Z**2 / 2) / (people + Z**2)
    margin = Z * sqrt(count * (1 - share) + Z**2 / 4) / (people + Z**2)
    return share, share - centre + margin, centre + margin - share
