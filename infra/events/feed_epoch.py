"""Begins a new epoch of a service's feed after its database was restored from a backup."""

from uuid import uuid4

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.database import for_update, upsert_all
from infra.events.feed_reader import Cursor
from infra.events.feed_table import FeedEpoch, FeedHead


def begin_epoch(session: Session) -> str:
    """Start a new feed epoch after a database restore, and return the epoch's id.

    A restore loses the events published after the backup, and new events reuse their positions. The
    epoch lets consumers tell the new events from the lost ones. Restored events keep their old
    epoch.

    The restore also loses the effects of events that this service consumed after the backup. The
    broker will not redeliver those events. This function therefore makes the service reread them
    from the producers' feeds.
    """
    head = session.scalars(for_update(session, select(FeedHead.head))).one()
    epoch = str(uuid4())
    upsert_all(session, FeedEpoch, [{"since": head + 1, "epoch": epoch}], "epoch")
    session.execute(update(FeedHead).values(epoch=epoch))
    session.execute(update(Cursor).values(behind=True))
    return epoch
