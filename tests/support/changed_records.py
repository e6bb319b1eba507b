"""Reads the events that only say that a record has changed."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.outbox import OutboxRow

RESOURCES = ("member", "role", "activity", "conversation", "session", "completion")
CHANGE_EVENT_CONDITION = OutboxRow.name.in_([f"{resource}_changed" for resource in RESOURCES])

OTHER_EVENTS = select(OutboxRow).where(~CHANGE_EVENT_CONDITION).order_by(OutboxRow.id)
"""The events that use cases publish themselves, oldest first."""


@contextmanager
def assert_announces(database: Database, *ids: UUID) -> Iterator[Session]:
    """Open a transaction, and check that it announces exactly these records, once each."""
    with database.transaction() as session:
        session.execute(delete(OutboxRow))
        yield session
    assert sorted(announced_ids(database)) == sorted(ids)


def announced_ids(database: Database) -> list[UUID]:
    with database.read_only() as session:
        bodies = session.scalars(select(OutboxRow.body).where(CHANGE_EVENT_CONDITION))
        return [
            UUID(record_id) for body in bodies for record_id in json.loads(body)["data"].values()
        ]
