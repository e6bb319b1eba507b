"""Makes psycopg2 wait through eventlet's loop, with a time limit.

eventlet's own wait callback has no limit, so an unreachable server would block a thread, and the
locks that it holds, for ever.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

import eventlet.hubs
import psycopg2
from psycopg2 import extensions

SILENCE_TIMEOUT_SECONDS = 15.0
"""How long to wait for the database server to respond."""

_timeout: ContextVar[float | None] = ContextVar("timeout", default=None)


@contextmanager
def statement_timeout(seconds: float) -> Iterator[None]:
    """Set the timeout for each statement in the `with` block to `seconds`."""
    token = _timeout.set(seconds)
    try:
        yield
    finally:
        _timeout.reset(token)


def install() -> None:
    """Use `wait` for all psycopg2 connections of this process. Call it after `monkey_patch`."""
    extensions.set_wait_callback(wait)


def wait(connection: "psycopg2.extensions.connection") -> None:
    """Let other green threads run until the server responds.

    Raises OperationalError on timeout.
    """
    while True:
        state = connection.poll()
        if state == extensions.POLL_OK:
            return
        eventlet.hubs.trampoline(
            connection.fileno(),
            read=state == extensions.POLL_READ,
            write=state == extensions.POLL_WRITE,
            timeout=_timeout.get() or SILENCE_TIMEOUT_SECONDS,
            timeout_exc=psycopg2.OperationalError("the database does not answer"),
        )
