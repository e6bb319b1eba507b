"""Consumer faults: the metrics process is paused."""

import os
import signal
from random import Random

from tests.chaos.faults.fault import Fault, keep_active
from tests.chaos.stage import Stage


def sleep(stage: Stage, chance: Random, pace: float) -> None:
    """Pause the metrics process with SIGSTOP, then resume it."""
    pid = stage.running["metrics"].process.pid
    os.kill(pid, signal.SIGSTOP)
    try:
        keep_active(chance, pace, 3.0, 30.0)
    finally:
        os.kill(pid, signal.SIGCONT)


FAULTS = [Fault("consumer-sleeps", "services", sleep)]
