"""Runs the services in a separate process, for the demo and for a restore."""

import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from types import FrameType
from typing import BinaryIO

import click

from infra.config import SERVICES, Config
from samtal.client import Client, Refused, Unreachable

START_TIMEOUT_SECONDS = 600.0
STOP_TIMEOUT_SECONDS = 30.0
POLL_SECONDS = 0.1
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
LOG_FILE = "samtal.log"

Process = subprocess.Popen[bytes]


class Stopped(BaseException):
    """The demo or the restore received a signal to stop."""


@contextmanager
def serving(settings: Config, **variables: str) -> Iterator[Process]:
    """Run the services for the duration of the block. A stop signal raises Stopped."""
    settings.home.mkdir(parents=True, exist_ok=True)
    addresses = {f"SAMTAL_{name.upper()}_ADDRESS": at for name, at in settings.addresses.items()}
    inherited = {name: text for name, text in os.environ.items() if name != "SAMTAL_LISTEN_ADDRESS"}
    with _open_log(settings.home / LOG_FILE) as log:
        # Start a new process session, so that Ctrl-C reaches only the parent, which then sends
        # SIGTERM.
        process = subprocess.Popen(
            # Without -P, a clone in the current folder would replace the installed version.
            [sys.executable, "-P", "-m", "samtal", "run"],
            env=inherited | addresses | variables,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    handlers = {number: signal.signal(number, _stop) for number in SIGNALS}
    try:
        yield process
    finally:
        _ignore_signals()
        process.terminate()
        try:
            process.wait(STOP_TIMEOUT_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
        for number, handler in handlers.items():
            signal.signal(number, handler)


def wait_until_ready(process: Process, client: Client, log: Path) -> None:
    """Wait until all services are ready. Raises ClickException on exit or timeout."""
    deadline = time.monotonic() + START_TIMEOUT_SECONDS
    while not _all_ready(client):
        if process.poll() is not None:
            lines = log.read_text(encoding="utf-8", errors="replace").splitlines()
            last_lines = "\n".join(lines[-5:])
            raise click.ClickException(
                f"The services did not start. {log} ends with:\n{last_lines}"
            )
        if time.monotonic() > deadline:
            raise click.ClickException(f"The services were not ready in time. See {log}.")
        time.sleep(POLL_SECONDS)


def _open_log(path: Path) -> BinaryIO:
    try:
        return path.open("ab")
    except OSError as error:
        raise click.ClickException(
            f"Can't write to {path}: {error.strerror}. Remove it, or set SAMTAL_HOME to a folder "
            "that you own."
        ) from error


def _all_ready(client: Client) -> bool:
    try:
        for service in SERVICES:
            client.get_once(service, "/health/ready")
    except (Unreachable, Refused):
        return False
    return True


def _stop(_number: int, _frame: FrameType | None) -> None:
    # `make` forwards the signal too, and a second signal would interrupt the shutdown.
    _ignore_signals()
    raise Stopped


def _ignore_signals() -> None:
    for number in SIGNALS:
        signal.signal(number, signal.SIG_IGN)
