"""Encrypts and decrypts personal data, and computes its blind indexes.

Each request gets a `Vault` from `index_keys.py`, which also explains the two kinds of key.
"""

from collections.abc import Mapping
from typing import NotRequired, TypedDict, cast

import orjson
from cryptography.fernet import InvalidToken
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.hmac import HMAC

from infra.core.errors import Unavailable
from infra.security.encryption import Cipher, Kind, Record

INDEX_BYTES = 32


class BlindIndex:
    """Computes keyed hashes, so encrypted personal data can be looked up by exact value.

    A value is hashed with each of `keys` in turn, oldest first. Key rotation adds a key, and hashes
    every stored index with it. That works without the original values, and afterwards the earlier
    keys alone are not enough to compute an index.
    """

    def __init__(self, *keys: bytes) -> None:
        self.keys = keys
        # Copying a keyed HMAC takes a third of the time of setting one up.
        self._keyed = [HMAC(key, SHA256()) for key in keys]

    def index(self, kind: str, value: str) -> bytes:
        """Return the 32-byte hash of `value`.

        `kind` is a prefix, so equal values of different kinds get different hashes.
        """
        return self.hash(f"{kind}:{value}".encode())

    def hash(self, data: bytes) -> bytes:
        """Hash `data` with each key in turn."""
        for keyed in self._keyed:
            mac = keyed.copy()
            mac.update(data)
            data = mac.finalize()
        return data


class WrongDataKey(Unavailable):
    """No configured key decrypts the stored data."""

    def __init__(self) -> None:
        super().__init__(
            "The data key does not decrypt the register. Set SAMTAL_DATA_KEY or "
            "SAMTAL_DATA_KEY_FILE to the keys that encrypted it, or restore secrets.json if it had "
            "them. Then start again."
        )


class UnionData(TypedDict):
    """A member's trade union details, stored as encrypted JSON."""

    organisation: str
    official: bool
    consent_at: str
    notice_version: NotRequired[int]


class PersonalData(TypedDict, total=False):
    """A member's personal data, stored as encrypted JSON. It is empty after erasure."""

    name: str
    email: str | None
    phone: str | None
    street: str | None
    postal_code: str | None
    city: str | None
    country: str | None
    language: str | None
    personal_number: str | None
    birth_date: str | None
    union: UnionData | None
    affiliations: list[str]
    member_number: str | None
    gender: str | None


class EmailData(TypedDict):
    """An e-mail address that is encrypted on its own."""

    email: str


class Vault:
    """Encrypts, decrypts and indexes personal data on behalf of one caller.

    `sender` is the subject and unit of the caller's token. It is empty for jobs and commands.
    `single_sign_on_field` is the member field that single sign-on accounts are matched on.
    """

    def __init__(
        self,
        cipher: Cipher,
        blind_index: BlindIndex,
        sender: str = "",
        single_sign_on_field: str = "id",
    ) -> None:
        self.single_sign_on_field = single_sign_on_field
        self._cipher = cipher
        self._blind_index = blind_index
        self._sender = sender

    def encrypt(self, data: Record) -> bytes:
        return self._cipher.encrypt(data)

    def decrypt(self, encrypted: bytes) -> PersonalData:
        """Decrypt a member's personal data, as `decrypt_as` does.

        Code that handles members and prospects alike can use this for both, because a prospect's
        record also has `name`, `email`, `phone` and `union`. A prospect's name may be None.
        """
        return self.decrypt_as(PersonalData, encrypted)

    def decrypt_as(self, kind: type[Kind], encrypted: bytes) -> Kind:
        """Decrypt a record into the TypedDict class `kind`. An erased record is an empty dict.

        Raises WrongDataKey if no configured key can decrypt it.
        """
        return decrypt_or_refuse(self._cipher, kind, encrypted) if encrypted else cast("Kind", {})

    def index(self, kind: str, value: str) -> bytes:
        """Return the value's blind index, which allows lookups without decrypting.

        A column that stores the result must be listed in `privacy/index_rotation.py`.
        """
        return self._blind_index.index(kind, value)

    def earlier(self) -> list["Vault"]:
        """Return the vault as it was before each key rotation, to recognise older ids and links.

        The old keys may have been stolen. Use these vaults only where a forged value does no harm,
        as in a recruiter's link, and never to grant access to a person's data.
        """
        keys = self._blind_index.keys
        return [
            Vault(self._cipher, BlindIndex(*keys[:count]), self._sender, self.single_sign_on_field)
            for count in range(1, len(keys))
        ]

    def digest(self, kind: str, request: Mapping[str, object]) -> bytes:
        """Return a keyed hash of the request and its sender, for detecting replays.

        The hash differs for each sender. Otherwise an attacker could send a guess at someone else's
        request, and learn that the guess was right when it is accepted as a replay.
        """
        content = {"sender": self._sender, "request": request}
        return self.index(
            f"request.{kind}", orjson.dumps(content, option=orjson.OPT_SORT_KEYS).decode()
        )


def decrypt_or_refuse(cipher: Cipher, kind: type[Kind], encrypted: bytes) -> Kind:
    try:
        return cipher.decrypt_as(kind, encrypted)
    except InvalidToken as error:
        raise WrongDataKey from error
