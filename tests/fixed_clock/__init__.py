"""A pytest plugin that starts every run at the same instant. The clock keeps ticking from there.

Python processes get the clock from `sitecustomize.py`, and Chromium's pages from `tests.browser`.
All other programs keep the machine's clock.
"""

import os
import time
from datetime import UTC, datetime
from pathlib import Path

from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, shift_clock

START = datetime(2026, 12, 26, 10, tzinfo=UTC)

MACHINE_CLOCK = {OFFSET_VARIABLE: "0"}
"""The environment variables that leave a new process on the machine's clock."""


def pytest_load_initial_conftests() -> None:
    """Shift the clock before any test module reads it. Workers inherit the offset."""
    if OFFSET_VARIABLE not in os.environ:
        os.environ[OFFSET_VARIABLE] = str(round(START.timestamp() - time.time()))
    paths = [str(Path(__file__).parent), os.getenv("PYTHONPATH")]
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, paths))
    shift_clock()
