"""Creates and rotates a webhook's signing secrets.

They are stored as one encrypted object: `secret` is the newest, and `expiring` maps earlier ones to
the Unix time at which they stop signing.
"""

import secrets
from base64 import b64encode
from collections.abc import Mapping
from datetime import datetime
from typing import Any

PREFIX = "whsec_"


def generate() -> dict[str, Any]:
    return {"secret": f"{PREFIX}{b64encode(secrets.token_bytes(32)).decode()}"}


def rotate(stored: Mapping[str, Any], now: datetime, overlap_seconds: int) -> dict[str, Any]:
    """Add a new secret. Each earlier one signs for at most `overlap_seconds` more.

    A second rotation keeps the first secret too, because the receiver may still use it.
    """
    end = now.timestamp() + overlap_seconds
    ends = {stored["secret"]: end, **stored.get("expiring", {})}
    expiring = {old: min(at, end) for old, at in ends.items() if min(at, end) > now.timestamp()}
    return {**generate(), "expiring": expiring}


def valid_at(stored: Mapping[str, Any], now: datetime) -> list[str]:
    """Return the secrets that sign a request, newest first."""
    earlier = [old for old, end in stored.get("expiring", {}).items() if end > now.timestamp()]
    return [stored["secret"], *earlier]
