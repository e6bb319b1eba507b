"""Replaces the key for blind indexes, so that a stolen data key no longer finds anybody.

The index keys are stored encrypted with the data key, so a thief of the data key has them too. When
the operator replaces the data key, `next_index_keys` adds an index key. `advance_indexes` then
hashes every stored index once more, with that key: hash(k1, value) becomes
hash(k2, hash(k1, value)). This needs no original values, so it also works for erased people.
"""

from collections.abc import Sequence
from typing import Any

from sqlalchemy import ColumnElement, and_, delete, inspect, select, text, true, update
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.database import Base, insert_all, update_all
from infra.database.receipts import Receipt
from infra.security.encryption import Cipher
from services.membership.importing.erasure import ROW_INDEXES
from services.membership.importing.stored_rows import ImportRow, findings_of
from services.membership.importing.totals import id_of
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.models import Signature
from services.membership.joining.prospects.models import InterestSubmission, Prospect
from services.membership.member_details.attempts import FormAttempt
from services.membership.member_details.bounces import BouncedAddress
from services.membership.member_details.erased_people import ErasedIndex
from services.membership.member_details.identities import IDENTIFYING_INDEXES, LIKELY_INDEXES
from services.membership.member_details.index_keys import (
    IndexKeys,
    blind_index_of_keys,
    fingerprint,
    read_index_keys,
    store_index_keys,
)
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import NameWord, ProspectNameWord
from services.membership.member_details.vault import INDEX_BYTES, BlindIndex, Vault
from services.membership.organisation.contact_addresses import ContactAddress
from services.membership.organisation.support import SupportAgreement
from services.membership.register.fee_system.changes import PLAIN_FIELDS, UnsentChange
from services.membership.register.fee_system.retired_numbers import RETIRED_NUMBERS
from services.membership.roles.nominees import Nomination

INDEXED_COLUMNS: dict[type[Base], tuple[str, ...]] = {
    Member: ("digest", *IDENTIFYING_INDEXES, *LIKELY_INDEXES),
    ErasedIndex: ("blind_index",),
    Prospect: ("digest", "email_index", "phone_index", "mailbox_index", "first_name_index"),
    InterestSubmission: ("person_index",),
    Application: (
        "email_index",
        "first_name_index",
        "mailbox_index",
        "client_index",
        "sign_in_index",
    ),
    Signature: ("mailbox_index", "signer_index", "email_index", "first_name_index"),
    FormAttempt: ("blind_index",),
    ContactAddress: ("email_index",),
    SupportAgreement: ("digest",),
    Nomination: ("digest", "first_name_index", "last_name_index"),
    ImportRow: ROW_INDEXES,
    Receipt: ("key_index",),
}
"""The columns that store a result of `Vault.index` or `Vault.digest`, outside the primary key."""

INDEXED_PRIMARY_KEYS: dict[type[Base], tuple[str, ColumnElement[bool]]] = {
    NameWord: ("blind_index", true()),
    ProspectNameWord: ("blind_index", true()),
    BouncedAddress: ("email_index", true()),
    # `former` is the old value of a member's field. It is a hash except for these fields.
    UnsentChange: ("former", UnsentChange.field.not_in((*PLAIN_FIELDS, RETIRED_NUMBERS))),
}
"""The primary key columns that store such a result, each with a condition on the rows.

The other columns of each primary key begin with the id of the member or prospect.
"""

BATCH_SIZE = 2000


def next_index_keys(session: Session, cipher: Cipher) -> IndexKeys | None:
    """Return the index keys with a new one added, or None if the data key is still the same.

    The new key is derived from the current data key. Rotating a restored backup therefore gives the
    same key as rotating the original did. Links that depend on the key, such as members' personal
    links, therefore still work if they were made between the first rotation and the restore.
    """
    stored = read_index_keys(session, cipher)
    if stored is None or stored["data_key"] == fingerprint(cipher):
        return None
    key = cipher.derive(f"blind index after {stored['keys'][-1]}")
    return IndexKeys(keys=[*stored["keys"], key], data_key=fingerprint(cipher))


