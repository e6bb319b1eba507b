"""Posts one CloudEvent to a webhook URL, with a Standard Webhooks signature."""

import hmac
import ssl
from base64 import b64decode, b64encode
from collections.abc import Collection, Sequence
from contextlib import suppress
from datetime import datetime
from functools import cache

import certifi
import urllib3
from urllib3 import BaseHTTPResponse, HTTPConnectionPool, HTTPSConnectionPool, Retry
from urllib3.exceptions import InvalidHeader

from infra.core.concurrency import Timeout, time_limit
from infra.events.feed_table import Entry
from infra.localisation import clock
from services.access.webhooks.signing_secrets import PREFIX, SigningSecrets, header_for, valid_at
from services.access.webhooks.url_policy import Network, UrlRefused, parse, resolve

TIMEOUT = urllib3.Timeout(connect=5, read=15)
TOTAL_SECONDS = 25.0
"""The time limit for sending one event, including a response that arrives slowly."""


class SendFailed(Exception):
    """The receiver did not accept the event. `status` is its HTTP status, if it answered."""

    retry_after_seconds = 0.0

    def __init__(self, reason: str, status: int | None = None) -> None:
        super().__init__(reason)
        self.status = status


def send(url: str, secrets: SigningSecrets, event: Entry, allowed: Collection[Network]) -> int:
    """Send the event, and return the response's status. Raises SendFailed unless it is 2xx.

    Redirects count as failures, because following them would bypass the URL policy.
    """
    try:
        headers = sign(valid_at(secrets, clock.now()), str(event.event_id), clock.now(), event.body)
        with time_limit(TOTAL_SECONDS):
            response = _post(url, event.body, header_for(secrets, url) | headers, allowed)
    except UrlRefused as error:
        raise SendFailed(str(error)) from error
    except (Exception, Timeout) as error:
        # Leave out the error message, because it may contain a URL with a secret.
        raise SendFailed(type(error).__name__) from error
    if not 200 <= response.status < 300:
        failure = SendFailed(f"answered {response.status}", response.status)
        with suppress(InvalidHeader, ValueError, OverflowError):
            failure.retry_after_seconds = Retry().get_retry_after(response) or 0
        raise failure
    return response.status


def sign(secrets: Sequence[str], event_id: str, instant: datetime, body: bytes) -> dict[str, str]:
    """Return the request headers, including a Standard Webhooks signature for each secret.

    https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
    """
    timestamp = str(int(instant.timestamp()))
    signed = f"{event_id}.{timestamp}.".encode() + body
    keys = [b64decode(secret.removeprefix(PREFIX)) for secret in secrets]
    digests = [hmac.digest(key, signed, "sha256") for key in keys]
    return {
        "Content-Type": "application/json",
        "User-Agent": "Samtal",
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


def _post(
    url: str, body: bytes, headers: dict[str, str], allowed: Collection[Network]
) -> BaseHTTPResponse:
    parts = parse(url, allowed)
    address = resolve(parts, allowed)
    pool = HTTPConnectionPool(address, parts.port or 80)
    if parts.scheme == "https":
        # Connect to the checked IP address, but verify the certificate against the host name.
        pool = HTTPSConnectionPool(
            address,
            parts.port or 443,
            ssl_context=tls_context(),
            server_hostname=parts.hostname,
            assert_hostname=parts.hostname,
        )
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
    return response
