"""Secret keys in URLs, for clients that cannot send a token.

A key is shown once, and only its hash is stored.
"""

import hashlib
import secrets

KEY_BYTES = 24


def new_key() -> str:
    return secrets.token_urlsafe(KEY_BYTES)


def digest(key: str) -> bytes:
    """Return the hash under which `key` is stored."""
    return hashlib.sha256(key.encode()).digest()
