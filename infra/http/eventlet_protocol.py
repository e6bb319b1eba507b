"""HTTP on one connection: eventlet's, with limits on slow clients and problems for bad requests.

The documented `eventlet.wsgi.server()` cannot do it alone. It resets connections when it stops,
runs a request whose header broke off, and answers a malformed one in HTML. So this module, and no
other, uses `Server`, `HttpProtocol`, `STATE_IDLE` and two exceptions of `eventlet.wsgi`, which are
not in its `__all__`. It overrides only methods that `http.server` documents, and `get_environ`.
"""

import time
from collections import OrderedDict
from contextlib import suppress
from functools import partial
from http import HTTPStatus
from socket import SHUT_RDWR, SHUT_WR
from typing import Any
from wsgiref.types import WSGIApplication, WSGIEnvironment

from eventlet import sleep, wsgi

from infra.formats import json

MAX_PENDING_REQUESTS = 2000
"""Connections that may wait for a request, about 10 kB each."""

REQUEST_TIMEOUT_SECONDS = 120.0
"""Time in which a request must arrive: enough for a large batch over a poor network."""

SILENCE_TIMEOUT_SECONDS = 60.0
"""Time without a byte after which a connection is closed."""

MAX_REQUEST_LINE_BYTES = 8192
READ_LIMIT_BYTES = 2**17
"""eventlet answers longer request lines itself: 414 without a body."""

MAX_CHUNK_LINE_BYTES = 1000
READS_PER_YIELD = 100

REQUEST_RECEIVED = "samtal.request_received"
"""The key in the WSGI environment of a function to call when the whole request was read."""


def new_server(listener: Any, application: WSGIApplication) -> wsgi.Server:
    """A server for `serve_connection`; it accepts no connections itself."""
    return wsgi.Server(
        listener,
        listener.getsockname(),
        application,
        protocol=partial(Protocol, PendingRequests()),
        log_output=False,
        # Otherwise an error that reaches the server is answered with its traceback.
        debug=False,
        url_length_limit=READ_LIMIT_BYTES,
        socket_timeout=SILENCE_TIMEOUT_SECONDS,
    )


def serve_connection(server: wsgi.Server, connection: Any, address: Any) -> None:
    """Answer the requests of a connection until it is closed."""
    connection.settimeout(server.socket_timeout)
    with suppress(OSError):
        server.process_request([address, connection, wsgi.STATE_IDLE])


class PendingRequests:
    """Connections whose next request has not arrived, the longest wait first.

    Clients that send a byte a minute, or nothing, cost a limited amount of memory.
    """

    def __init__(self) -> None:
        self._since: OrderedDict[Protocol, float] = OrderedDict()

    def add(self, connection: "Protocol") -> None:
        """Wait for a request. Above a limit, disconnect the client that takes longest."""
        now = time.monotonic()
        self._since[connection] = now
        self._since.move_to_end(connection)
        slowest, since = next(iter(self._since.items()))
        if len(self._since) > MAX_PENDING_REQUESTS or now - since > REQUEST_TIMEOUT_SECONDS:
            del self._since[slowest]
            slowest.disconnect()

    def remove(self, connection: "Protocol") -> None:
        """The request was read, or the connection closed."""
        self._since.pop(connection, None)


class HeaderReader:
    """Reads lines, and remembers the last one."""

    def __init__(self, file: Any) -> None:
        self._file = file
        self.last_line = b""

    def readline(self, size: int = -1) -> bytes:
        self.last_line = self._file.readline(size)
        return self.last_line


class BodyReader:
    """Reads a body piece by piece, and lets other requests run meanwhile.

    eventlet switches only when it has to wait for data. A client that always has more, such as a
    long body in chunks of one byte, would stop the service.
    """

    def __init__(self, file: Any) -> None:
        self._file = file
        self._reads = 0
        self._is_broken = False

    def read(self, size: int) -> bytes:
        self._prepare_read()
        data: bytes = self._file.read(size)
        return data

    def readline(self) -> bytes:
        """The line before a chunk, or after it."""
        self._prepare_read()
        line: bytes = self._file.readline(MAX_CHUNK_LINE_BYTES)
        if not line.endswith(b"\n"):
            # Reading on would take the rest of the line for data.
            self._is_broken = True
            raise OSError("A line is too long or incomplete.")
        return line

    def _prepare_read(self) -> None:
        if self._is_broken:
            raise OSError("The body is broken.")
        self._reads += 1
        if self._reads % READS_PER_YIELD == 0:
            sleep(0)


class Protocol(wsgi.HttpProtocol):
    """Serves one connection, from the moment that it is created."""

    rfile: Any

    def __init__(self, pending: PendingRequests, connection_state: Any, server: Any) -> None:
        self._pending = pending
        super().__init__(connection_state, server)

    def handle_one_request(self) -> None:
        self._pending.add(self)
        super().handle_one_request()

    def get_environ(self) -> WSGIEnvironment:
        # The base class builds `wsgi.input` on the handler's `rfile`.
        file, self.rfile = self.rfile, BodyReader(self.rfile)
        try:
            environ: WSGIEnvironment = super().get_environ()
        finally:
            self.rfile = file
        environ[REQUEST_RECEIVED] = partial(self._pending.remove, self)
        return environ

    def parse_request(self) -> bool:
        """Whether a complete, valid header arrived; an invalid one is answered here."""
        if len(self.raw_requestline) > MAX_REQUEST_LINE_BYTES:
            self.send_error(HTTPStatus.REQUEST_URI_TOO_LONG)
            return False
        # `handle_one_request` restores the file.
        self.rfile = header = HeaderReader(self.rfile)
        try:
            is_valid = super().parse_request()
        except (wsgi.HeaderLineTooLong, wsgi.HeadersTooLarge):
            self.send_error(HTTPStatus.REQUEST_HEADER_FIELDS_TOO_LARGE)
            return False
        if not is_valid or header.last_line not in (b"\r\n", b"\n"):
            return False
        length = self.headers.get("Content-Length")
        if length is None or (length.isdecimal() and "Transfer-Encoding" not in self.headers):
            return True
        self.send_error(HTTPStatus.BAD_REQUEST)
        return False

    def send_error(self, code: int, *_: Any) -> None:
        """Answer a malformed request with a problem document, and close the connection."""
        status = HTTPStatus(code)
        body = json.dumps({"type": "about:blank", "title": status.phrase, "status": status})
        # Without a version, which a malformed request may lack, no header would be sent.
        self.request_version = self.protocol_version
        with suppress(OSError):
            self.send_response(status)
            self.send_header("Content-Type", "application/problem+json")
            self.send_header("Content-Length", str(len(body)))
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(body)
            self.wfile.flush()
            self.connection.shutdown(SHUT_WR)
            # Closing a socket with unread data resets it before the client has the answer.
            while self.connection.recv(65536):
                sleep(0)

    def log_request(self, *_: Any) -> None:
        """Nothing: the base class writes plain text to standard error."""

    def disconnect(self) -> None:
        """Close the connection under the thread that reads from it."""
        with suppress(OSError):
            self.connection.shutdown(SHUT_RDWR)

    def finish(self) -> None:
        self._pending.remove(self)
        super().finish()
