"""Finds events that this service has handled, but that their publisher has since lost.

A failover to a lagging standby, or a restore, ends an epoch of the publisher's feed earlier than
its subscribers may have seen. A processed-event marker beyond that end belongs to a lost event.
"""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

import structlog
from sqlalchemy import BigInteger, String, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, upsert_all
from infra.events import inbox
from infra.events.cursor import Cursor
from infra.events.feed import Feed, end_of_epoch
from infra.events.subscription import Subscription
from infra.localisation import clock

log = structlog.get_logger(__name__)


class EventLoss(Base):
    """A stored `Loss`. `acknowledged` says how many of its events have been dealt with."""

    __tablename__ = "event_loss"

    source: Mapped[str] = mapped_column(String(40), primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36), primary_key=True)
    after: Mapped[int] = mapped_column(BigInteger)
    count: Mapped[int] = mapped_column(BigInteger)
    acknowledged: Mapped[int] = mapped_column(BigInteger)
    found_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True)
class Loss:
    """The service has handled `count` events that the service `source` no longer has.

    They came after the position `after`, at which the feed's `epoch` now ends.
    """

    source: str
    epoch: str
    after: int
    count: int
    found_at: datetime


def unacknowledged(session: Session) -> list[Loss]:
    """Return the losses that neither the operator nor a rebuild has dealt with, oldest first."""
    query = select(EventLoss).where(EventLoss.count > EventLoss.acknowledged)
    rows = session.scalars(query.order_by(EventLoss.found_at))
    return [Loss(row.source, row.epoch, row.after, row.count, row.found_at) for row in rows]


def acknowledge(session: Session, losses: Iterable[Loss]) -> None:
    """Record that these losses have been dealt with. One that grows is reported again."""
    for loss in losses:
        row = update(EventLoss).filter_by(source=loss.source, epoch=loss.epoch)
        session.execute(row.values(acknowledged=loss.count))


class LossFinder:
    """Compares a subscription's markers with the ends of its sources' earlier epochs."""

    def __init__(self, subscription: Subscription, feeds: Mapping[str, Feed]) -> None:
        self._name = subscription.name
        self._database = subscription.database
        self._feeds = feeds
        self._ends: dict[tuple[inbox.SourceEpoch, str], int] = {}
        """The end of each earlier epoch. It can change only when the current epoch does."""

    def find(self) -> None:
        """Store and log every loss that is new or has grown.

        Call this regularly, because the queue can deliver a lost event long after the failover.
        """
        with self._database.read_only() as session:
            cursors = session.scalars(select(Cursor).filter_by(subscription=self._name))
            current_epochs = {cursor.source: cursor.epoch for cursor in cursors}
            last_handled = inbox.last_positions(session, self._name)
        for (source, epoch), last in last_handled.items():
            is_followed = source in self._feeds and source in current_epochs
            if not is_followed or epoch == current_epochs[source] or not _is_real_epoch(epoch):
                continue
            # A feed that is down has logged its outage, and is asked again next time.
            with suppress(OSError):
                end = self._end_of(source, epoch, current_epochs[source])
                if last > end:
                    self._record(source, epoch, end)

    def _end_of(self, source: str, epoch: str, current_epoch: str) -> int:
        key = (source, epoch), current_epoch
        if key not in self._ends:
            self._ends[key] = end_of_epoch(self._feeds[source], epoch)
        return self._ends[key]

    def _record(self, source: str, epoch: str, end: int) -> None:
        with self._database.read_only() as session:
            count = inbox.count_after(session, self._name, (source, epoch), end)
            stored = session.get(EventLoss, (source, epoch))
        if stored is not None and stored.count >= count:
            return
        loss = {"source": source, "epoch": epoch, "after": end, "count": count}
        with self._database.transaction() as session:
            row = {**loss, "acknowledged": 0, "found_at": clock.now()}
            upsert_all(session, EventLoss, [row], overwrite=["after", "count"])
        log.warning("events_lost", subscription=self._name, **loss)


def _is_real_epoch(epoch: str) -> bool:
    """Return whether a feed can have had this epoch.

    Somebody may publish a message with a made-up epoch straight to the broker, as a test. It was
    never in a feed, so no feed has lost it.
    """
    try:
        UUID(epoch)
    except ValueError:
        return False
    return True
