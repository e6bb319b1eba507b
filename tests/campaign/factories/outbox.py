"""Reads the events that a test has published."""

import json
from typing import Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.outbox import OutboxRow
from tests.support.changed_records import OTHER_EVENTS


def published_events(
    source: Session | Database, *names: str, skip: int = 0
) -> list[tuple[str, dict[str, Any]]]:
    """Return (name, data) for each event that a use case has published, oldest first.

    The `skip` argument is the number of initial events to ignore. If event names are given, the
    remaining events are filtered by name.
    """
    if isinstance(source, Database):
        with source.read_only() as session:
            return published_events(session, *names, skip=skip)
    source.flush()
    rows = source.scalars(OTHER_EVENTS.offset(skip))
    return [(r.name, json.loads(r.body)["data"]) for r in rows if not names or r.name in names]


def published_names(source: Session | Database) -> list[str]:
    return [name for name, _ in published_events(source)]


def published_data(source: Session | Database, name: str) -> list[dict[str, Any]]:
    return [data for _, data in published_events(source, name)]


def clear_outbox(database: Database) -> None:
    with database.transaction() as session:
        session.execute(delete(OutboxRow))
