"""Confidence intervals for the shares that the member survey measures."""

from math import sqrt
from typing import NamedTuple

DEVIATIONS_95 = 1.96  # z-score of a two-sided 95 % interval


class ShareInterval(NamedTuple):
    share: float
    low: float
    high: float


def share_interval(good: int, answers: int) -> ShareInterval:
    """Return the fraction of positive answers and its 95 % Wilson score interval.

    The Wilson interval stays accurate for small samples and for fractions near 0 or 1.
    """
    part = good / answers
    square = DEVIATIONS_95 * DEVIATIONS_95
    middle = (part + square / (2 * answers)) / (1 + square / answers)
    spread = sqrt(part * (1 - part) / answers + square / (4 * answers * answers))
    half = DEVIATIONS_95 * spread / (1 + square / answers)
    return ShareInterval(round(part, 6), max(0.0, middle - half), min(1.0, middle + half))


def is_significant_change(before: ShareInterval, now: ShareInterval) -> bool:
    """Return whether the change is significant at the 95 % level, by Newcombe's method."""
    change = now.share - before.share
    if change < 0:
        before, now = now, before
    return abs(change) > sqrt((now.share - now.low) ** 2 + (before.high - before.share) ** 2)
