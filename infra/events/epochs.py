"""Begins a new epoch of a service's feed whenever its database may have lost events.

New events then reuse the positions of the lost ones, and the epoch lets subscribers tell them
apart. Events that survived keep their epoch. For example:

1. Campaign publishes the events 1 to 500 in epoch A, and metrics handles them all.
2. Campaign's database fails over to a standby, which has only the events up to 497.
3. Campaign's relay finds no `RecoveryCanary` for this server, and begins epoch B at position 498.
4. The next event is (B, 498). Metrics has a marker for (A, 498) only, so it handles the event.

A needless epoch does no harm, so an ordinary restart begins one too.
"""

from uuid import uuid4

import structlog
from sqlalchemy import Text, select, text, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.database.engine import OPENING
from infra.events.feed_table import EmptyEpoch, FeedEpoch, FeedHead
from infra.events.versions import CANARY_COUNT, STORAGE_ID, raise_floor

log = structlog.get_logger(__name__)

ADD_CANARY = "INSERT INTO recovery_canary (id) VALUES ({}) ON CONFLICT DO NOTHING RETURNING id"
ADD_ON_SQLITE = text(ADD_CANARY.format(":opening"))
ADD_ON_POSTGRESQL = text(
    ADD_CANARY.format(f"extract(epoch FROM pg_postmaster_start_time()) || ' ' || {STORAGE_ID}")
)
HAS_LOST_CANARIES = select((FeedHead.head > 0) & (CANARY_COUNT == 1))
"""Whether the feed has events, although the canary that was just added is the only one."""


class RecoveryCanary(Base):
    """A row that shows that the database cannot have gone back in time since its epoch began.

    The id is something that no copy of the database shares. On PostgreSQL, that is the server's
    start time, which reveals a failover or a copied volume, and the numbers of the database and of
    the table's file, which reveal a restored dump. The table is also unlogged, so a crash empties
    it. A SQLite file can be replaced whenever it is closed, so each opening has an id of its own.
    """

    __tablename__ = "recovery_canary"

    id: Mapped[str] = mapped_column(Text, primary_key=True)


def begin_after_recovery(session: Session) -> None:
    """Begin an epoch if the database may have gone back in time since the last call.

    Call this in every transaction that assigns positions, before it does. Of several replicas, only
    the one that adds the canary begins an epoch.
    """
    is_sqlite = session.get_bind().dialect.name == "sqlite"
    adding = ADD_ON_SQLITE if is_sqlite else ADD_ON_POSTGRESQL
    is_new_canary = session.scalar(adding, {"opening": session.info.get(OPENING, "")})
    if is_new_canary:
        log.info("epoch_begun", epoch=begin(session))
        # If commits may be lost, versions must jump ahead (see `versions.py`). An orderly restart
        # loses none, and a needless jump would make membership publish events again.
        if not is_sqlite and session.scalar(HAS_LOST_CANARIES):
            raise_floor(session)


def begin(session: Session) -> str:
    """Begin an epoch after the feed's last position, and return its id."""
    since = session.scalars(select(FeedHead.head).with_for_update()).one() + 1
    # If the previous epoch has no events, it begins at the same position, and must make room.
    empty_epoch = session.scalar(select(FeedEpoch.epoch).filter_by(since=since))
    if empty_epoch:
        session.add(EmptyEpoch(epoch=empty_epoch, since=since))
    epoch = str(uuid4())
    upsert_all(session, FeedEpoch, [{"since": since, "epoch": epoch}], overwrite=["epoch"])
    session.execute(update(FeedHead).values(epoch=epoch))
    return epoch
