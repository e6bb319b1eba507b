"""Stores the keys for blind indexes, and opens a `Vault` with them.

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
from collections.abc import Sequence
from typing import TypedDict

from sqlalchemy import LargeBinary, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, Database, insert_ignore
from infra.security.encryption import Cipher
from services.membership.member_details.vault import BlindIndex, Vault, decrypt_or_refuse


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
            copies = [decrypt_or_refuse(cipher, IndexKeys, row.sealed) for row in rows]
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
    return decrypt_or_refuse(cipher, IndexKeys, sealed) if sealed else None


def store_index_keys(session: Session, cipher: Cipher, keys: IndexKeys) -> None:
    last_id = session.scalar(select(func.max(BlindKey.id))) or 0
    session.add(BlindKey(id=last_id + 1, sealed=cipher.encrypt(keys)))


def check_key(session: Session, cipher: Cipher) -> None:
    """Raise WrongDataKey if the configured keys cannot decrypt all stored data.

    The check always passes if nothing has been encrypted yet.
    """
    for encrypted in session.scalars(select(BlindKey.sealed)).all():
        decrypt_or_refuse(cipher, IndexKeys, encrypted)
