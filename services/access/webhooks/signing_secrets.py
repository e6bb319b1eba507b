"""Creates and rotates a webhook's signing secrets."""

from base64 import b64encode
from datetime import datetime
from typing import NotRequired, TypedDict

PREFIX = "whsec_"


class SigningSecrets(TypedDict):
    """A webhook's secrets, stored as one encrypted record.

    `secret` is the newest. `expiring` maps earlier ones to the Unix time when they stop signing.
    `headers` has the receiver's secret header, under the only URL to which it may be sent.
    """

    secret: str
    expiring: NotRequired[dict[str, float]]
    headers: NotRequired[dict[str, dict[str, str]]]


def format_secret(material: bytes) -> str:
    return f"{PREFIX}{b64encode(material).decode()}"


def rotate(
    stored: SigningSecrets, secret: str, now: datetime, overlap_seconds: int
) -> SigningSecrets:
    """Add a new signing secret, and make the earlier ones expire within `overlap_seconds`.

    All unexpired secrets are kept, because the receiver may still use any of them.
    """
    end = now.timestamp() + overlap_seconds
    ends = {stored["secret"]: end, **stored.get("expiring", {})}
    expiring = {old: min(at, end) for old, at in ends.items() if min(at, end) > now.timestamp()}
    return {**stored, "secret": secret, "expiring": expiring}


def valid_at(stored: SigningSecrets, now: datetime) -> list[str]:
    """Return the secrets that sign a request, newest first."""
    earlier = [old for old, end in stored.get("expiring", {}).items() if end > now.timestamp()]
    return [stored["secret"], *earlier]


def header_for(stored: SigningSecrets, url: str) -> dict[str, str]:
    """Return the secret header that was given for this URL, or an empty dict."""
    return stored.get("headers", {}).get(url, {})
