"""The `Fault` type and helpers shared by all faults."""

import time
from collections.abc import Callable
from dataclasses import dataclass
from random import Random

from tests.chaos.stage import Stage

ALONE = "alone"
"""The family of faults that never run at the same time as another fault."""


@dataclass(frozen=True)
class Fault:
    """An injectable failure. `strike` causes it and repairs it before returning.

    `strike` receives the stage, a random generator and a factor for durations (1.0 is full length).
    Two faults run concurrently only if their families differ.

    `limit` is the longest allowed pause in publishing or counting, in seconds. `after` is the
    longest allowed recovery time, measured from the end of the fault.
    """

    name: str
    family: str
    strike: Callable[[Stage, Random, float], None]
    limit: float | None = None
    after: float | None = None


def last(chance: Random, pace: float, low: float, high: float) -> None:
    """Sleep for a random time between `low` and `high` seconds, scaled by `pace`.

    This sets how long a fault lasts, so there is no condition to poll for.
    """
    time.sleep(chance.uniform(low, high) * pace)
