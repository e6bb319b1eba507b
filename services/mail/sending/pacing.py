"""When the next message may leave: the rate limit, and the pause after an outage."""

import math
import time

MAX_PAUSE_SECONDS = 30.0


class Pace:
    """Shared by the senders of a process. `rate` is in messages a second; 0 holds all mail."""

    def __init__(self, rate: int) -> None:
        self._interval_seconds = 1 / rate if rate else math.inf
        self._next_at = self._paused_until = self._pause_seconds = 0.0

    def wait(self) -> None:
        """Sleep until one more message keeps within the rate."""
        now = time.monotonic()
        leaves_at = max(now, self._next_at)
        self._next_at = leaves_at + self._interval_seconds
        time.sleep(leaves_at - now)

    @property
    def is_paused(self) -> bool:
        return math.isinf(self._interval_seconds) or time.monotonic() < self._paused_until

    def pause(self) -> None:
        """Leave the server alone for a while, twice as long as the last time."""
        self._pause_seconds = min(self._pause_seconds * 2 or 0.5, MAX_PAUSE_SECONDS)
        self._paused_until = time.monotonic() + self._pause_seconds

    def resume(self) -> None:
        self._paused_until = self._pause_seconds = 0.0
