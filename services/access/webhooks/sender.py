"""Posts CloudEvents to a webhook URL, with a Standard Webhooks signature."""

import hmac
import ssl
from base64 import b64decode, b64encode
from collections.abc import Collection, Sequence
from contextlib import suppress
from datetime import datetime
from functools import cache
from http import HTTPStatus
from http.client import HTTPResponse
from typing import Any, NamedTuple
from urllib.parse import SplitResult

import certifi
import urllib3
from urllib3 import BaseHTTPResponse, HTTPConnectionPool, HTTPSConnectionPool, Retry
from urllib3.connection import HTTPConnection, HTTPSConnection
from urllib3.exceptions import (
    ConnectTimeoutError,
    HTTPError,
    InvalidHeader,
    NewConnectionError,
    ProtocolError,
    SSLError,
)

from infra.core.concurrency import Timeout, time_limit
from infra.events.feed_table import Entry
from infra.localisation import clock
from services.access.webhooks.signing_secrets import PREFIX, SigningSecrets, header_for, valid_at
from services.access.webhooks.url_policy import Network, UrlRefused, parse, resolve

CONNECT_SECONDS = 3.0
"""How long to try to connect to an IP address, before the host's next address is tried."""
LAST_CONNECT_SECONDS = 5.0
CONNECT_ERRORS = (NewConnectionError, ConnectTimeoutError)
"""The errors after which the receiver cannot have got the event."""

READ_SECONDS = 15.0
BODY_SECONDS = 0.2
MAX_BODY_BYTES = 65_536
TOTAL_SECONDS = 25.0
"""The time limit for sending one event, including a response that arrives slowly."""
MAX_INTERIM_RESPONSES = 100


class _FinalResponse(HTTPResponse):
    """Skips interim responses such as 103 Early Hints. Python itself skips only 100 Continue."""

    headers: Any

    def begin(self) -> None:
        for _ in range(MAX_INTERIM_RESPONSES):
            self.headers = None  # Otherwise `begin` reads nothing.
            super().begin()
            if not HTTPStatus.PROCESSING <= self.status < HTTPStatus.OK:
                return


class _PlainConnection(HTTPConnection):
    response_class = _FinalResponse


class _TlsConnection(HTTPSConnection):
    response_class = _FinalResponse


class KeptConnection(NamedTuple):
    """A pool of one connection, to a checked IP address of the URL's host."""

    url: str
    pool: HTTPConnectionPool


class SendFailed(Exception):
    """The receiver did not accept the event. `status` is its HTTP status, if it answered."""

    retry_after_seconds = 0.0

    def __init__(self, reason: str, status: int | None = None) -> None:
        super().__init__(reason)
        self.status = status


class Sender:
    """Sends events one after another, over the same connection as long as that works."""

    def __init__(self, allowed: Collection[Network]) -> None:
        self._allowed = allowed
        self._kept: KeptConnection | None = None

    def send(self, url: str, content_type: str, secrets: SigningSecrets, event: Entry) -> int:
        """Send the event, and return the response's status. Raises SendFailed unless it is 2xx.

        Redirects count as failures, because following them would bypass the URL policy.
        """
        try:
            now = clock.now()
            signature = sign(valid_at(secrets, now), str(event.event_id), now, event.body)
            own_headers = {"Content-Type": content_type, "User-Agent": "Samtal", **signature}
            with time_limit(TOTAL_SECONDS):
                response = self._post(url, event.body, header_for(secrets, url) | own_headers)
        except UrlRefused as error:
            raise SendFailed(str(error)) from error
        except (Exception, Timeout) as error:
            # Leave out the error message, because it may contain a URL with a secret.
            raise SendFailed(type(error).__name__) from error
        _discard_body(response)
        if not 200 <= response.status < 300:
            failure = SendFailed(f"answered {response.status}", response.status)
            with suppress(InvalidHeader, ValueError, OverflowError):
                failure.retry_after_seconds = Retry().get_retry_after(response) or 0
            raise failure
        return response.status

    def close(self) -> None:
        if self._kept is not None:
            self._kept.pool.close()
        self._kept = None

    def _post(self, url: str, body: bytes, headers: dict[str, str]) -> BaseHTTPResponse:
        parts = parse(url, self._allowed)
        if self._kept is not None and self._kept.url == url:
            # The receiver may have closed the connection just now, which is no failure. If it did
            # get the event, it gets it twice, as it would after a retry.
            with suppress(ProtocolError, SSLError, *CONNECT_ERRORS):
                return _request(self._kept.pool, parts, body, headers)
        *others, last = resolve(parts, self._allowed)
        for address in others:
            with suppress(*CONNECT_ERRORS):
                return _request(self._open(url, address, CONNECT_SECONDS), parts, body, headers)
        return _request(self._open(url, last, LAST_CONNECT_SECONDS), parts, body, headers)

    def _open(self, url: str, address: str, connect_seconds: float) -> HTTPConnectionPool:
        """Replace the kept connection with one to `address`, which `resolve` has checked."""
        self.close()
        parts = parse(url, self._allowed)
        timeout = urllib3.Timeout(connect=connect_seconds, read=READ_SECONDS)
        pool = HTTPConnectionPool(address, parts.port or 80, timeout=timeout)
        if parts.scheme == "https":
            # Connect to the checked IP address, but verify the certificate against the host name.
            pool = HTTPSConnectionPool(
                address,
                parts.port or 443,
                timeout=timeout,
                ssl_context=tls_context(),
                server_hostname=parts.hostname,
                assert_hostname=parts.hostname,
            )
        pool.ConnectionCls = _TlsConnection if parts.scheme == "https" else _PlainConnection
        self._kept = KeptConnection(url, pool)
        return pool


def sign(secrets: Sequence[str], event_id: str, instant: datetime, body: bytes) -> dict[str, str]:
    """Return the headers of Standard Webhooks, with a signature for each secret.

    https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
    """
    timestamp = str(int(instant.timestamp()))
    signed = f"{event_id}.{timestamp}.".encode() + body
    keys = [b64decode(secret.removeprefix(PREFIX)) for secret in secrets]
    digests = [hmac.digest(key, signed, "sha256") for key in keys]
    return {
        "webhook-id": event_id,
        "webhook-timestamp": timestamp,
        "webhook-signature": " ".join(f"v1,{b64encode(digest).decode()}" for digest in digests),
    }


@cache
def tls_context() -> ssl.SSLContext:
    # Loading the certificates blocks the process, so it happens once.
    context = ssl.create_default_context()
    context.load_verify_locations(certifi.where())
    return context


def _request(
    pool: HTTPConnectionPool, parts: SplitResult, body: bytes, headers: dict[str, str]
) -> BaseHTTPResponse:
    return pool.urlopen(
        "POST",
        (parts.path or "/") + (f"?{parts.query}" if parts.query else ""),
        body,
        {**headers, "Host": parts.netloc},
        retries=False,
        redirect=False,
        preload_content=False,
    )


def _discard_body(response: BaseHTTPResponse) -> None:
    """Read a short body, which frees its connection for reuse. Any other ends the connection."""
    with suppress(HTTPError, OSError, Timeout), time_limit(BODY_SECONDS):
        response.read(MAX_BODY_BYTES, decode_content=False)
    response.close()
