"""Makes psycopg2 wait through eventlet's loop, with a time limit.

eventlet's own wait callback has no limit, so an unreachable server would block a thread, and the
locks that it holds, for ever. libpq's own lookup of a host name would block the whole process.
"""

import socket
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from itertools import cycle
from typing import Any

import eventlet.hubs
import psycopg2
from psycopg2 import extensions
from sqlalchemy import Engine, event

SILENCE_TIMEOUT_SECONDS = 15.0
"""How long to wait for the database server to respond."""

LIMIT_STATEMENTS = """
SELECT set_config('statement_timeout', '14s', false)
WHERE current_setting('statement_timeout')::interval NOT BETWEEN '1ms' AND '14s'
"""
"""Makes the server cancel a slow statement just before it would be taken for a silent server."""

LOOKUP_TIMEOUT_SECONDS = 3.0

_timeout: ContextVar[float | None] = ContextVar("timeout", default=None)


@contextmanager
def statement_timeout(seconds: float) -> Iterator[None]:
    """Let the server stay silent for `seconds` in the block. This sets nothing in PostgreSQL."""
    token = _timeout.set(seconds)
    try:
        yield
    finally:
        _timeout.reset(token)


def install() -> None:
    """Use `wait` for all psycopg2 connections of this process. Call it after `monkey_patch`."""
    extensions.set_wait_callback(wait)
    event.listen(Engine, "do_connect", resolve_hosts)
    event.listen(Engine, "connect", _limit_statements)


def _limit_statements(connection: object, _record: object) -> None:
    if isinstance(connection, extensions.connection):
        connection.cursor().execute(LIMIT_STATEMENTS)
        connection.commit()


def resolve_hosts(_dialect: object, _record: object, _args: object, params: dict[str, Any]) -> None:
    """Resolve the database's host names without blocking, and pass the addresses to libpq.

    libpq takes parallel lists. If the host `db` has two addresses, we pass `host=db,db`,
    `hostaddr=10.0.0.1,10.0.0.2` and `port=5432,5432`.
    """
    if not params.get("host") or "hostaddr" in params:
        return
    ports = cycle(str(params.get("port", "")).split(","))
    targets = [
        (host, address, port)
        for host, port in zip(params["host"].split(","), ports, strict=False)
        for address in _look_up(host)
    ]
    if not targets:
        raise psycopg2.OperationalError(f"the host {params['host']} is stopped or unknown")
    params["host"] = ",".join(host for host, _, _ in targets)
    params["hostaddr"] = ",".join(address for _, address, _ in targets)
    params["port"] = ",".join(port for _, _, port in targets)


def _look_up(host: str) -> list[str]:
    if host.startswith(("/", "@")):  # A Unix socket.
        return [""]
    with suppress(OSError), eventlet.Timeout(LOOKUP_TIMEOUT_SECONDS, False):
        return [
            str(address_info[4][0])
            for address_info in socket.getaddrinfo(host, 0, type=socket.SOCK_STREAM)
        ]
    return []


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
