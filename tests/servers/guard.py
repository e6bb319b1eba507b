"""Cleans up server processes and temporary folders if the test process dies.

This file runs as a separate guard process. The test process writes its server process ids and
folder paths to the guard's stdin. When stdin closes, the guard kills the remaining servers and
deletes the remaining folders.
"""

import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path

KILL_TIMEOUT_SECONDS = 30.0


def parents() -> dict[int, int]:
    """Map the id of each running process to its parent's id, using /proc."""
    parent_of = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            state, parent = stat.read_text().rpartition(")")[2].split()[:2]
            if state not in "ZX":
                parent_of[int(stat.parent.name)] = int(parent)
    return parent_of


def tree(root: int) -> list[int]:
    """Return the given process id, followed by the ids of all its descendants.

    Returns an empty list if the process has exited.
    """
    parent_of = parents()
    members = [root] if root in parent_of else []
    for member in members:
        members += [pid for pid, parent in parent_of.items() if parent == member]
    return members


def send(pids: list[int], number: signal.Signals) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


def wait_until_gone(pids: list[int], timeout: float) -> bool:
    """Wait up to `timeout` seconds and return whether all the processes have exited."""
    deadline = time.monotonic() + timeout
    while not parents().keys().isdisjoint(pids):
        if time.monotonic() > deadline:
            return False
        time.sleep(0.02)
    return True


def kill(pids: list[int]) -> None:
    """Kill the processes and wait. Raises TimeoutError if one survives."""
    send(pids, signal.SIGKILL)
    if not wait_until_gone(pids, KILL_TIMEOUT_SECONDS):
        raise TimeoutError(f"processes {pids} survive a kill")


def kill_tree(root: int) -> None:
    # Suspend the root process first, so that it cannot start new children during the kill.
    send(tree(root)[:1], signal.SIGSTOP)
    kill(tree(root))


def discard_tree(root: int, how: signal.Signals) -> None:
    """Stop a process and all its descendants.

    Sends the given signal to the root process first. Any process still running after five seconds
    is killed.
    """
    pids = tree(root)
    if how != signal.SIGKILL:
        send(pids[:1], how)
        send(pids, signal.SIGCONT)
        if wait_until_gone(pids, 5.0):
            return
    kill(pids)


class Guard:
    """Tells the guard process which processes and folders to clean up.

    The guard process is started on first use.
    """

    def __init__(self) -> None:
        self._process: subprocess.Popen[str] | None = None
        self._lock = threading.Lock()

    def process_started(self, pid: int, discard: signal.Signals) -> None:
        self._note(f"+process {pid} {int(discard)}")

    def process_ended(self, pid: int, discard: signal.Signals) -> None:
        self._note(f"-process {pid} {int(discard)}")

    def folder_created(self, folder: Path) -> None:
        self._note(f"+folder {folder}")

    def folder_removed(self, folder: Path) -> None:
        self._note(f"-folder {folder}")

    def close(self) -> None:
        """Let the guard process clean up what remains, and wait until it has ended."""
        with self._lock:
            if self._process is not None:
                self._process.communicate()
                self._process = None

    def _note(self, line: str) -> None:
        with self._lock:
            if self._process is None:
                self._process = _start_guard()
            assert self._process.stdin
            self._process.stdin.write(line + "\n")
            self._process.stdin.flush()


def _start_guard() -> subprocess.Popen[str]:
    return subprocess.Popen(
        [sys.executable, "-I", "-S", __file__],
        cwd="/",
        stdin=subprocess.PIPE,
        # If the guard inherited our stdout, `pytest | tee` would never exit.
        stdout=subprocess.DEVNULL,
        text=True,
        start_new_session=True,
    )


def main() -> None:
    """Track processes and folders until stdin closes, then remove the ones that remain."""
    left: list[str] = []
    for line in sys.stdin:
        sign = line[0]
        what = line[1:].rstrip("\n")
        if sign == "+":
            left.append(what)
        else:
            left.remove(what)
    # Clean up in reverse order, so that processes end before their folder is removed.
    for kind, _, what in (item.partition(" ") for item in reversed(left)):
        with suppress(TimeoutError):
            if kind == "folder":
                shutil.rmtree(what, ignore_errors=True)
            else:
                pid, discard = map(int, what.split())
                discard_tree(pid, signal.Signals(discard))


if __name__ == "__main__":
    main()
