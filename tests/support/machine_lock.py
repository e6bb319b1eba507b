"""Makes heavy runs of tests and benchmarks take turns, across all clones and users of a machine.

Side by side, they would break each other's time limits and measurements. To give several commands
one turn, run their script through this module: `python -m tests.support.machine_lock COMMAND…`.
"""

import fcntl
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

LOCK_FILE = Path("/tmp/samtal-heavy-run.lock")
"""It is not in TMPDIR, because that folder differs between runs."""

HELD_VARIABLE = "TEST_HOLDS_MACHINE_LOCK"
"""Tells the processes that a run starts that it is already their turn."""


@contextmanager
def machine_lock(file: Path = LOCK_FILE) -> Iterator[None]:
    """Wait until no other heavy run is under way, and make later ones wait until the block ends.

    The operating system releases the lock if the process is killed.
    """
    if HELD_VARIABLE in os.environ:
        yield
        return
    with suppress(FileExistsError):
        file.touch(exist_ok=False)
        file.chmod(0o444)
    with file.open("rb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Waiting for another run of tests or benchmarks to end ...", file=sys.stderr)
            fcntl.flock(lock, fcntl.LOCK_EX)
        os.environ[HELD_VARIABLE] = "1"
        try:
            yield
        finally:
            del os.environ[HELD_VARIABLE]


if __name__ == "__main__":
    with machine_lock(), subprocess.Popen(sys.argv[1:]) as command:
        signal.signal(signal.SIGTERM, lambda *_: command.terminate())
        sys.exit(command.wait())
