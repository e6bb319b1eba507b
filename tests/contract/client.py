"""A minimal HTTP client, about six times faster per call than `requests`.

Speed matters because the contract tests send tens of thousands of requests.
"""

import io
import json
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPMessage
from typing import Any
from zipfile import ZipFile

from tests.support.process import TIMEOUT_SECONDS


@dataclass(frozen=True)
class Answer:
    """An HTTP response."""

    status_code: int
    headers: HTTPMessage
    content: bytes

    @property
    def ok(self) -> bool:
        """Whether the status code is below 400."""
        return self.status_code < 400

    @property
    def text(self) -> str:
        """The body as text. A workbook is unpacked, so that tests can search it too."""
        if not self.content.startswith(b"PK\x03\x04"):
            return self.content.decode()
        with ZipFile(io.BytesIO(self.content)) as workbook:
            return "".join(workbook.read(name).decode() for name in workbook.namelist())

    def json(self) -> Any:
        """The body as JSON."""
        return json.loads(self.content)


class Client:
    """A persistent connection to a service that reconnects if the service closes it."""

    def __init__(self, url: str) -> None:
        self._connection = HTTPConnection(url.removeprefix("http://"), timeout=TIMEOUT_SECONDS)

    def request(
        self, method: str, address: str, body: bytes | None, headers: Mapping[str, str]
    ) -> Answer:
        """Send a request without normalising its path, and return the response."""
        is_new = self._connection.sock is None
        try:
            return self._request(method, address, body, headers)
        except ConnectionError:
            self.close()
            # Services close connections that are idle for a minute, so retry if this one was
            # reused.
            if is_new:
                raise
            return self._request(method, address, body, headers)

    def close(self) -> None:
        """Close the connection. The next request reopens it."""
        self._connection.close()

    def _request(self, method: str, address: str, body: Any, headers: Any) -> Answer:
        self._connection.request(method, address, body, headers)
        with closing(self._connection.getresponse()) as response:
            return Answer(response.status, response.headers, response.read())
