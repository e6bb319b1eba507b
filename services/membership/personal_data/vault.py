"""Encrypts and decrypts personal data, and makes its blind indexes."""

import secrets
from collections.abc import Mapping
from typing import Any, TypedDict

import orjson
from sqlalchemy import LargeBinary, select
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Database, insert_ignore
from infra.security.encryption import BlindIndex, Cipher


class BlindKey(Base):
    """The encrypted key of the blind indexes; one row."""

    __tablename__ = "blind_key"

    id: Mapped[int] = mapped_column(primary_key=True)
    sealed: Mapped[bytes] = mapped_column(LargeBinary)


class UnionData(TypedDict):
    """The encrypted data about a member's union, as JSON."""

    organisation: str
    official: bool
    consent_at: str


class PersonalData(TypedDict, total=False):
    """A member's encrypted data, as JSON; empty once the member is erased."""

    name: str
    email: str | None
    phone: str | None
    personal_number: str | None
    birth_date: str | None
    union: UnionData | None
    affiliations: list[str]
    member_number: str | None
    gender: str | None


class Vault:
    """`sender` is the subject and the unit of the caller's token; jobs and commands have none."""

    def __init__(self, cipher: Cipher, blind_index: BlindIndex, sender: str = "") -> None:
        self._cipher = cipher
        self._blind_index = blind_index
        self._sender = sender

    def encrypt(self, data: Mapping[str, object]) -> bytes:
        return self._cipher.encrypt(dict(data))

    def decrypt(self, encrypted: bytes) -> Any:
        """An empty object for erased data. Raises InvalidToken if no key fits."""
        return self._cipher.decrypt(encrypted) if encrypted else {}

    def index(self, kind: str, value: str) -> bytes:
        """The blind index of a value, by which encrypted data can be found."""
        return self._blind_index.index(kind, value)

    def digest(self, kind: str, request: Mapping[str, object]) -> bytes:
        """Identifies a request and its sender, without storing its content.

        Only the sender can replay it. Others would learn from a match what is encrypted.
        """
        content = {"sender": self._sender, "request": request}
        return self.index(
            f"request.{kind}", orjson.dumps(content, option=orjson.OPT_SORT_KEYS).decode()
        )


class Vaults:
    """Opens the vault of a database. The first call creates the key of its blind indexes."""

    def __init__(self, cipher: Cipher) -> None:
        self._cipher = cipher
        self._blind_index: BlindIndex | None = None

    def open(self, database: Database, sender: str = "") -> Vault:
        """Call it outside a transaction: the first call may need one of its own."""
        if self._blind_index is None:
            self._blind_index = BlindIndex(self._read_key(database))
        return Vault(self._cipher, self._blind_index, sender)

    def _read_key(self, database: Database) -> bytes:
        query = select(BlindKey.sealed)
        with database.read_only() as session:
            encrypted = session.scalar(query)
        if encrypted is None:
            new_key = self._cipher.encrypt({"key": secrets.token_hex(32)})
            with database.transaction() as session:
                insert_ignore(session, BlindKey, [{"id": 1, "sealed": new_key}])
                encrypted = session.scalars(query).one()
        return bytes.fromhex(self._cipher.decrypt(encrypted)["key"])
