"""The feed: every event that a service has published, in order of position."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple, cast
from uuid import UUID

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

from infra.database import Base, Instant

SCAN_POSITIONS = 100_000
"""Positions that one read searches for events of some names."""


class FeedRow(Base):
    """An event at its position; never changed, never deleted."""

    __tablename__ = "feed"

    position: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    event_id: Mapped[UUID]
    name: Mapped[str] = mapped_column(String(80))
    time: Mapped[datetime] = mapped_column(Instant)
    body: Mapped[str] = mapped_column(Text)


class FeedHead(Base):
    """The one row that has the feed's last position and its current epoch.

    `room` is the last position that has a partition; None if the feed is one table.
    """

    __tablename__ = "feed_head"

    id: Mapped[int] = mapped_column(primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36))
    head: Mapped[int] = mapped_column(BigInteger)
    room: Mapped[int | None] = mapped_column(BigInteger)


class FeedEpoch(Base):
    """An epoch of the feed and its first position. A restore from a backup begins a new one."""

    __tablename__ = "feed_epoch"

    since: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    epoch: Mapped[str] = mapped_column(String(36))


# SQLAlchemy handles statements on tables in half the time that it needs for mapped classes.
FEED = cast("Table", FeedRow.__table__)
HEAD = cast("Table", FeedHead.__table__)
EPOCHS = cast("Table", FeedEpoch.__table__)

# Built once, since that takes SQLAlchemy longer than to execute them.
EPOCHS_AND_HEAD = (
    select(EPOCHS.c.since, EPOCHS.c.epoch, HEAD.c.head)
    .join(HEAD, true())
    .order_by(EPOCHS.c.since.desc())
)
PENDING = select(func.count()).select_from(table("outbox")).scalar_subquery()
EPOCHS_HEAD_AND_PENDING = EPOCHS_AND_HEAD.add_columns(PENDING.label("pending"))
EVENTS = (
    select(FEED.c.position, FEED.c.event_id, FEED.c.name, FEED.c.body)
    # With both ends given, PostgreSQL skips all other partitions.
    .where(FEED.c.position > bindparam("after"), FEED.c.position <= bindparam("last"))
    .order_by(FEED.c.position)
    .limit(bindparam("limit"))
)
EVENTS_OF_NAMES = EVENTS.where(FEED.c.name.in_(bindparam("names", expanding=True)))


class Entry(NamedTuple):
    """An event of the feed. `name` is its routing key, and `body` the message to publish."""

    position: int
    event_id: UUID
    name: str
    body: bytes
    epoch: str


@dataclass(frozen=True, slots=True)
class Page:
    """Consecutive events of a feed.

    The next page begins after the position `next`. `head` and `epoch` are the feed's own. `pending`
    counts the committed events that have no position yet, if it was asked for.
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
    *,
    counting: bool = True,
) -> Page:
    """At most `limit` events after the position `after`; only those with `names`, if given.

    With `names`, a page before the head may be empty, since one read searches SCAN_POSITIONS.
    `counting` the pending events scans the outbox, with all rows deleted since the last vacuum.
    """
    epochs = session.execute(EPOCHS_HEAD_AND_PENDING if counting else EPOCHS_AND_HEAD).all()
    current = epochs[0]
    # Positions have no gaps.
    last = max(after, min(current.head, after + (limit if names is None else SCAN_POSITIONS)))
    pending = current.pending if counting else 0
    if last == after:
        return Page([], after, current.head, current.epoch, pending)
    events = EVENTS if names is None else EVENTS_OF_NAMES
    bounds = {"after": after, "last": last, "limit": limit}
    rows = session.execute(events, {**bounds, "names": list(names or ())})
    entries = []
    for position, event_id, name, body in rows:
        epoch = next(row.epoch for row in epochs if row.since <= position)
        message = with_position(body, position, epoch)
        entries.append(Entry(position, event_id, name, message, epoch))
    reached = entries[-1].position if len(entries) == limit else last
    return Page(entries, reached, current.head, current.epoch, pending)


def with_position(body: str, position: int, epoch: str) -> bytes:
    """An event's JSON in the outbox with its place in the feed, as it is published."""
    return f'{body[:-1]},"position":{position},"epoch":"{epoch}"}}'.encode()


def in_new_epoch(session: Session, after: int, epoch: str) -> int:
    """The position to continue from, for a reader that reached `after` in `epoch`.

    Later epochs have assigned some positions anew; these are read again. If the epoch is unknown,
    the reader starts over.
    """
    first_positions = {row.epoch: row.since for row in session.scalars(select(FeedEpoch))}
    if epoch not in first_positions:
        return 0
    later = [since for since in first_positions.values() if since > first_positions[epoch]]
    return min([after, *(since - 1 for since in later)])
