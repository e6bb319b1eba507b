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

from infra import tracing
from infra.core.errors import TooLarge
from infra.core.ids import new_id
from infra.database import Base, BigKey, UtcDateTime, insert_all, partitions
from infra.database.changes import CHANGED
from infra.events import epochs
from infra.events.event import MAX_EVENT_BYTES, DomainEvent, Event
from infra.events.feed_table import FEED, HEAD, add_checkpoint_if_due
from infra.formats import json
from infra.localisation import clock
from infra.observability import record_log
from infra.observability.correlation_ids import IDS_PER_LINE
from infra.security import context
from infra.security.context import NOTHING, Context

log = structlog.get_logger(__name__)

APPENDED = "events_appended"
"""The `session.info` key for the events that a transaction has appended.

Each `append` adds a pair of its savepoint, if any, and a list of (event, origin, event id). The
origin holds the correlation id of the request or event behind it. After the commit, these events
are logged, and the relay is woken if there are any.
"""

SEQUENCED = "positions_given"
"""The `session.info` key that is true if the feed grew. It wakes embedded mode's consumers."""

POSITION_BYTES = 100
"""The room that an event needs for its position and epoch, which the feed adds."""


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

# This is a single statement for speed. While the relay waits for a statement's answer, requests get
# the processor, so under load every further statement would delay the events. The ids are an
# array, because the statistics say that the outbox is empty. With IN, PostgreSQL would therefore
# run the subquery again for each row.
MOVE_TO_FEED = text("""
WITH moved AS (
    DELETE FROM outbox WHERE id = ANY(ARRAY(SELECT id FROM outbox ORDER BY id LIMIT :limit))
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

    `cause` is the incoming event that triggered the new events, if any. Raises TooLarge if an event
    exceeds MAX_EVENT_BYTES, so that no change is stored whose event subscribers would refuse.
    """
    append_all(session, [(event, cause) for event in events])


def append_all(
    session: Session, events: Iterable[tuple[DomainEvent, Event[object] | None]]
) -> None:
    """Like `append`, but takes (event, cause) pairs."""
    now = clock.now()
    with_origins = [(event, _origin(cause)) for event, cause in events]
    if not with_origins:
        return
    rows = [_row(event, origin, now) for event, origin in with_origins]
    insert_all(session, OutboxRow, rows)
    appended = [(*pair, row["event_id"]) for pair, row in zip(with_origins, rows, strict=True)]
    savepoint = session.get_nested_transaction()
    session.info.setdefault(APPENDED, []).append((savepoint, appended))


@listens_for(Session, "after_soft_rollback")
def _drop_rolled_back(session: Session, rolled_back: SessionTransaction) -> None:
    """Forget what was noted within a savepoint that is rolled back, as after a preview.

    The database undoes the rows, but not our lists in `session.info`: the appended events, and the
    changed records for which events are to be appended at the commit (CHANGED).
    """
    for key in (APPENDED, CHANGED):
        if key in session.info:
            session.info[key] = [
                (savepoint, *noted)
                for savepoint, *noted in session.info[key]
                if not _is_within(savepoint, rolled_back)
            ]


def _is_within(savepoint: SessionTransaction | None, outer: SessionTransaction) -> bool:
    while savepoint is not None:
        if savepoint is outer:
            return True
        savepoint = savepoint.parent
    return False


@listens_for(Session, "after_commit")
def _log_committed(session: Session) -> None:
    if APPENDED not in session.info or session.in_nested_transaction():
        return
    by_class: dict[type[DomainEvent], list[tuple[Context, UUID]]] = defaultdict(list)
    for _savepoint, appended in session.info[APPENDED]:
        record_log.note(event.log_record() for event, _, _ in appended)
        for event, origin, event_id in appended:
            if not event.event_anonymous:
                by_class[type(event)].append((origin, event_id))
    for cls, events in by_class.items():
        # A log line has room for only so many ids, so a large transaction takes several lines.
        for start in range(0, len(events), IDS_PER_LINE):
            _log_events(cls.type(), events[start : start + IDS_PER_LINE])


def _log_events(event_type: str, events: list[tuple[Context, UUID]]) -> None:
    by_request: dict[str, list[UUID]] = defaultdict(list)
    for origin, event_id in events:
        by_request[origin.correlation_id or str(event_id)].append(event_id)
    log.info(
        "events_committed",
        type=event_type,
        count=len(events),
        correlation_ids=list(by_request),
        event_ids=list(by_request.values()),
        **tracing.log_fields(origin.traceparent for origin, _ in events),
    )


def sequence(session: Session, limit: int = 1000) -> int:
    """Move up to `limit` of the oldest committed events to the feed, and return how many."""
    head, partitioned_until = session.execute(LOCK_HEAD).one()
    # This does nothing, except in the first call after a restart, a failover or a restore.
    epochs.begin_after_recovery(session)
    if session.get_bind().dialect.name == "sqlite":
        count = _move_on_sqlite(session, head, limit)
    else:
        count = _move_on_postgresql(session, head, limit, partitioned_until)
    add_checkpoint_if_due(session, head, head + count)
    session.info[SEQUENCED] = count > 0
    return count


def _move_on_postgresql(session: Session, head: int, limit: int, partitioned_until: int) -> int:
    """Move events to the feed, whose partitions have room up to `partitioned_until`."""
    batch_size = limit
    may_need_partition = partitioned_until < partitions.required_until(head + limit)
    if may_need_partition:
        # Usually far fewer than `limit` events are waiting. Count them, so that a partition is
        # created only when it is due, and move only the events that we have made room for.
        batch_size = session.execute(COUNT_WAITING, {"limit": limit}).scalar_one()
        extended_until = partitions.extend(session, partitioned_until, head + batch_size)
        session.execute(update(HEAD).values(partitioned_until=extended_until))
    moved = session.execute(MOVE_TO_FEED, {"head": head, "limit": batch_size})
    return moved.scalar_one_or_none() or 0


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
    if len(body.encode()) + POSITION_BYTES > MAX_EVENT_BYTES:
        raise TooLarge(
            f"The change needs a {event.type()} event of over {MAX_EVENT_BYTES} bytes. "
            "Change less at a time."
        )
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
