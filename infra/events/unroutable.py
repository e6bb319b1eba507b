"""Tracks unroutable events, which were published while no queue was bound to them.

They stay in the feed, where a future subscriber can read them.
"""

from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import cast

from sqlalchemy import BigInteger, Exists, String, Table, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant
from infra.events.feed_table import Entry
from infra.validation.schema import from_attributes


class Returned(Base):
    """Counts consecutive unroutable events for one event name."""

    __tablename__ = "returned"

    name: Mapped[str] = mapped_column(String(80), primary_key=True)
    count: Mapped[int] = mapped_column(BigInteger)
    first_position: Mapped[int] = mapped_column(BigInteger)
    last_position: Mapped[int] = mapped_column(BigInteger)
    returned_at: Mapped[datetime] = mapped_column(Instant)


@dataclass(frozen=True)
class UnroutableEvents:
    name: str
    count: int
    first_position: int
    last_position: int
    returned_at: datetime


def record(session: Session, entries: Sequence[Entry], names: Sequence[str]) -> list[str]:
    """Record the events that the broker could not route.

    `entries` is the published batch. `names` holds the routing key of each unroutable event in the
    batch.

    Returns the routing keys that were not already recorded as unroutable.
    """
    new_names = []
    for name, count in Counter(names).items():
        positions = [entry.position for entry in entries if entry.name == name]
        row = session.get(Returned, name)
        if row is None:
            row = Returned(name=name, count=0, first_position=positions[0])
            session.add(row)
            new_names.append(name)
        row.count += count
        row.last_position, row.returned_at = positions[-1], clock.now()
    return new_names


def exists() -> Exists:
    return select(cast("Table", Returned.__table__).c.name).exists()


def clear(session: Session, names: Collection[str]) -> None:
    """Delete the records for event names that are routable again."""
    if names:
        session.execute(delete(Returned).where(Returned.name.in_(names)))


def list_all(session: Session) -> list[UnroutableEvents]:
    rows = session.scalars(select(Returned).order_by(Returned.name))
    return [from_attributes(UnroutableEvents, row) for row in rows]
