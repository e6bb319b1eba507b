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

    `strike(stage, random, pace)` causes the failure and repairs it before returning. `pace` scales
    its duration.

    Faults with the same `family` never run at the same time.

    `limit` is the longest allowed pause in event processing, in seconds.

    `after` is the longest allowed recovery time once the fault ends, in seconds.
    """

    name: str
    family: str
    strike: Callable[[Stage, Random, float], None]
    limit: float | None = None
    after: float | None = None


def last(chance: Random, pace: float, low: float, high: float) -> None:
    """Sleep for a random time between `low` and `high` seconds, multiplied by `pace`.

    Faults call this to stay active for a while.
    """
    time.sleep(chance.uniform(low, high) * pace)
