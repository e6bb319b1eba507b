"""Begins a new epoch of a service's feed whenever its database may have lost events.

New events then reuse the positions of the lost ones, and the epoch lets subscribers tell them
apart. Events that survived keep their epoch.
"""

from uuid import uuid4

import structlog
from sqlalchemy import select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore, upsert_all
from infra.events.feed_table import EmptyEpoch, FeedEpoch, FeedHead

log = structlog.get_logger(__name__)


class RecoveryCanary(Base):
    """A single row that disappears whenever PostgreSQL may have lost transactions.

    The table is unlogged. PostgreSQL does not replicate its rows, and empties it in every recovery:
    after a failover, a point-in-time recovery, a start from a disk snapshot, or a crash. An orderly
    restart keeps the row. Unlike PostgreSQL's timeline, this also reveals a standby that took over
    without being promoted.
    """

    __tablename__ = "recovery_canary"

    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)


def begin_after_recovery(session: Session) -> None:
    """Begin an epoch if the database has been through a recovery since the last call.

    Call this in every transaction that assigns positions, before it does. Of several replicas, only
    the one that puts the canary back begins an epoch.
    """
    if insert_ignore(session, RecoveryCanary, [{"id": 1}]):
        log.warning("epoch_begun", epoch=begin(session))


def begin(session: Session) -> str:
    """Begin an epoch after the feed's last position, and return its id."""
    since = session.scalars(select(FeedHead.head).with_for_update()).one() + 1
    if empty := session.scalar(select(FeedEpoch.epoch).filter_by(since=since)):
        session.add(EmptyEpoch(epoch=empty, since=since))
    epoch = str(uuid4())
    upsert_all(session, FeedEpoch, [{"since": since, "epoch": epoch}], "epoch")
    session.execute(update(FeedHead).values(epoch=epoch))
    return epoch
