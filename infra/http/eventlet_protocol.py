"""Extends eventlet's HTTP protocol with slow-client limits and JSON error responses.

The public `eventlet.wsgi.server()` has three problems. It resets open connections at shutdown. It
accepts requests with truncated headers. It answers malformed requests in HTML.

This module therefore uses eventlet internals: `Server`, `HttpProtocol`, `STATE_IDLE` and two
exceptions. No other module uses them. Apart from `get_environ`, every overridden method is
documented in `http.server`.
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
"""The maximum number of connections waiting for a request. Each uses about 10 kB."""

REQUEST_TIMEOUT_SECONDS = 120.0
"""The time limit for receiving a request. It allows for a large batch on a slow network."""

SILENCE_TIMEOUT_SECONDS = 60.0
"""A connection is closed after this long without receiving any data."""

MAX_REQUEST_LINE_BYTES = 8192
READ_LIMIT_BYTES = 2**17
"""eventlet's own size limit for a request line.

A longer line gets an empty 414 response from eventlet.
"""

MAX_CHUNK_LINE_BYTES = 1000
READS_PER_YIELD = 100

REQUEST_RECEIVED = "samtal.request_received"
"""The WSGI environ key of a callback to run once the whole request has been read."""


def new_server(listener: Any, application: WSGIApplication) -> wsgi.Server:
    """Create a server for `serve_connection`. It does not accept connections itself."""
    return wsgi.Server(
        listener,
        listener.getsockname(),
        application,
        protocol=partial(Protocol, PendingRequests()),
        log_output=False,
        # In debug mode, eventlet would send tracebacks to the client.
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
    """Tracks the connections that are waiting for a request, oldest first.

    This bounds the memory that slow or idle clients can use.
    """

    def __init__(self) -> None:
        self._since: OrderedDict[Protocol, float] = OrderedDict()

    def add(self, connection: "Protocol") -> None:
        """Track a connection that is waiting for its next request.

        Also closes the longest-waiting connection if it has timed out, or if there are more than
        MAX_PENDING_REQUESTS connections.
        """
        now = time.monotonic()
        self._since[connection] = now
        self._since.move_to_end(connection)
        slowest, since = next(iter(self._since.items()))
        if len(self._since) > MAX_PENDING_REQUESTS or now - since > REQUEST_TIMEOUT_SECONDS:
            del self._since[slowest]
            slowest.disconnect()

    def remove(self, connection: "Protocol") -> None:
        """Stop tracking a connection, because its request has arrived or it has closed."""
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
    """Reads a request body, yielding to other requests at intervals.

    eventlet switches threads only when it has to wait for data. Without this class, a client
    streaming a long body in one-byte chunks would block the service.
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
        """Read a chunk's size line, or the line break that ends a chunk."""
        self._prepare_read()
        line: bytes = self._file.readline(MAX_CHUNK_LINE_BYTES)
        if not line.endswith(b"\n"):
            # Further reads would mistake the rest of the line for data.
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
    """Serves one HTTP connection. The constructor runs until the connection closes."""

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
        """Parse the request line and headers, and return whether they are complete and valid.

        An invalid request gets its error response here.
        """
        if len(self.raw_requestline) > MAX_REQUEST_LINE_BYTES:
            self.send_error(HTTPStatus.REQUEST_URI_TOO_LONG)
            return False
        # `handle_one_request` restores the original `rfile`.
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
        # The base class sends headers only if the HTTP version is set. A malformed request can lack
        # a version.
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
            # Drain the socket. Closing it with unread data would reset it before the client has the
            # response.
            while self.connection.recv(65536):
                sleep(0)

    def log_request(self, *_: Any) -> None:
        """Do nothing, because the base class would write plain text to standard error."""

    def disconnect(self) -> None:
        """Shut down the socket, which unblocks the thread that is reading from it."""
        with suppress(OSError):
            self.connection.shutdown(SHUT_RDWR)

    def finish(self) -> None:
        self._pending.remove(self)
        super().finish()
