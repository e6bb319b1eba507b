"""Transactional outbox: an event is published only if its transaction commits.

`append` writes events in the same transaction as the change they report. `sequence` moves committed
events to the feed and assigns their positions. Nothing else assigns positions, so they have no
gaps.
"""

from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime
from typing import cast
from uuid import UUID, uuid4

import structlog
from sqlalchemy import String, Table, Text, delete, func, insert, select, text, update
from sqlalchemy.event import listens_for
from sqlalchemy.orm import Mapped, Session, SessionTransaction, mapped_column

from infra.core.ids import new_id
from infra.database import Base, BigKey, UtcDateTime, insert_all, partitions
from infra.database.changes import CHANGED
from infra.events import epochs
from infra.events.event import DomainEvent, Event
from infra.events.feed_table import FEED, HEAD
from infra.formats import json
from infra.localisation import clock
from infra.observability.correlation_ids import split_into_lines
from infra.security import context
from infra.security.context import NOTHING, Context

log = structlog.get_logger(__name__)

APPENDED = "events_appended"
SEQUENCED = "positions_given"


class OutboxRow(Base):
    """An event in the outbox, waiting to be assigned a feed position."""

    __tablename__ = "outbox"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    event_id: Mapped[UUID]
    name: Mapped[str] = mapped_column(String(80))
    time: Mapped[datetime] = mapped_column(UtcDateTime)
    body: Mapped[str] = mapped_column(Text)


OUTBOX = cast("Table", OutboxRow.__table__)
EVENT_COLUMNS = ("event_id", "name", "time", "body")
LOCK_HEAD = select(HEAD.c.head, HEAD.c.partitioned_until).with_for_update()

# This is a single statement because each round trip lets other green threads delay the relay.
MOVE_TO_FEED = text("""
WITH moved AS (
    DELETE FROM outbox WHERE id IN (SELECT id FROM outbox ORDER BY id LIMIT :limit)
    RETURNING id, event_id, name, time, body
), placed AS (
    INSERT INTO feed (position, event_id, name, time, body)
    SELECT :head + row_number() OVER (ORDER BY id), event_id, name, time, body FROM moved
    RETURNING position
), counted AS (SELECT count(*) AS count FROM placed)
UPDATE feed_head SET head = :head + count FROM counted WHERE count > 0
RETURNING count
""")
COUNT_WAITING = text("SELECT count(*) FROM (SELECT FROM outbox LIMIT :limit) AS waiting")


def append(session: Session, *events: DomainEvent, cause: Event[object] | None = None) -> None:
    """Add events to the outbox, to be published if the transaction commits.

    `cause` is the incoming event that triggered the new events, if any.
    """
    append_all(session, [(event, cause) for event in events])


def append_all(
    session: Session, events: Iterable[tuple[DomainEvent, Event[object] | None]]
) -> None:
    """Like `append`, but takes (event, cause) pairs."""
    now = clock.now()
    if traced := [(event, _origin(cause)) for event, cause in events]:
        insert_all(session, OutboxRow, [_row(event, origin, now) for event, origin in traced])
        session.info.setdefault(APPENDED, []).append((session.get_nested_transaction(), traced))


@listens_for(Session, "after_soft_rollback")
def _drop_rolled_back(session: Session, rolled_back: SessionTransaction) -> None:
    def is_undone(savepoint: SessionTransaction | None) -> bool:
        return savepoint is not None and (savepoint is rolled_back or is_undone(savepoint.parent))

    for key in (APPENDED, CHANGED):
        if noted := session.info.get(key):
            noted[:] = [note for note in noted if not is_undone(note[0])]


@listens_for(Session, "after_commit")
def _log_committed(session: Session) -> None:
    if APPENDED not in session.info or session.in_nested_transaction():
        return
    by_class: dict[type[DomainEvent], list[str | None]] = defaultdict(list)
    for _, traced in session.info[APPENDED]:
        for event, origin in traced:
            if not event.event_anonymous:
                by_class[type(event)].append(origin.correlation_id)
    for cls, all_ids in by_class.items():
        for count, ids in split_into_lines(all_ids, len(all_ids)):
            log.info("events_committed", type=cls.type(), count=count, correlation_ids=ids)


def sequence(session: Session, limit: int = 1000) -> int:
    """Move the oldest committed events to the feed; returns how many."""
    head, partitioned_until = session.execute(LOCK_HEAD).one()
    epochs.begin_after_recovery(session)
    if partitioned_until is None:
        count = _move_on_sqlite(session, head, limit)
    else:
        if partitioned_until < partitions.required_until(head + limit):
            # Near a partition boundary, count the waiting events and move no more than that.
            limit = session.execute(COUNT_WAITING, {"limit": limit}).scalar_one()
            partitioned_until = partitions.extend(session, partitioned_until, head + limit)
            session.execute(update(HEAD).values(partitioned_until=partitioned_until))
        moved = session.execute(MOVE_TO_FEED, {"head": head, "limit": limit})
        count = moved.scalar_one_or_none() or 0
    session.info[SEQUENCED] = count > 0
    return count


def _move_on_sqlite(session: Session, head: int, limit: int) -> int:
    ids = session.scalars(select(OUTBOX.c.id).order_by(OUTBOX.c.id).limit(limit)).all()
    if ids:
        batch_condition = OUTBOX.c.id.in_(ids)
        position = (head + func.row_number().over(order_by=OUTBOX.c.id)).label("position")
        rows = select(position, *(OUTBOX.c[name] for name in EVENT_COLUMNS)).where(batch_condition)
        session.execute(insert(FEED).from_select(["position", *EVENT_COLUMNS], rows))
        session.execute(delete(OUTBOX).where(batch_condition))
        session.execute(update(HEAD).values(head=head + len(ids)))
    return len(ids)


def _origin(cause: Event[object] | None) -> Context:
    if cause is None:
        return context.current()
    return Context(cause.correlation_id or str(cause.id), str(cause.id), cause.traceparent)


def _row(event: DomainEvent, origin: Context, now: datetime) -> dict[str, object]:
    event_id = new_id()
    time = now
    if event.event_anonymous:
        event_id = uuid4()
        time = clock.start_of(clock.day_of(now))
    body = encode(event, event_id, time, origin)
    return {"event_id": event_id, "name": event.routing_key(), "time": time, "body": body}


def encode(event: DomainEvent, event_id: UUID, instant: datetime, origin: Context = NOTHING) -> str:
    """Encode an event as CloudEvents JSON. The feed position is added later.

    `origin` supplies the correlation, causation and trace ids.
    """
    correlation_id: str | None = origin.correlation_id or str(event_id)
    if event.event_anonymous:
        origin = NOTHING
        correlation_id = None
    envelope = {
        "specversion": "1.0",
        "id": event_id,
        "source": f"/{event.event_source}",
        "type": event.type(),
        "subject": event.event_subject.format_map(vars(event)),
        "time": clock.rfc3339(instant),
        "datacontenttype": "application/json",
        "dataschema": f"urn:samtal:{event.type()}",
        "correlationid": correlation_id,
        "causationid": origin.causation_id,
        "traceparent": origin.traceparent,
        "data": event.data(),
    }
    return json.dumps({k: value for k, value in envelope.items() if value is not None}).decode()
