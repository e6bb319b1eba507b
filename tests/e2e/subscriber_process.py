"""Runs the subscribers that use standard AMQP clients, without importing Samtal."""

import subprocess
import sys
from pathlib import Path
from queue import Empty, Queue
from threading import Thread

from tests.support.process import TIMEOUT_SECONDS

SCRIPTS = Path(__file__).parent / "subscribers"


class Subscriber:
    """Runs a subscriber script, which prints `ready` and then each event it receives."""

    def __init__(self, script: str, uri: str, log: Path) -> None:
        self._log = log.open("wb")
        self._process = subprocess.Popen(
            [sys.executable, str(SCRIPTS / script), uri],
            stdout=subprocess.PIPE,
            stderr=self._log,
            cwd=log.parent,
            text=True,
        )
        self._lines: Queue[str] = Queue()
        self._reader = Thread(target=self._read, daemon=True)
        self._reader.start()

    def next_line(self) -> str:
        try:
            return self._lines.get(timeout=TIMEOUT_SECONDS)
        except Empty:
            raise AssertionError(Path(self._log.name).read_text(encoding="utf-8")) from None

    def stop(self) -> None:
        self._process.kill()
        self._process.wait()
        self._reader.join()
        if self._process.stdout is not None:
            self._process.stdout.close()
        self._log.close()

    def _read(self) -> None:
        for line in self._process.stdout or ():
            if not line.startswith("20"):  # FastStream's own log lines begin with the date.
                self._lines.put(line.strip())
