"""Encrypts and decrypts personal data, and computes its blind indexes.

There are two kinds of key. A *data key* comes from the settings, and encrypts (`Cipher`). The
*index keys* compute hashes (`BlindIndex`). They are stored in the table `BlindKey`, encrypted with
a data key. `Vaults` reads them once, and gives each request a `Vault`, which can do both things.

For example, when the operator replaces the data key A with B, the table gets these rows:

    row   added by                     encrypted with   index keys
    1     the first start              A                k1
    2     the first start with B       B                k1
    3     the rotation of the keys     B                k1, k2

The rotation also encrypts row 1 and all other data with B. Afterwards, a value's blind index is
hash(k2, hash(k1, value)), so a thief who has A, and therefore k1, can no longer compute it.
"""

import secrets
from collections.abc import Mapping, Sequence
from typing import NotRequired, TypedDict, cast

import orjson
from cryptography.fernet import InvalidToken
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.hmac import HMAC
from sqlalchemy import LargeBinary, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Unavailable
from infra.database import Base, Database, insert_ignore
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


class IndexKeys(TypedDict):
    """The keys for blind indexes, in hexadecimal, oldest first.

    `data_key` is the fingerprint of the data encryption key that was current when the last of
    `keys` was added. If it differs from the current key's, a new index key is due.
    """

    keys: list[str]
    data_key: str


class BlindKey(Base):
    """The IndexKeys, encrypted with one of the data encryption keys.

    There is at least one row for each data encryption key in use. The rows therefore show which
    keys are needed to read the database. The row with the highest id has all the index keys.
    """

    __tablename__ = "blind_key"

    id: Mapped[int] = mapped_column(primary_key=True)
    sealed: Mapped[bytes] = mapped_column(LargeBinary)


LATEST_KEYS = select(BlindKey.sealed).order_by(BlindKey.id.desc()).limit(1)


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
        return _decrypt(self._cipher, kind, encrypted) if encrypted else cast("Kind", {})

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
            self._blind_index = blind_index_of_keys(self._load_keys(database)["keys"])
        return Vault(self._cipher, self._blind_index, sender, self._single_sign_on_field)

    def open_in(self, session: Session) -> Vault:
        """Return a vault for stored data inside a transaction. Unlike `open`, it writes nothing."""
        stored = read_index_keys(session, self._cipher)
        # Without stored keys, nothing has been indexed yet, so a temporary key will do for reading.
        keys = stored["keys"] if stored else [secrets.token_hex(32)]
        return Vault(self._cipher, blind_index_of_keys(keys), "", self._single_sign_on_field)

    def _load_keys(self, database: Database) -> IndexKeys:
        """Return the index keys, once a row holds them encrypted with the current data key."""
        cipher = self._cipher
        while True:
            with database.read_only() as session:
                rows = session.execute(select(BlindKey.id, BlindKey.sealed).order_by("id")).all()
            copies = [_decrypt(cipher, IndexKeys, row.sealed) for row in rows]
            if any(cipher.is_current(row.sealed) for row in rows):
                return copies[-1]
            if copies:  # The data key is new.
                keys = copies[-1]
            else:  # The database is new.
                keys = IndexKeys(keys=[secrets.token_hex(32)], data_key=fingerprint(cipher))
            sealed = cipher.encrypt(keys)
            row_id = max((row.id for row in rows), default=0) + 1
            # Another process may insert this id first, so the next iteration re-reads the keys.
            with database.transaction() as session:
                insert_ignore(session, BlindKey, [{"id": row_id, "sealed": sealed}])


def blind_index_of_keys(keys: Sequence[str]) -> BlindIndex:
    return BlindIndex(*map(bytes.fromhex, keys))


def fingerprint(cipher: Cipher) -> str:
    """Return a value that identifies the current data encryption key without revealing it."""
    return cipher.derive("fingerprint")


def read_index_keys(session: Session, cipher: Cipher) -> IndexKeys | None:
    """Return the keys for blind indexes, or None if nothing has been indexed yet."""
    sealed = session.scalar(LATEST_KEYS)
    return _decrypt(cipher, IndexKeys, sealed) if sealed else None


def store_index_keys(session: Session, cipher: Cipher, keys: IndexKeys) -> None:
    last_id = session.scalar(select(func.max(BlindKey.id))) or 0
    session.add(BlindKey(id=last_id + 1, sealed=cipher.encrypt(keys)))


def check_key(session: Session, cipher: Cipher) -> None:
    """Raise WrongDataKey if the configured keys cannot decrypt all stored data.

    The check always passes if nothing has been encrypted yet.
    """
    for encrypted in session.scalars(select(BlindKey.sealed)).all():
        _decrypt(cipher, IndexKeys, encrypted)


def _decrypt(cipher: Cipher, kind: type[Kind], encrypted: bytes) -> Kind:
    try:
        return cipher.decrypt_as(kind, encrypted)
    except InvalidToken as error:
        raise WrongDataKey from error
