"""Paces the senders of one process, and makes them back off while the SMTP relay is down."""

import math
import secrets
import time
from collections import deque
from typing import NamedTuple

FIRST_BACKOFF_SECONDS = 0.5
MAX_BACKOFF_SECONDS = 15.0

REMEMBERED_CODES = 50
ASSUMED_CODE_SECONDS = 0.2
"""How long a sign-in code is taken to need, until the process has sent one."""


class Backoff(NamedTuple):
    seconds: float
    ends_at: float


class RateLimiter:
    """Limits all senders of a process to `rate` messages a second. A rate of 0 holds all mail."""

    def __init__(self, rate: int) -> None:
        self._interval_seconds = 1 / rate if rate else math.inf
        self._next_at = 0.0
        self._backoffs: dict[int, Backoff] = {}
        self._code_seconds: deque[float] = deque(maxlen=REMEMBERED_CODES)

    def wait(self) -> None:
        """Sleep until one more message keeps within the rate."""
        now = time.monotonic()
        leaves_at = max(now, self._next_at)
        self._next_at = leaves_at + self._interval_seconds
        time.sleep(leaves_at - now)

    def note_code(self, seconds: float) -> None:
        """Remember how long it took to send a sign-in code."""
        self._code_seconds.append(seconds)

    def imitate_code(self, started_at: float) -> None:
        """Take as long from `started_at` as one of the latest sign-in codes, and use its turn."""
        self.wait()
        seconds = secrets.choice(self._code_seconds or [ASSUMED_CODE_SECONDS])
        time.sleep(max(0.0, started_at + seconds - time.monotonic()))

    def is_holding(self, priority: int) -> bool:
        """Whether mail of this priority must wait, because of a backoff or a rate of 0."""
        if math.isinf(self._interval_seconds):
            return True
        backoff = self._backoffs.get(priority)
        return backoff is not None and time.monotonic() < backoff.ends_at

    def back_off(self, priority: int) -> None:
        """Hold mail of this priority for twice as long as the last time."""
        last = self._backoffs.get(priority)
        seconds = min(2 * last.seconds, MAX_BACKOFF_SECONDS) if last else FIRST_BACKOFF_SECONDS
        self._backoffs[priority] = Backoff(seconds, ends_at=time.monotonic() + seconds)

    def resume(self) -> None:
        self._backoffs.clear()
