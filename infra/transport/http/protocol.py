"""Reads requests from a connection, and refuses those that are too large or are not HTTP."""

import io
from http import HTTPStatus
from typing import Any

from eventlet import wsgi
from nameko.web.server import HttpOnlyProtocol

from infra.core.errors import Malformed, Problem, TooLarge
from infra.formats import json

MAX_LINE_BYTES = wsgi.MAX_HEADER_LINE
MAX_CHUNK_LINE_BYTES = 1000

URL_TOO_LONG = f"The URL is longer than {MAX_LINE_BYTES} bytes. Ask for less at a time."
HEADERS_TOO_LARGE = (
    f"A header is longer than {MAX_LINE_BYTES} bytes, or there are too many. Send less."
)
NOT_HTTP = "The request line is not valid HTTP/1.1. Percent-encode the URL."
WRONG_LENGTH = "Content-Length must be a number of bytes, and cannot go with Transfer-Encoding."


class BoundedLines(io.BufferedReader):
    """Limits line lengths, also in a chunked body, which eventlet would buffer endlessly."""

    def readline(self, size: int | None = None, /) -> bytes:
        line = super().readline(MAX_CHUNK_LINE_BYTES if size is None else min(size, MAX_LINE_BYTES))
        if size is None and len(line) == MAX_CHUNK_LINE_BYTES:
            # Further reads would mistake the rest of the line for data.
            self.close()
            raise OSError("The line is too long.")
        return line


class GuardedProtocol(HttpOnlyProtocol):
    """Refuses with a problem document where eventlet would send an empty body, or Python HTML."""

    rfile: Any

    def setup(self) -> None:
        super().setup()
        self.rfile = BoundedLines(self.rfile.detach())

    def log_message(self, *_: Any) -> None:
        """Do nothing. Python would print malformed request lines, which can hold personal data."""

    def parse_request(self) -> bool:
        """Read the headers, and return False if the request has been refused."""
        if len(self.raw_requestline) >= MAX_LINE_BYTES:
            self._refuse(HTTPStatus.REQUEST_URI_TOO_LONG, TooLarge(URL_TOO_LONG))
            return False
        try:
            if not super().parse_request():
                return False
        except (wsgi.HeaderLineTooLong, wsgi.HeadersTooLarge):
            self.send_error(HTTPStatus.REQUEST_HEADER_FIELDS_TOO_LARGE)
            return False
        length = self.headers.get("Content-Length")
        if length is None or (
            length.strip().isdecimal() and "Transfer-Encoding" not in self.headers
        ):
            return True
        self._refuse(HTTPStatus.BAD_REQUEST, Malformed(WRONG_LENGTH))
        return False

    def send_error(self, code: int, *_: Any) -> None:
        status = HTTPStatus(code)
        is_too_large = status == HTTPStatus.REQUEST_HEADER_FIELDS_TOO_LARGE
        self._refuse(status, TooLarge(HEADERS_TOO_LARGE) if is_too_large else Malformed(NOT_HTTP))

    def _refuse(self, status: HTTPStatus, problem: Problem) -> None:
        body = json.dumps(problem.document() | {"status": status.value})
        head = (
            f"HTTP/1.1 {status.value} {status.phrase}\r\n"
            "Content-Type: application/problem+json\r\n"
            f"Content-Length: {len(body)}\r\n"
            "Connection: close\r\n\r\n"
        )
        self.wfile.write(head.encode() + body)
        self.close_connection = True
