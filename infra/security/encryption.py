"""Encrypts personal data for storage."""

from collections.abc import Iterable
from typing import Any

import orjson
from cryptography.fernet import Fernet, InvalidToken, MultiFernet


class Cipher:
    """Encrypts with the first Fernet key and decrypts with any. List the newest key first."""

    def __init__(self, keys: Iterable[str]) -> None:
        fernets = [Fernet(key) for key in keys]
        self._fernet = MultiFernet(fernets)
        self._first = fernets[0]

    def encrypt(self, data: dict[str, Any]) -> bytes:
        """Encrypt a JSON object."""
        return self._fernet.encrypt(orjson.dumps(data))

    def encrypt_undated(self, data: dict[str, Any]) -> bytes:
        """As `encrypt`, but without the time, which Fernet stores in the clear."""
        return self._fernet.encrypt_at_time(orjson.dumps(data), 0)

    def decrypt(self, encrypted: bytes) -> dict[str, Any]:
        """Decrypt a JSON object. Raises InvalidToken if no key can decrypt it."""
        data: dict[str, Any] = orjson.loads(self._fernet.decrypt(encrypted))
        return data

    def rotate(self, encrypted: bytes) -> bytes:
        """Re-encrypt the data with the newest key, if it uses an older one.

        Raises InvalidToken if no key can decrypt it.
        """
        return encrypted if self.is_current(encrypted) else self._fernet.rotate(encrypted)

    def is_current(self, encrypted: bytes) -> bool:
        """Whether the data was encrypted with the newest key."""
        try:
            self._first.decrypt(encrypted)
        except InvalidToken:
            return False
        return True
