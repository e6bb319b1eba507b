"""Reports the demo's loading progress on standard output and to the web page."""

import time
from collections.abc import Callable
from threading import Event, Lock, Thread
from typing import Self

import click

INTERVAL_SECONDS = 0.5
MAX_SILENCE_SECONDS = 4.0
PLAYING_SHARE = 0.95
"""The share of the progress bar that sending data fills. The rest is waiting for the services."""


class Progress:
    """Prints a line when a stage of the demo begins, and repeats the line while the stage lasts.

    `on_change` is called with the completed fraction of the work, which is always below 1.
    """

    def __init__(self, title: str, on_change: Callable[[float], None] = lambda _: None) -> None:
        self._title, self._on_change = title, on_change
        self._done, self._total = 0.0, 0.0
        self._printed_at = 0.0
        self._lock, self._stopped = Lock(), Event()
        self._thread = Thread(target=self._report, daemon=True)

    def __enter__(self) -> Self:
        self._print()
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopped.set()
        self._thread.join()

    def expect(self, total: float) -> None:
        self._total = total

    def begin(self, title: str) -> None:
        if title != self._title:
            self._title = title
            self._print()

    def advance(self, amount: float) -> None:
        with self._lock:
            self._done += amount

    @property
    def _share(self) -> float:
        return round(PLAYING_SHARE * self._done / self._total, 2) if self._total else 0

    def _print(self) -> None:
        self._printed_at = time.monotonic()
        click.echo(f"{self._share:4.0%}  {self._title}" if self._total else f"{self._title} ...")

    def _report(self) -> None:
        while not self._stopped.wait(INTERVAL_SECONDS):
            self._on_change(self._share)
            if time.monotonic() - self._printed_at > MAX_SILENCE_SECONDS:
                self._print()
