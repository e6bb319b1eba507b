"""Runs an installation at another time than the tests' own."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime

import time_machine

from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE
from tests.samtal.backup.installation import Installation


@contextmanager
def clock_from(instant: datetime, samtal: Installation) -> Iterator[None]:
    """Let the clock run from `instant`, here and in the processes that the block starts."""
    before = dict(samtal.env)
    shift_seconds = round(instant.timestamp() - time.time())
    samtal.env[OFFSET_VARIABLE] = str(int(before[OFFSET_VARIABLE]) + shift_seconds)
    with time_machine.travel(time.time() + shift_seconds):
        yield
    samtal.env = before
