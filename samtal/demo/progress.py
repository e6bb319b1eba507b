"""Reports the demo's loading progress on standard output and to the web page."""

from collections.abc import Callable
from threading import Event, Lock, Thread
from typing import Self

import click

INTERVAL_SECONDS = 0.5
PLAYING_SHARE = 0.95
"""The share of the progress bar that sending data fills. The rest is waiting for the services."""


class Progress:
    """Prints a line when a stage of the demo begins.

    `on_change` is called with the completed fraction of the work, which is always below 1.
    """

    def __init__(self, title: str, on_change: Callable[[float], None] = lambda _: None) -> None:
        self._title = title
        self._on_change = on_change
        self._done = 0.0
        self._total = 0.0
        self._lock = Lock()
        self._stopped = Event()
        self._thread = Thread(target=self._report, daemon=True)

    def __enter__(self) -> Self:
        click.echo(f"{self._title} ...")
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
            click.echo(f"{self._share:4.0%}  {title}")

    def advance(self, amount: float) -> None:
        with self._lock:
            self._done += amount

    @property
    def _share(self) -> float:
        return round(PLAYING_SHARE * self._done / self._total, 2) if self._total else 0

    def _report(self) -> None:
        while not self._stopped.wait(INTERVAL_SECONDS):
            self._on_change(self._share)
