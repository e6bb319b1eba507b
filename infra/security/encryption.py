"""Encrypts personal data for storage."""

import hmac
from collections.abc import Iterable
from typing import ClassVar, Protocol, TypedDict, TypeVar, cast

import orjson
from cryptography.fernet import Fernet, InvalidToken, MultiFernet


class Record(Protocol):
    """A type that matches any TypedDict, but not a plain dict."""

    __required_keys__: ClassVar[frozenset[str]]


Kind = TypeVar("Kind", bound=Record)


class KeyData(TypedDict):
    """Wraps a cryptographic key in a dict, so that `Cipher` can encrypt it for storage."""

    key: str


class Cipher:
    """Encrypts with the first Fernet key and decrypts with any. List the newest key first."""

    def __init__(self, keys: Iterable[str]) -> None:
        self._keys = list(keys)
        fernets = [Fernet(key) for key in self._keys]
        self._fernet = MultiFernet(fernets)
        self._first = fernets[0]

    def encrypt(self, data: Record) -> bytes:
        """Encrypt a record as a JSON object."""
        return self._fernet.encrypt(orjson.dumps(data))

    def encrypt_undated(self, data: Record) -> bytes:
        """Encrypt a record, omitting the timestamp that Fernet would leave unencrypted."""
        return self._fernet.encrypt_at_time(orjson.dumps(data), 0)

    def decrypt(self, encrypted: bytes) -> object:
        """Decrypt a JSON object. Raises InvalidToken if no key can decrypt it."""
        return orjson.loads(self._fernet.decrypt(encrypted))

    def decrypt_as(self, kind: type[Kind], encrypted: bytes) -> Kind:
        """Decrypt a record that was encrypted as a `kind`. The fields are not validated."""
        return cast("Kind", self.decrypt(encrypted))

    def rotate(self, encrypted: bytes) -> bytes:
        """Re-encrypt the data with the newest key, if it uses an older one.

        Raises InvalidToken if no key can decrypt it.
        """
        return encrypted if self.is_current(encrypted) else self._fernet.rotate(encrypted)

    def derive(self, label: str) -> str:
        """Derive a secret from the newest key and `label`, as 64 hexadecimal digits."""
        return self.derive_all(label)[0]

    def derive_all(self, label: str) -> list[str]:
        """Derive a secret from each key, the newest first, to find values stored under any key."""
        return [hmac.digest(key.encode(), label.encode(), "sha256").hex() for key in self._keys]

    def is_current(self, encrypted: bytes) -> bool:
        """Whether the data was encrypted with the newest key."""
        try:
            self._first.decrypt(encrypted)
        except InvalidToken:
            return False
        return True
