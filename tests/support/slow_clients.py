"""Slow HTTP clients that start a request and do not finish it."""

import resource
import socket
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from urllib.parse import urlsplit

HALF = b"POST /conversations HTTP/1.1\r\nHost: slow\r\nX-Slow: "


def connect(url: str) -> socket.socket:
    """A connection to the server at `url`."""
    address = urlsplit(url)
    assert address.hostname
    return socket.create_connection((address.hostname, address.port or 80), timeout=30)


@contextmanager
def stalled_connections(
    url: str, count: int, beginning: bytes = HALF
) -> Iterator[list[socket.socket]]:
    """Yield open connections that have each sent only the first bytes of a request."""
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
    with ExitStack() as stack:
        clients = [stack.enter_context(connect(url)) for _ in range(count)]
        for client in clients:
            client.sendall(beginning)
        yield clients


def send_one_byte(clients: list[socket.socket], byte: bytes = b"x") -> int:
    """Send one more byte on each connection, and return how many the server has closed."""
    gone = 0
    for client in clients:
        client.setblocking(False)
        try:
            client.send(byte)
            gone += client.recv(1) == b""
        except BlockingIOError:
            pass
        except OSError:
            gone += 1
    return gone
