"""Compares two proportions, with method 10 of Newcombe (Statistics in Medicine 17, 1998)."""

from dataclasses import dataclass
from math import hypot, sqrt
from statistics import NormalDist
from typing import Literal

Z = NormalDist().inv_cdf(0.975)

Verdict = Literal["first", "second", "not_worthwhile", "too_few"]


@dataclass(frozen=True, kw_only=True)
class Difference:
    """The difference between two groups' success rates, with its 95 % confidence interval.

    `verdict` names the better group if the interval excludes zero. Otherwise it is
    `not_worthwhile` if the interval rules out the difference that was hoped for, or else `too_few`.
    """

    value: float
    low: float
    high: float
    verdict: Verdict


def compare_shares(
    first: tuple[int, int], second: tuple[int, int], *, hoped: float = 0
) -> Difference:
    """Compare two shares, each given as (people with the outcome, people). Neither may be empty.

    `hoped` is the smallest difference that would be worthwhile, as a share from 0 to 1.
    """
    (share, below, above), (other, other_below, other_above) = _wilson(*first), _wilson(*second)
    value = share - other
    low, high = value - hypot(below, other_above), value + hypot(above, other_below)
    unclear: Verdict = "not_worthwhile" if max(-low, high) < hoped else "too_few"
    return Difference(
        value=value,
        low=max(low, -1),
        high=min(high, 1),
        verdict="first" if low > 0 else "second" if high < 0 else unclear,
    )


def _wilson(count: int, people: int) -> tuple[float, float, float]:
    """Return `count / people`, and its distances to both ends of the Wilson score interval."""
    share = count / people
    centre = (count + Z**2 / 2) / (people + Z**2)
    margin = Z * sqrt(count * (1 - share) + Z**2 / 4) / (people + Z**2)
    return share, share - centre + margin, centre + margin - share
