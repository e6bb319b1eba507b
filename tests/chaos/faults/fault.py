"""The `Fault` type and helpers shared by all faults."""

import time
from collections.abc import Callable
from dataclasses import dataclass
from random import Random

from tests.chaos.stage import Stage

ALONE = "alone"
"""The `family` value for faults that must not overlap with any other fault."""


@dataclass(frozen=True)
class Fault:
    """A failure that the chaos suite can inject.

    The `inject` function causes the failure and then repairs it. Its float argument scales the
    duration. Faults with the same `family` value never overlap.

    The `limit` field is the longest allowed pause in event processing. The `after` field is the
    longest allowed recovery time. Both are in seconds.
    """

    name: str
    family: str
    inject: Callable[[Stage, Random, float], None]
    limit: float | None = None
    after: float | None = None


def keep_active(chance: Random, pace: float, low: float, high: float) -> None:
    """Keep a fault active by sleeping for a random time.

    The time is between `low` and `high` seconds, multiplied by the `pace` factor.
    """
    time.sleep(chance.uniform(low, high) * pace)
