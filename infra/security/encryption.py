"""Encrypts personal data in the database, and makes blind indexes of it."""

import hmac
from collections.abc import Iterable
from typing import Any

import orjson
from cryptography.fernet import Fernet, InvalidToken, MultiFernet


class Cipher:
    """Encrypts with the first Fernet key, decrypts with any. A new key goes before the old ones."""

    def __init__(self, keys: Iterable[str]) -> None:
        fernets = [Fernet(key) for key in keys]
        self._fernet = MultiFernet(fernets)
        self._first = fernets[0]

    def encrypt(self, data: dict[str, Any]) -> bytes:
        """Encrypt a JSON object."""
        return self._fernet.encrypt(orjson.dumps(data))

    def decrypt(self, encrypted: bytes) -> dict[str, Any]:
        """The object that was encrypted; raises InvalidToken when no key fits."""
        data: dict[str, Any] = orjson.loads(self._fernet.decrypt(encrypted))
        return data

    def rotate(self, encrypted: bytes) -> bytes:
        """The same data, encrypted with the first key; unchanged if it already is.

        Raises InvalidToken when no key fits.
        """
        return encrypted if self.is_current(encrypted) else self._fernet.rotate(encrypted)

    def is_current(self, encrypted: bytes) -> bool:
        """Whether the first key encrypted it."""
        try:
            self._first.decrypt(encrypted)
        except InvalidToken:
            return False
        return True


class BlindIndex:
    """Keyed hashes of personal data: equal for equal values, and useless without the key."""

    def __init__(self, key: bytes) -> None:
        self._key = key

    def index(self, kind: str, value: str) -> bytes:
        """32 bytes. The same value of another kind has another index."""
        return hmac.digest(self._key, f"{kind}:{value}".encode(), "sha256")
