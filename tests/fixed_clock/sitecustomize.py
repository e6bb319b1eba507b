"""Shifts the clock of every Python process that a test starts. Python imports it at startup."""

import os
import sys
import time
from importlib.util import find_spec

OFFSET_VARIABLE = "TEST_CLOCK_OFFSET_SECONDS"


def offset_seconds() -> int:
    """Return the offset between the test clock and the system clock, in seconds."""
    return int(os.getenv(OFFSET_VARIABLE, "0"))


def shift_clock() -> None:
    """Shift `time.time()` and `datetime.now()` in this process and its forks."""
    offset = offset_seconds()
    # Some scripts run on the system's Python, which lacks time-machine.
    if not offset or not find_spec("time_machine"):
        return
    # time-machine imports pytest if it can, which would slow down the start of every process.
    sys.modules.setdefault("pytest", None)  # type: ignore[arg-type]
    import time_machine  # noqa: PLC0415

    if sys.modules["pytest"] is None:
        del sys.modules["pytest"]
    traveller = time_machine.travel(0).start()
    traveller.shift(offset + time_machine.escape_hatch.time.time() - time.time())


if __name__ == "sitecustomize":
    shift_clock()
