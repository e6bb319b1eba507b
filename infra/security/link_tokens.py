"""Link tokens: secrets in URLs, for clients that cannot send an access token.

A link token is shown once, and only its hash is stored.
"""

import hashlib
import secrets

TOKEN_BYTES = 24


def new_token() -> str:
    return secrets.token_urlsafe(TOKEN_BYTES)


def digest(token: str) -> bytes:
    """Return the hash under which a link token is stored."""
    return hashlib.sha256(token.encode()).digest()
