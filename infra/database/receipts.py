"""Stores a receipt for each write that a system has sent with an `Idempotency-Key`.

A receipt is written in the write's own transaction, so either both are stored or neither is.
`infra/transport/api/repetitions.py` decides what it contains, and answers repetitions from it.
"""

from collections.abc import Collection
from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey, Index, LargeBinary, bindparam, delete, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.ids import new_id
from infra.database.bulk import insert_all, insert_ignore
from infra.database.change_log import IS_SIDE_EFFECT
from infra.database.clock_leaps import misdated_condition
from infra.database.columns import Base, UtcDateTime
from infra.database.job_records import take_batch
from infra.database.queries import among_condition
from infra.localisation import clock
from infra.programme.retention import RETENTION

RECEIPTS_PER_BATCH = 2000


class Receipt(Base):
    """`key_index` is a hash of the system's name and its key. An erasure sets `content` to None."""

    __tablename__ = "receipt"
    __table_args__ = (
        Index("receipt_by_key", "key_index", unique=True),
        Index("receipt_by_time", "created_at"),
        {"info": {IS_SIDE_EFFECT: True}},
    )

    id: Mapped[UUID] = mapped_column(primary_key=True)
    key_index: Mapped[bytes] = mapped_column(LargeBinary)
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    content: Mapped[bytes | None] = mapped_column(LargeBinary)


class ReceiptMention(Base):
    """An id that a receipt mentions, by which an erasure finds a person's receipts."""

    __tablename__ = "receipt_mention"
    __table_args__ = (
        Index("receipt_mention_by_id", "mentioned_id"),
        {"info": {IS_SIDE_EFFECT: True}},
    )

    receipt_id: Mapped[UUID] = mapped_column(
        ForeignKey("receipt.id", ondelete="CASCADE"), primary_key=True
    )
    mentioned_id: Mapped[UUID] = mapped_column(primary_key=True)


_STORE_CONTENT = update(Receipt).where(Receipt.id == bindparam("receipt_id"))


def claim_key(session: Session, key_index: bytes) -> UUID | Receipt:
    """Return the id of a new, empty receipt, or else the stored receipt that has this key.

    If another transaction has just claimed the key, this waits until that one has ended. Call it
    before taking any lock, so that the wait cannot deadlock.
    """
    receipt_id = new_id()
    empty = {"id": receipt_id, "key_index": key_index, "created_at": clock.now()}
    while not insert_ignore(session, Receipt, [empty]):
        # The stored receipt may expire between the two statements.
        if stored := session.scalar(select(Receipt).where(Receipt.key_index == key_index)):
            return stored
    return receipt_id


def fill_receipt(
    session: Session, receipt_id: UUID, content: bytes, mentioned_ids: Collection[UUID]
) -> None:
    session.connection().execute(_STORE_CONTENT, {"receipt_id": receipt_id, "content": content})
    mentions = [{"receipt_id": receipt_id, "mentioned_id": key} for key in mentioned_ids]
    insert_all(session, ReceiptMention, mentions)


def erase_receipts(session: Session, *person_ids: UUID) -> None:
    """Empty the receipts that mention these people. The keys stay, so no repetition is run."""
    mentions_condition = among_condition(session, ReceiptMention.mentioned_id, person_ids)
    ids = session.scalars(select(ReceiptMention.receipt_id).where(mentions_condition)).all()
    if not ids:
        return
    receipts = update(Receipt).where(among_condition(session, Receipt.id, ids))
    session.execute(receipts.values(content=None))
    mentions = delete(ReceiptMention)
    session.execute(mentions.where(among_condition(session, ReceiptMention.receipt_id, ids)))


def delete_expired_receipts(session: Session) -> bool:
    """Delete a batch of expired receipts. Returns whether more may remain."""
    is_old = Receipt.created_at < clock.now() - RETENTION.receipts
    expired = select(Receipt.id).where(is_old | misdated_condition(Receipt.created_at))
    ids = take_batch(session, expired.limit(RECEIPTS_PER_BATCH), id_column=Receipt.id)
    session.execute(delete(Receipt).where(among_condition(session, Receipt.id, ids)))
    return len(ids) == RECEIPTS_PER_BATCH
