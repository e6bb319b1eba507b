"""A pytest plugin that starts each test run's clock at the same date and time.

The clock then runs normally. Python processes get the shifted clock from `sitecustomize.py`, and
browser pages get it from `tests.support.browser`. All other programs use the system clock.
"""

import os
import time
from datetime import UTC, datetime
from pathlib import Path

from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, shift_clock

START = datetime(2026, 12, 26, 10, tzinfo=UTC)

MACHINE_CLOCK = {OFFSET_VARIABLE: "0"}
"""Environment variables that make a subprocess use the real system clock."""


def pytest_load_initial_conftests(args: list[str]) -> None:
    """Shift the clock before any test module is imported. Worker processes inherit the offset."""
    if any(
        argument == "containers" or argument.startswith("tests/containers") for argument in args
    ):
        # Containers keep the machine's clock, so their tests must too.
        os.environ.setdefault(OFFSET_VARIABLE, "0")
    if OFFSET_VARIABLE not in os.environ:
        os.environ[OFFSET_VARIABLE] = str(round(START.timestamp() - time.time()))
    paths = [str(Path(__file__).parent), os.getenv("PYTHONPATH")]
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, paths))
    shift_clock()
