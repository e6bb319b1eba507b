"""Posts one CloudEvent to a webhook URL, with a Standard Webhooks signature."""

import hmac
import ssl
from base64 import b64decode, b64encode
from collections.abc import Collection, Mapping
from datetime import datetime
from socket import SHUT_RDWR
from threading import Timer
from typing import Any

import certifi
import orjson
from urllib3 import HTTPConnectionPool, HTTPSConnectionPool, Timeout
from urllib3.connection import HTTPConnection, HTTPSConnection

from infra import clock
from samtal.webhook.url_policy import Network, UrlRefused, parse, resolve

SECRET_PREFIX = "whsec_"  # noqa: S105
TIMEOUT = Timeout(connect=5, read=15)
RESPONSE_SECONDS = 15.0
"""The total time limit for receiving the response headers.

The read timeout restarts whenever data arrives, so it does not limit the total time.
"""


class _TimedConnection:
    """Connection mixin that shuts down the socket if the response takes too long."""

    sock: Any

    def getresponse(self) -> Any:
        timer = Timer(RESPONSE_SECONDS, self.sock.shutdown, [SHUT_RDWR])
        timer.start()
        try:
            return super().getresponse()  # type: ignore[misc]
        finally:
            timer.cancel()


class _Connection(_TimedConnection, HTTPConnection):
    pass


class _TlsConnection(_TimedConnection, HTTPSConnection):
    pass


class SendFailed(Exception):
    """The receiver did not accept the event. `gone` is true if it returned 410 Gone."""

    def __init__(self, reason: str, *, gone: bool = False) -> None:
        super().__init__(reason)
        self.gone = gone


def send(url: str, secret: str, event: Mapping[str, Any], allowed: Collection[Network]) -> None:
    """Send the event. Raises SendFailed unless the response status is 2xx.

    Redirects count as failures, because following them would bypass the URL policy.
    """
    body = orjson.dumps(event)
    try:
        status = _post(url, body, sign(secret, event["id"], clock.now(), body), allowed)
    except UrlRefused as error:
        raise SendFailed(str(error)) from error
    except Exception as error:
        # Leave out the error message, because it may contain a URL with a secret.
        raise SendFailed(type(error).__name__) from error
    if not 200 <= status < 300:
        raise SendFailed(f"answered {status}", gone=status == 410)


def sign(secret: str, event_id: str, instant: datetime, body: bytes) -> dict[str, str]:
    """Return the request headers, including the Standard Webhooks signature.

    https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
    """
    timestamp = str(int(instant.timestamp()))
    key = b64decode(secret.removeprefix(SECRET_PREFIX))
    digest = hmac.digest(key, f"{event_id}.{timestamp}.".encode() + body, "sha256")
    return {
        "Content-Type": "application/cloudevents+json",
        "User-Agent": "Samtal",
        "webhook-id": event_id,
        "webhook-timestamp": timestamp,
        "webhook-signature": f"v1,{b64encode(digest).decode()}",
    }


def _post(url: str, body: bytes, headers: dict[str, str], allowed: Collection[Network]) -> int:
    parts = parse(url, allowed)
    address = resolve(parts, allowed)
    pool = HTTPConnectionPool(address, parts.port or 80)
    if parts.scheme == "https":
        # Connect to the checked IP address, but verify the certificate against the host name.
        context = ssl.create_default_context()
        context.load_verify_locations(certifi.where())
        pool = HTTPSConnectionPool(
            address,
            parts.port or 443,
            ssl_context=context,
            server_hostname=parts.hostname,
            assert_hostname=parts.hostname,
        )
    pool.ConnectionCls = _TlsConnection if parts.scheme == "https" else _Connection
    with pool:
        response = pool.urlopen(
            "POST",
            (parts.path or "/") + (f"?{parts.query}" if parts.query else ""),
            body,
            {**headers, "Host": parts.netloc},
            retries=False,
            redirect=False,
            timeout=TIMEOUT,
            # The response body is not needed.
            preload_content=False,
        )
        response.close()
    return response.status
