"""The feed's tables, and `read`, which returns a page of the events that a service has published.

A row of the feed does not store its epoch. `FeedEpoch` says at which position each epoch begins: if
epoch A begins at 1 and B at 498, then event 497 is in A. A new epoch begins whenever the database
may have lost events, which includes every restart of the database (see `epochs.py`).
"""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import NamedTuple, cast
from uuid import UUID

import orjson
from sqlalchemy import (
    BigInteger,
    Index,
    String,
    Table,
    Text,
    bindparam,
    func,
    select,
    table,
    true,
)
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime
from infra.localisation import clock

SCAN_POSITIONS = 100_000
"""The maximum number of positions that one read scans when it filters by event name."""

CHECKPOINT_INTERVAL = 1000
"""The feed gets a `FeedCheckpoint` whenever its head passes a multiple of this."""

MAX_CHECKPOINT_GAP = 10_000
"""The most events that are read to add one checkpoint. It exceeds the relay's largest batch."""


class FeedRow(Base):
    """A published event and its feed position. Rows are never updated or deleted."""

    __tablename__ = "feed"

    position: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    event_id: Mapped[UUID]
    name: Mapped[str] = mapped_column(String(80))
    time: Mapped[datetime] = mapped_column(UtcDateTime)
    body: Mapped[str] = mapped_column(Text)


class FeedHead(Base):
    """A single row that holds the event feed's last position, and its epoch (generation).

    `partitioned_until` is the highest position that the feed's partitions can store, or None
    without partitions. `version_floor` is the lowest version for a change (see `versions.py`).

    The timestamps say when this database was created, last restored and last backed up.
    """

    __tablename__ = "feed_head"

    id: Mapped[int] = mapped_column(primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36))
    head: Mapped[int] = mapped_column(BigInteger)
    partitioned_until: Mapped[int | None] = mapped_column(BigInteger)
    backed_up_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    restored_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    # After lost commits, every record's next revision jumps to at least this number, so that it
    # exceeds any lost revision that subscribers have seen.
    version_floor: Mapped[int] = mapped_column(server_default="0")


class FeedEpoch(Base):
    """An epoch of the feed, and the position of its first event. See `epochs.py`."""

    __tablename__ = "feed_epoch"

    since: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    epoch: Mapped[str] = mapped_column(String(36))


# If epoch B begins at 498 and the database restarts before any event, epoch C begins at 498 too. B
# then moves here from `FeedEpoch`, so that a reader who names B need not start again from 0.
class EmptyEpoch(Base):
    """An epoch that ended without a surviving event. Readers may still resume from it."""

    __tablename__ = "empty_epoch"

    epoch: Mapped[str] = mapped_column(String(36), primary_key=True)
    since: Mapped[int] = mapped_column(BigInteger)


class FeedCheckpoint(Base):
    """The latest time of all events up to a position, with which `position_before` finds a time.

    The events' own times cannot be searched by bisection, because they do not always rise. An event
    gets its time before its transaction commits, and a clock can be wrong. If four events have the
    times 10, 40, 20 and 50, their `latest_time` would be 10, 40, 40 and 50, which never falls.
    """

    __tablename__ = "feed_checkpoint"
    __table_args__ = (Index("feed_checkpoint_by_time", "latest_time", "position"),)

    position: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    latest_time: Mapped[datetime] = mapped_column(UtcDateTime)


# Statements on Core tables take half the time of statements on mapped classes.
FEED = cast("Table", FeedRow.__table__)
HEAD = cast("Table", FeedHead.__table__)
EPOCHS = cast("Table", FeedEpoch.__table__)

# These statements are built once, because building them takes longer than running them.
EPOCHS_NEWEST_FIRST = (
    select(EPOCHS.c.since, EPOCHS.c.epoch, HEAD.c.head)
    .join(HEAD, true())
    .order_by(EPOCHS.c.since.desc())
)
EPOCHS_UNTIL = EPOCHS_NEWEST_FIRST.where(EPOCHS.c.since <= bindparam("last"))
EPOCH_AND_HEAD = EPOCHS_NEWEST_FIRST.limit(1)
PENDING = select(func.count()).select_from(table("outbox")).scalar_subquery()
EPOCH_HEAD_AND_PENDING = EPOCH_AND_HEAD.add_columns(PENDING.label("pending"))
EVENTS = (
    select(FEED.c.position, FEED.c.event_id, FEED.c.name, FEED.c.body)
    # With both bounds set, PostgreSQL skips all other partitions.
    .where(FEED.c.position > bindparam("after"), FEED.c.position <= bindparam("last"))
    .order_by(FEED.c.position)
    .limit(bindparam("limit"))
)
EVENTS_OF_NAMES = EVENTS.where(FEED.c.name.in_(bindparam("names", expanding=True)))


class Entry(NamedTuple):
    """One event in the feed. `name` is its routing key, and `body` is the message."""

    position: int
    event_id: UUID
    name: str
    body: bytes
    epoch: str

    @property
    def time(self) -> datetime:
        return datetime.fromisoformat(orjson.loads(self.body)["time"])

    @property
    def has_only_day(self) -> bool:
        """Whether `time` is midnight UTC, with which an anonymous event hides its time of day."""
        return self.time == clock.start_of(self.time.date())


@dataclass(frozen=True, slots=True)
class Page:
    """A page of consecutive events from a feed.

    To read the following page, pass `next` as the `after` argument. `head` is the feed's last
    position. `epoch` is the feed's current epoch. `pending` is the number of events still in the
    outbox, or 0 if they were not counted.
    """

    entries: list[Entry]
    next: int
    head: int
    epoch: str
    pending: int


