"""Signed tokens that let a member answer the survey. Creating a token stores nothing."""

import hmac
import re
import secrets
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Iterable
from hashlib import sha256
from uuid import UUID

from services.membership.member_details.vault import Vault

TOKEN = re.compile(r"[A-Za-z0-9_-]{64}")
"""A token's format: the wave's id, a nonce and a signature, 16 bytes each, in unpadded Base64."""


def new_token(vault: Vault, wave_id: UUID, unit: str) -> str:
    """Return a signed token that allows one answer to the survey wave, counted in `unit`."""
    content = wave_id.bytes + secrets.token_bytes(16)
    return urlsafe_b64encode(content + _sign(vault, content, unit)).decode()


def claimed_wave(token: str) -> UUID | None:
    """Return the id of the survey round in the token, without checking the token's signature."""
    return UUID(bytes=urlsafe_b64decode(token)[:16]) if TOKEN.fullmatch(token) else None


def signed_unit(vault: Vault, token: str, units: Iterable[str]) -> str | None:
    """Return which of `units` the token was signed for, or None if the signature is invalid."""
    decoded = urlsafe_b64decode(token)
    content = decoded[:32]
    signature = decoded[32:]
    matches = (
        unit for unit in units if hmac.compare_digest(_sign(vault, content, unit), signature)
    )
    return next(matches, None)


def hash_token(token: str) -> bytes:
    """Hash the token with SHA-256. Its random nonce makes a salt unnecessary."""
    return sha256(token.encode()).digest()


def _sign(vault: Vault, content: bytes, unit: str) -> bytes:
    return vault.index("panel_token", f"{content.hex()}/{unit}")[:16]
