"""Re-encrypts this service's data with the current key. For blind indexes, see `index_rotation`."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, cast

from cryptography.fernet import InvalidToken
from sqlalchemy import func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.database import Base, Database, update_all
from infra.database.receipts import Receipt
from infra.security.encryption import Cipher
from services.membership.importing.memory import ImportMemory
from services.membership.importing.models import Import
from services.membership.importing.pieces import ImportPiece
from services.membership.importing.stored_rows import ImportRow
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.models import Signature
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.index_keys import BlindKey, Vaults
from services.membership.member_details.member import Member
from services.membership.member_details.officer_names import OfficerName
from services.membership.member_details.vault import WrongDataKey
from services.membership.organisation.contact_addresses import ContactAddress
from services.membership.organisation.support import SupportAgreement
from services.membership.register.address_models import (
    AddressRequest,
    MembershipNotice,
    SignInChange,
)
from services.membership.register.fee_system.retired_numbers import RetiredNumber
from services.membership.register.merging.snapshots import MergeDetails
from services.membership.roles.nominees import Nomination

ENCRYPTED_COLUMNS: tuple[InstrumentedAttribute[Any], ...] = (
    Member.personal,
    Prospect.personal,
    Application.personal,
    Signature.personal,
    SupportAgreement.text,
    ContactAddress.content,
    Nomination.content,
    MergeDetails.details,
    RetiredNumber.content,
    OfficerName.name,
    SignInChange.former,
    AddressRequest.wanted,
    MembershipNotice.address,
    Import.details,
    ImportMemory.content,
    ImportPiece.content,
    ImportRow.content,
    Receipt.content,
    # Rotate this column last. The service checks its keys against it at startup, so the old key
    # remains required until rotation is complete.
    BlindKey.sealed,
)
"""The columns that key rotation re-encrypts. Each one's table must have the primary key `id`."""

BATCH_SIZE = 500
"""Rows per transaction. Small batches keep row locks short."""


@dataclass(frozen=True)
class RotatedBatch:
    """The result of re-encrypting one batch of rows.

    `renewed` counts the re-encrypted rows. `unreadable` counts rows that no key can decrypt.
    """

    column: str
    rows: int
    renewed: int
    unreadable: int


def count_encrypted_rows(session: Session) -> dict[str, int]:
    """Count the rows that rotation will visit, by "table.column". Empty values count too."""
    return {
        _name(column): session.scalar(select(func.count()).select_from(column.class_)) or 0
        for column in ENCRYPTED_COLUMNS
    }


def rotate_rows(database: Database, cipher: Cipher) -> Iterator[RotatedBatch]:
    """Re-encrypt rows with the current (first configured) key, one batch at a time.

    Each batch is committed before it is yielded, so rotation can be interrupted and restarted while
    other transactions write. Rows that no key can decrypt are counted and left unchanged.
    """
    _record_current_key(database, cipher)
    for column in ENCRYPTED_COLUMNS:
        row_id = column.class_.id
        first_rows = select(row_id, column).order_by(row_id).limit(BATCH_SIZE)
        query = first_rows
        while True:
            with database.transaction() as session:
                rows = session.execute(query.with_for_update()).all()
                batch = _rotate(session, cipher, column, [(row[0], row[1]) for row in rows])
            yield batch
            if len(rows) < BATCH_SIZE:
                break
            query = first_rows.where(row_id > rows[-1][0])


def _record_current_key(database: Database, cipher: Cipher) -> None:
    """Record that the current encryption key is in use, so that the service requires it to start.

    Opening a vault does that, by adding a BlindKey row. Does nothing if no data is encrypted yet.
    """
    with database.read_only() as session:
        stored_key_count = session.scalar(select(func.count()).select_from(BlindKey))
    if stored_key_count:
        # Ignore a wrong key here, because each batch reports its unreadable rows.
        with suppress(WrongDataKey):
            Vaults(cipher).open(database)


def _rotate(
    session: Session,
    cipher: Cipher,
    column: InstrumentedAttribute[Any],
    rows: list[tuple[Any, bytes | None]],
) -> RotatedBatch:
    changes = []
    unreadable = 0
    for row_id, encrypted in rows:
        if not encrypted:  # The value was erased, or never set.
            continue
        try:
            renewed = cipher.rotate(encrypted)
        except InvalidToken:
            unreadable += 1
        else:
            if renewed != encrypted:
                changes.append({"id": row_id, column.key: renewed})
    # The decrypted values stay the same, so `watched=False` publishes no change events.
    update_all(session, cast("type[Base]", column.class_), changes, column.key, watched=False)
    return RotatedBatch(_name(column), len(rows), len(changes), unreadable)


def _name(column: InstrumentedAttribute[Any]) -> str:
    return f"{column.class_.__tablename__}.{column.key}"
