"""Blind indexes, which find encrypted personal data without decrypting it."""

import hmac


class BlindIndex:
    """Computes keyed hashes, so encrypted personal data can be looked up by exact value."""

    def __init__(self, key: bytes) -> None:
        self._key = key

    def index(self, kind: str, value: str) -> bytes:
        """Return the 32-byte HMAC of `value`.

        `kind` is a prefix, so equal values of different kinds get different hashes.
        """
        return hmac.digest(self._key, f"{kind}:{value}".encode(), "sha256")