def read(
    session: Session,
    after: int,
    limit: int,
    names: Collection[str] | None = None,
    epoch: str | None = None,
    *,
    since: datetime | None = None,
    counting: bool = True,
) -> Page:
    """Return a page of the events whose position is greater than `after`.

    `names` filters the events by routing key. One call scans at most SCAN_POSITIONS positions, so a
    filtered page can be empty even though more events follow.

    `epoch` is the epoch in which the reader reached `after`. See `resume_position`.

    With `since`, the page begins no earlier than at the first event of that time or later.

    With `counting=True`, the page also gives the number of events in the outbox. That count needs a
    table scan.
    """
    current = session.execute(EPOCH_HEAD_AND_PENDING if counting else EPOCH_AND_HEAD).one()
    pending = current.pending if counting else 0
    if epoch is not None and epoch != current.epoch:
        after = resume_position(session, after, epoch)
    if since is not None:
        after = max(after, position_before(session, since, current.head))
    # Without a filter, the next `limit` positions hold exactly `limit` events.
    positions_to_scan = limit if names is None else SCAN_POSITIONS
    last = min(after + positions_to_scan, current.head)
    if last <= after:
        return Page([], after, current.head, current.epoch, pending)

    # Most readers are near the end of the feed, so the earlier epochs are loaded only if needed.
    is_within_current_epoch = current.since <= after + 1
    if is_within_current_epoch:
        epochs = [current]
    else:
        epochs = list(session.execute(EPOCHS_UNTIL, {"last": last}))
    query = EVENTS if names is None else EVENTS_OF_NAMES
    parameters = {"after": after, "last": last, "limit": limit, "names": list(names or ())}
    entries = []
    for position, event_id, name, body in session.execute(query, parameters):
        # The epochs are sorted newest first.
        own_epoch = next(row.epoch for row in epochs if row.since <= position)
        message = with_position(body, position, own_epoch)
        entries.append(Entry(position, event_id, name, message, own_epoch))
    # A full page may have stopped before `last`, so the next page must continue from its end.
    is_full = len(entries) == limit
    next_after = entries[-1].position if is_full else last
    return Page(entries, next_after, current.head, current.epoch, pending)


def with_position(body: str, position: int, epoch: str) -> bytes:
    """Add `position` and `epoch` to an event's stored JSON, giving the message to publish."""
    body_without_closing_brace = body[:-1]
    return f'{body_without_closing_brace},"position":{position},"epoch":"{epoch}"}}'.encode()


def resume_position(session: Session, after: int, epoch: str) -> int:
    """Return the position after which a reader should resume the feed.

    `after` and `epoch` identify the last event that the reader saw. Suppose that a failover has
    lost the events 498 to 500 of epoch A, and that epoch B begins at 498:

    - A reader who saw (A, 490) resumes after 490, as usual.
    - A reader who saw (A, 500) resumes after 497, or it would miss B's events 498 to 500.
    - A reader with an unknown epoch resumes after 0, because we cannot tell what it has seen.
    """
    since = session.scalar(select(FeedEpoch.since).filter_by(epoch=epoch))
    if since is None:
        empty_epoch = session.get(EmptyEpoch, epoch)
        return 0 if empty_epoch is None else min(after, empty_epoch.since - 1)
    next_epoch_since = session.scalar(
        select(func.min(FeedEpoch.since)).where(FeedEpoch.since > since)
    )
    return after if next_epoch_since is None else min(after, next_epoch_since - 1)


def position_before(session: Session, since: datetime, head: int) -> int:
    """Return the position just before the first event whose time is `since` or later.

    Without such an event, the result is `head`. Only the events between two checkpoints are read.
    """
    since = since.astimezone(UTC)  # SQLite ignores time zones.
    last_earlier_checkpoint = (
        select(FeedCheckpoint.position)
        .where(FeedCheckpoint.latest_time < since)
        .order_by(FeedCheckpoint.latest_time.desc(), FeedCheckpoint.position.desc())
        .limit(1)
    )
    # The event comes before the next checkpoint, so one round is enough, unless checkpoints are
    # missing. Each round has both bounds, so that no query plan can read the whole feed.
    for after in range(session.scalar(last_earlier_checkpoint) or 0, head, MAX_CHECKPOINT_GAP):
        in_round = FEED.c.position.between(after + 1, min(after + MAX_CHECKPOINT_GAP, head))
        first = session.scalar(
            select(func.min(FEED.c.position)).where(in_round, FEED.c.time >= since)
        )
        if first is not None:
            return int(first) - 1
    return head


def add_checkpoint_if_due(session: Session, old_head: int, head: int) -> None:
    """Add a checkpoint if the feed has grown enough. The caller must have locked `FeedHead`."""
    if head // CHECKPOINT_INTERVAL == old_head // CHECKPOINT_INTERVAL:
        return
    last = session.scalar(select(FeedCheckpoint).order_by(FeedCheckpoint.position.desc()).limit(1))
    after = last.position if last else 0
    # A version without checkpoints may have added many events. They are then covered bit by bit.
    position = min(head, after + MAX_CHECKPOINT_GAP)
    if position <= after:
        return
    query = select(func.max(FEED.c.time)).where(FEED.c.position.between(after + 1, position))
    latest_time = session.scalars(query).one()
    if latest_time is None:  # Somebody has deleted these events, which must not stop publishing.
        return
    if last:
        latest_time = max(latest_time, last.latest_time)
    session.add(FeedCheckpoint(position=position, latest_time=latest_time))
