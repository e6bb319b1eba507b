"""Announces changes to the records that other systems keep copies of.

Just before a transaction commits, each record that it changed gets one event with only the id.
"""

from collections import defaultdict
from collections.abc import Callable
from dataclasses import fields
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import event, inspect, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.core.chunks import in_chunks
from infra.database.bulk import STATEMENT_ROWS
from infra.database.changes import CHANGED, track_changes
from infra.database.engine import WriteSession
from infra.events import outbox
from infra.events.event import DomainEvent


class _Announcement(NamedTuple):
    event_of: Callable[[UUID], DomainEvent]
    secret_column: InstrumentedAttribute[bool] | None


_ANNOUNCEMENTS: dict[type[Any], _Announcement] = {}


def announce_changes(
    model: type[Any],
    event_of: Callable[[UUID], DomainEvent],
    response: type[Any],
    *,
    also: tuple[str, ...] = (),
    unless: InstrumentedAttribute[bool] | None = None,
    inserts: bool = True,
) -> None:
    """Publish `event_of(id)` whenever a row is added, deleted, or changed in what `response` shows.

    `response` is the dataclass with which the API returns the record, such as an activity.

    A column is shown if `response` has a field of its name, or if it is in `also`. Rows where
    `unless` is true are never announced. Turn off `inserts` if another event announces new rows.
    """
    shown = [field.name for field in fields(response) if field.name in inspect(model).columns]
    track_changes(model, model.id, *shown, *also, inserts=inserts)
    _ANNOUNCEMENTS[model] = _Announcement(event_of, secret_column=unless)


@event.listens_for(WriteSession, "before_commit")
def _publish_changes(session: Session) -> None:
    if session.in_nested_transaction():
        return
    session.flush()
    changed: dict[type[Any], set[UUID]] = defaultdict(set)
    for _savepoint, model, ids in session.info.pop(CHANGED, ()):
        changed[model] |= ids
    events: list[DomainEvent] = []
    for model, (event_of, secret_column) in _ANNOUNCEMENTS.items():
        # The events are sorted, so that their order says nothing about what was done.
        for part in in_chunks(sorted(changed[model]), STATEMENT_ROWS):
            secret: set[UUID] = set()
            if secret_column is not None:
                secret.update(
                    session.scalars(select(model.id).where(model.id.in_(part), secret_column))
                )
            events += [event_of(record_id) for record_id in part if record_id not in secret]
    outbox.append(session, *events)
