"""A clock that tests can shift while the services run."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime, timedelta
from pathlib import Path

from infra.localisation import clock

FILE_VARIABLE = "CHAOS_CLOCK_FILE"


class Clock:
    """Controls the time of day in the processes of `tests/chaos/command.py`.

    `periods_ahead` has the first and last time that they saw whenever the clock was set ahead.
    """

    def __init__(self, home: Path) -> None:
        self.periods_ahead: list[tuple[datetime, datetime]] = []
        self._file = home / "clock"
        self._set(0)

    @property
    def env(self) -> Mapping[str, str]:
        """The environment variables that make a process use this clock."""
        return {FILE_VARIABLE: str(self._file)}

    @contextmanager
    def moved(self, hours: int) -> Iterator[None]:
        """Shift the clock by `hours`, which may be negative, for the duration of the block."""
        shift = timedelta(hours=hours)
        start = clock.now()
        self._set(hours)
        try:
            yield
        finally:
            self._set(0)
            if hours > 0:
                self.periods_ahead.append((start + shift, clock.now() + shift))

    def _set(self, hours: int) -> None:
        # Replace the file atomically, because the services may read it at any time.
        fresh = self._file.with_suffix(".new")
        fresh.write_text(str(hours))
        fresh.replace(self._file)
