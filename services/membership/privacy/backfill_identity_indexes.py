"""Backfills blind indexes for members who joined before the indexes were introduced."""

from collections.abc import Iterator, Sequence
from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, Row, and_, func, select
from sqlalchemy.orm import Session

from infra.database import Database, for_update, update_all
from services.membership.members.field_rules import PERSONAL_FIELDS
from services.membership.members.identity_indexes import (
    IDENTIFYING_INDEXES,
    LIKELY_INDEXES,
    identity_indexes_of,
)
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault

BATCH_SIZE = 500


def count_without_indexes(session: Session) -> int:
    return session.scalar(select(func.count()).where(_has_no_index())) or 0


def backfill_indexes(database: Database, vault: Vault) -> Iterator[int]:
    """Add blind indexes to members who have none, yielding the size of each batch.

    The backfill can safely be interrupted and restarted.
    """
    last_id = UUID(int=0)
    while True:
        with database.transaction() as session:
            members = _index_batch(session, vault, last_id)
        yield len(members)
        if len(members) < BATCH_SIZE:
            return
        last_id = members[-1].id


def _index_batch(session: Session, vault: Vault, last_id: UUID) -> Sequence[Row[UUID, bytes]]:
    query = select(Member.id, Member.personal).where(_has_no_index(), Member.id > last_id)
    batch = query.order_by(Member.id).limit(BATCH_SIZE)
    members = session.execute(for_update(session, batch)).all()
    indexes = {}
    for member in members:
        personal: Any = dict.fromkeys(PERSONAL_FIELDS) | vault.decrypt(member.personal)
        indexes[member.id] = identity_indexes_of(vault, personal)
    rows = [{"id": member_id, **values} for member_id, values in indexes.items()]
    update_all(session, Member, rows, *IDENTIFYING_INDEXES, *LIKELY_INDEXES)
    return members


def _has_no_index() -> ColumnElement[bool]:
    no_index = (getattr(Member, name).is_(None) for name in IDENTIFYING_INDEXES + LIKELY_INDEXES)
    # Merged and erased members must not have blind indexes.
    return and_(Member.status.in_(("member", "left")), *no_index)
