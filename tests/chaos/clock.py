"""A fake system clock that tests can shift while the services run."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime, timedelta
from pathlib import Path

from infra import clock
from tests.servers import ServerFailed


class Clock:
    """Controls the system time that the service processes see, using libfaketime.

    `periods_ahead` has the first and last time that they saw whenever the clock was set ahead.
    """

    def __init__(self, home: Path) -> None:
        self.periods_ahead: list[tuple[datetime, datetime]] = []
        self._file = home / "clock"
        self._set("+0")

    @property
    def env(self) -> Mapping[str, str]:
        """The environment variables that make a process use this clock."""
        return {
            "LD_PRELOAD": str(_library()),
            "FAKETIME_TIMESTAMP_FILE": str(self._file),
            "FAKETIME_CACHE_DURATION": "1",
            # Keep monotonic time unchanged, as it would be after a real clock change.
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        }

    @contextmanager
    def moved(self, hours: int) -> Iterator[None]:
        """Shift the clock by `hours`, which may be negative, for the duration of the block."""
        shift, start = timedelta(hours=hours), clock.now()
        self._set(f"{hours:+}h")
        try:
            yield
        finally:
            self._set("+0")
            if hours > 0:
                self.periods_ahead.append((start + shift, clock.now() + shift))

    def _set(self, offset: str) -> None:
        # Replace the file atomically, because the services may read it at any time.
        fresh = self._file.with_suffix(".new")
        fresh.write_text(f"{offset}\n")
        fresh.replace(self._file)


def _library() -> Path:
    for found in Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"):
        return found
    raise ServerFailed("libfaketime is not installed: run scripts/servers-install")
