"""Receipts last for two days, and an erasure empties them. The routes' tests show their use."""

from datetime import timedelta
from uuid import UUID, uuid4

from sqlalchemy import select

from infra.database.receipts import (
    Receipt,
    ReceiptMention,
    claim_key,
    delete_expired_receipts,
    erase_receipts,
    fill_receipt,
)
from infra.localisation import clock


def store(session, key, *mentioned_ids):
    fill_receipt(session, claim_key(session, key), b"answer", mentioned_ids)


def test_key_is_free_again_after_two_days(database, monkeypatch):
    now = clock.now()
    with database.transaction() as session:
        store(session, b"key", uuid4())

        monkeypatch.setattr(clock, "now", lambda: now + timedelta(hours=47, minutes=59))
        delete_expired_receipts(session)
        assert claim_key(session, b"key").content == b"answer"

        monkeypatch.setattr(clock, "now", lambda: now + timedelta(hours=48, minutes=1))
        delete_expired_receipts(session)
        assert session.scalars(select(ReceiptMention)).all() == []
        assert isinstance(claim_key(session, b"key"), UUID)


def test_erasure_empties_only_the_receipts_that_mention_the_person(database):
    anna, bo, activity = uuid4(), uuid4(), uuid4()
    with database.transaction() as session:
        store(session, b"anna's", anna, activity)
        store(session, b"bo's", bo, activity)

        erase_receipts(session, anna)

        contents = dict(session.execute(select(Receipt.key_index, Receipt.content)).all())
        assert contents == {b"anna's": None, b"bo's": b"answer"}
        assert sorted(session.scalars(select(ReceiptMention.mentioned_id))) == sorted(
            [bo, activity]
        )
