"""Starts, stops, kills and freezes one server process."""

import os
import random
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from tests.servers.guard import Guard, discard_tree, kill_tree, send, tree

LOCALHOST = "127.0.0.1"
TIMEOUT_SECONDS = 180.0  # Three broker nodes take a minute to start on a busy machine.

_guard = Guard()


class ServerFailed(Exception):
    """A server or one of its commands failed. The message ends with its last output."""


def wait_until(
    true: Callable[[], bool], *, timeout: float = TIMEOUT_SECONDS, what: str = ""
) -> None:
    """Poll the predicate until it returns True. Raises TimeoutError on timeout."""
    deadline = time.monotonic() + timeout
    while not true():
        if time.monotonic() > deadline:
            raise TimeoutError(what or f"not within {timeout:g} s")
        time.sleep(0.05)


def free_ports(count: int) -> list[int]:
    """Return the given number of unused ports.

    The ports are below the ephemeral range. Inside that range, a client retrying a stopped server
    could be assigned the server's port and connect to itself.

    Each port is left in TIME_WAIT, so other calls to this function skip it for a minute. A server
    can still bind the port with SO_REUSEADDR.
    """
    free: list[int] = []
    for port in random.sample(range(12_000, 32_000), 2_000):
        with socket.socket() as candidate, suppress(OSError):
            candidate.bind((LOCALHOST, port))
            candidate.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            candidate.listen()
            with socket.create_connection((LOCALHOST, port)):
                candidate.accept()[0].close()
            free.append(port)
        if len(free) == count:
            return free
    raise ServerFailed("no free port")


def as_user(name: str | None) -> dict[str, Any]:
    """Return the Popen arguments for running as the given user, or {} for None."""
    return {"user": name, "group": name, "extra_groups": []} if name else {}


def clean_env(**extra: object) -> dict[str, str]:
    """An environment that inherits only PATH."""
    path = f"{os.environ.get('PATH', '')}:/usr/sbin:/usr/bin:/sbin:/bin"
    return {"PATH": path, "LANG": "C.UTF-8", **{name: str(value) for name, value in extra.items()}}


@contextmanager
def folder_for(name: str, folder: Path | None) -> Iterator[Path]:
    """Yield `folder`, creating it if needed. If it is None, yield a temporary folder."""
    if folder is not None:
        folder.mkdir(parents=True, exist_ok=True)
        yield folder
        return
    temporary = Path(tempfile.mkdtemp(prefix=f"samtal-{name}-"))
    _guard.folder_created(temporary)
    try:
        yield temporary
    finally:
        shutil.rmtree(temporary, ignore_errors=True)
        _guard.folder_removed(temporary)


class Process:
    """A server process. All methods except `launch`, `freeze` and `thaw` block until done."""

    def __init__(
        self,
        name: str,
        command: list[str],
        folder: Path,
        answers: Callable[[], bool],
        *,
        env: dict[str, str],
        gently: signal.Signals = signal.SIGTERM,
        discard: signal.Signals = signal.SIGKILL,
        user: str | None = None,
    ) -> None:
        self.name = name
        self.log = folder / f"{name}.log"
        self._command = command
        self._folder = folder
        self._answers = answers
        self._env = env
        self._gently = gently
        self._discard = discard
        self._user = user
        self._popen: subprocess.Popen[bytes] | None = None

    @property
    def pid(self) -> int:
        return self._started().pid

    @property
    def running(self) -> bool:
        return self._popen is not None and self._popen.poll() is None

    def start(self) -> None:
        self.launch()
        self.await_answer()

    def launch(self) -> None:
        """Start the server without waiting, to allow parallel starts. Call `await_answer` next."""
        if self.running:
            raise ServerFailed(f"{self.name} is started already")
        with self.log.open("ab") as log:
            self._popen = subprocess.Popen(
                self._command,
                cwd=self._folder,
                env=self._env,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                # Use a separate process group, so that Ctrl-C reaches only the tests.
                start_new_session=True,
                **as_user(self._user),
            )
        _guard.process_started(self.pid, self._discard)

    def await_answer(self) -> None:
        """Wait until the server responds. Raise ServerFailed if it exits or times out."""
        with suppress(TimeoutError):
            wait_until(lambda: not self.running or self._answers())
            if self.running:
                return
        self.kill()
        raise ServerFailed(f"{self.name} did not start:\n{tail(self.log)}")

    def stop(self) -> None:
        """Shut the server down gracefully, and wait."""
        if self.running:
            send([self.pid], self._gently)
            self._started().wait(TIMEOUT_SECONDS)
        self.kill()

    def kill(self) -> None:
        """Kill the server and all its children, as a power cut would."""
        if self._popen is not None:
            kill_tree(self.pid)
            self._reap()

    def discard(self) -> None:
        """Stop the server as quickly as possible without leaking resources."""
        if self._popen is not None:
            discard_tree(self.pid, self._discard)
            self._reap()

    def freeze(self) -> None:
        """Suspend the server until `thaw`. Its connections stay open, but it does not respond."""
        send(tree(self.pid), signal.SIGSTOP)

    def thaw(self) -> None:
        send(tree(self.pid), signal.SIGCONT)

    def _reap(self) -> None:
        self._started().wait()
        _guard.process_ended(self.pid, self._discard)
        self._popen = None

    def _started(self) -> subprocess.Popen[bytes]:
        if self._popen is None:
            raise ServerFailed(f"{self.name} is not started")
        return self._popen


def tail(log: Path, lines: int = 30) -> str:
    return "\n".join(log.read_text(errors="replace").splitlines()[-lines:])