def advance_indexes(session: Session, cipher: Cipher, keys: IndexKeys) -> None:
    """Store `keys`, which must begin with the stored keys, and hash every index with the rest.

    Everything happens in the caller's transaction, so an interruption changes nothing. The
    membership service must be stopped, because it keeps the keys in memory.
    """
    if session.get_bind().dialect.name == "postgresql":
        # A service that starts now must wait for the new keys.
        session.execute(text("LOCK TABLE blind_key"))
    stored = read_index_keys(session, cipher)
    stored_count = len(stored["keys"]) if stored else 0
    added = keys["keys"][stored_count:]
    if not added:
        return
    hasher = blind_index_of_keys(added)
    for model, names in INDEXED_COLUMNS.items():
        _rehash_columns(session, hasher, model, names)
    for model, (name, condition) in INDEXED_PRIMARY_KEYS.items():
        _rehash_primary_key(session, hasher, model, name, condition)
    # These hashes serve an undo on the day of the edit, and are useless under another key.
    edited_condition = Member.before_edits.is_not(None)
    session.execute(update(Member).where(edited_condition).values(before_edits=None))
    _renew_finding_ids(session, Vault(cipher, blind_index_of_keys(keys["keys"])))
    store_index_keys(session, cipher, keys)


def _rehash(hasher: BlindIndex, stored: bytes | str | None) -> bytes | str | None:
    """Hash a stored index once more.

    Most are 32 bytes. A text column has the index in hexadecimal, and `ImportRow.name_index` has
    the indexes of all of a name's words, sorted and joined.
    """
    if not stored:
        return stored
    if isinstance(stored, str):
        return hasher.hash(bytes.fromhex(stored)).hex()
    starts = range(0, len(stored), INDEX_BYTES)
    return b"".join(sorted(hasher.hash(stored[at : at + INDEX_BYTES]) for at in starts))


def _rehash_columns(
    session: Session, hasher: BlindIndex, model: type[Base], names: Sequence[str]
) -> None:
    (id_column,) = inspect(model).primary_key
    all_rows = select(id_column, *(getattr(model, name) for name in names)).order_by(id_column)
    remaining = all_rows
    while rows := session.execute(remaining.limit(BATCH_SIZE)).mappings().all():
        changes = [{**row, **{name: _rehash(hasher, row[name]) for name in names}} for row in rows]
        update_all(session, model, changes, *names)
        remaining = all_rows.where(id_column > rows[-1][id_column.name])


def _rehash_primary_key(
    session: Session,
    hasher: BlindIndex,
    model: type[Base],
    name: str,
    condition: ColumnElement[bool],
) -> None:
    """Delete the rows and insert them again, because a bulk update cannot change a primary key."""
    columns: list[Any] = list(inspect(model).columns)
    # Work person by person, because a large register's name words do not all fit in memory.
    other_names = [column.name for column in inspect(model).primary_key if column.name != name]
    person_id = getattr(model, other_names[0])
    ids = session.scalars(select(person_id).where(condition).distinct()).all()
    for part in in_chunks(ids, BATCH_SIZE):
        in_part_condition = and_(condition, person_id.in_(part))
        rows = session.execute(select(*columns).where(in_part_condition)).mappings().all()
        session.execute(delete(model).where(in_part_condition))
        insert_all(session, model, [{**row, name: _rehash(hasher, row[name])} for row in rows])


def _renew_finding_ids(session: Session, vault: Vault) -> None:
    """Compute the ids of the imported rows' findings (warnings and questions) from scratch.

    An id is only the beginning of a blind index, so it cannot be hashed once more like the others.
    """
    ids = session.scalars(select(ImportRow.id).where(ImportRow.finding_ids != "")).all()
    for part in in_chunks(ids, BATCH_SIZE):
        for row in session.scalars(select(ImportRow).where(ImportRow.id.in_(part))):
            finding_keys = {finding.key for finding in findings_of(row.read_content(vault))}
            row.finding_ids = " ".join(id_of(vault, key) for key in finding_keys)
        session.flush()
