"""Encrypts and decrypts personal data, and computes its blind indexes."""

import secrets
from collections.abc import Mapping
from typing import NotRequired, TypedDict, cast

import orjson
from cryptography.fernet import InvalidToken
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.hmac import HMAC
from sqlalchemy import LargeBinary, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, Database, insert_ignore
from infra.errors import Unavailable
from infra.security.encryption import Cipher, KeyData, Kind, Record


class BlindIndex:
    """Computes keyed hashes, so encrypted personal data can be looked up by exact value."""

    def __init__(self, key: bytes) -> None:
        # Copying a keyed HMAC takes a third of the time of setting one up.
        self._keyed = HMAC(key, SHA256())

    def index(self, kind: str, value: str) -> bytes:
        """Return the 32-byte HMAC of `value`.

        `kind` is a prefix, so equal values of different kinds get different hashes.
        """
        mac = self._keyed.copy()
        mac.update(f"{kind}:{value}".encode())
        return mac.finalize()


class WrongDataKey(Unavailable):
    """No configured key decrypts the stored data."""

    def __init__(self) -> None:
        super().__init__(
            "The data key does not decrypt the register. Set SAMTAL_DATA_KEY or "
            "SAMTAL_DATA_KEY_FILE to the keys that encrypted it, or restore secrets.json if it had "
            "them. Then start again."
        )


class BlindKey(Base):
    """The key for blind indexes, encrypted with one of the data encryption keys.

    There is one row for each data encryption key in use. The rows therefore show which keys are
    needed to read the database.
    """

    __tablename__ = "blind_key"

    id: Mapped[int] = mapped_column(primary_key=True)
    sealed: Mapped[bytes] = mapped_column(LargeBinary)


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
        return _decrypt(self._cipher, kind, encrypted) if encrypted else cast("Kind", {})

    def index(self, kind: str, value: str) -> bytes:
        """Return the value's blind index, which allows lookups without decrypting."""
        return self._blind_index.index(kind, value)

    def digest(self, kind: str, request: Mapping[str, object]) -> bytes:
        """Return a keyed hash of the request and its sender, for detecting replays.

        The hash differs for each sender. Otherwise an attacker could send a guess at someone else's
        request, and learn that the guess was right when it is accepted as a replay.
        """
        content = {"sender": self._sender, "request": request}
        return self.index(
            f"request.{kind}", orjson.dumps(content, option=orjson.OPT_SORT_KEYS).decode()
        )


class Vaults:
    """Creates Vault objects, and generates the database's key for blind indexes on first use."""

    def __init__(self, cipher: Cipher, single_sign_on_field: str = "id") -> None:
        self._cipher = cipher
        self._single_sign_on_field = single_sign_on_field
        self._blind_index: BlindIndex | None = None

    def open(self, database: Database, sender: str = "") -> Vault:
        """Return a vault for `sender`.

        Call this outside a transaction, because the first call may start a transaction itself.
        """
        if self._blind_index is None:
            self._blind_index = BlindIndex(self._read_key(database))
        return Vault(self._cipher, self._blind_index, sender, self._single_sign_on_field)

    def _read_key(self, database: Database) -> bytes:
        while True:
            with database.read_only() as session:
                rows = session.execute(select(BlindKey.id, BlindKey.sealed)).all()
            copies = [_decrypt(self._cipher, KeyData, row.sealed) for row in rows]
            if any(self._cipher.is_current(row.sealed) for row in rows):
                return bytes.fromhex(copies[0]["key"])
            key = copies[0] if copies else KeyData(key=secrets.token_hex(32))
            sealed = self._cipher.encrypt(key)
            row_id = max((row.id for row in rows), default=0) + 1
            # Another process may insert this id first, so the next iteration re-reads the keys.
            with database.transaction() as session:
                insert_ignore(session, BlindKey, [{"id": row_id, "sealed": sealed}])


def check_key(session: Session, cipher: Cipher) -> None:
    """Raise WrongDataKey if the configured keys cannot decrypt all stored data.

    The check always passes if nothing has been encrypted yet.
    """
    for encrypted in session.scalars(select(BlindKey.sealed)).all():
        _decrypt(cipher, KeyData, encrypted)


def _decrypt(cipher: Cipher, kind: type[Kind], encrypted: bytes) -> Kind:
    try:
        return cipher.decrypt_as(kind, encrypted)
    except InvalidToken as error:
        raise WrongDataKey from error
