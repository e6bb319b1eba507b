"""The feed: every event that a service has published, in order of position."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple, cast
from uuid import UUID

import orjson
from sqlalchemy import (
    BigInteger,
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
    version_floor: Mapped[int] = mapped_column(server_default="0")


class FeedEpoch(Base):
    """An epoch of the feed, and the position of its first event. See `epochs.py`."""

    __tablename__ = "feed_epoch"

    since: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    epoch: Mapped[str] = mapped_column(String(36))


class EmptyEpoch(Base):
    """An epoch that ended without a surviving event. Readers may still resume from it."""

    __tablename__ = "empty_epoch"

    epoch: Mapped[str] = mapped_column(String(36), primary_key=True)
    since: Mapped[int] = mapped_column(BigInteger)


# Statements on Core tables take half the time of statements on mapped classes.
FEED = cast("Table", FeedRow.__table__)
HEAD = cast("Table", FeedHead.__table__)
EPOCHS = cast("Table", FeedEpoch.__table__)

# These statements are built once, because building them takes longer than running them.
EPOCH_AND_HEAD = (
    select(EPOCHS.c.since, EPOCHS.c.epoch, HEAD.c.head)
    .join(HEAD, true())
    .order_by(EPOCHS.c.since.desc())
    .limit(1)
)
EPOCHS_UNTIL = EPOCH_AND_HEAD.where(EPOCHS.c.since <= bindparam("last")).limit(None)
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
    counting: bool = True,
) -> Page:
    """Return a page of the events whose position is greater than `after`.

    `names` filters the events by routing key. One call scans at most SCAN_POSITIONS positions, so a
    filtered page can be empty even though more events follow.

    `epoch` is the epoch in which the reader reached `after`. See `in_new_epoch`.

    With `counting=True`, the page also gives the number of events in the outbox. That count needs a
    table scan.
    """
    epochs = session.execute(EPOCH_HEAD_AND_PENDING if counting else EPOCH_AND_HEAD).all()
    current = epochs[0]
    if epoch is not None and epoch != current.epoch:
        after = in_new_epoch(session, after, epoch)
    # Positions have no gaps.
    last = max(after, min(current.head, after + (limit if names is None else SCAN_POSITIONS)))
    pending = current.pending if counting else 0
    if last == after:
        return Page([], after, current.head, current.epoch, pending)
    if current.since > after + 1:
        # Every restart can add an epoch, so only a reader of history loads the earlier ones.
        epochs = session.execute(EPOCHS_UNTIL, {"last": last}).all()
    events = EVENTS if names is None else EVENTS_OF_NAMES
    bounds = {"after": after, "last": last, "limit": limit}
    rows = session.execute(events, {**bounds, "names": list(names or ())})
    entries = []
    for position, event_id, name, body in rows:
        own_epoch = next(row.epoch for row in epochs if row.since <= position)
        message = with_position(body, position, own_epoch)
        entries.append(Entry(position, event_id, name, message, own_epoch))
    reached = entries[-1].position if len(entries) == limit else last
    return Page(entries, reached, current.head, current.epoch, pending)


def with_position(body: str, position: int, epoch: str) -> bytes:
    """Add `position` and `epoch` to an event's stored JSON, giving the message to publish."""
    return f'{body[:-1]},"position":{position},"epoch":"{epoch}"}}'.encode()


def in_new_epoch(session: Session, after: int, epoch: str) -> int:
    """Return the position from which a reader should resume the feed.

    `after` and `epoch` identify the last event that the reader saw. Normally the result equals
    `after`. If a failover or a restore lost that event, the result is the last position that
    survived. Returns 0 for an unknown epoch.
    """
    since = session.scalar(select(FeedEpoch.since).filter_by(epoch=epoch))
    if since is None:
        empty = session.get(EmptyEpoch, epoch)
        return 0 if empty is None else min(after, empty.since - 1)
    following = session.scalar(select(func.min(FeedEpoch.since)).where(FeedEpoch.since > since))
    return after if following is None else min(after, following - 1)
