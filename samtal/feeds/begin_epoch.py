from uuid import uuid4

import click
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra import clock, config
from infra.config import SERVICES
from infra.database import upsert_all
from infra.events.feed_reader import Cursor
from infra.events.feed_table import FeedEpoch, FeedHead
from samtal.installation.migrate import open_database


@click.command("begin-epoch")
@click.argument("service", type=click.Choice(SERVICES))
def command(service: str) -> None:
    """Begin a new feed epoch for a service whose database was restored.

    Run this before you restart the service, so that subscribers can distinguish new events from
    lost ones.
    """
    with open_database(config.load(), service) as database, database.transaction() as session:
        epoch = begin_epoch(session)
    click.echo(f"{service}: its feed is in epoch {epoch}. Start it, then run: samtal rebuild")


def begin_epoch(session: Session) -> str:
    """Start a new feed epoch after a database restore, and return the epoch's id.

    A restore loses the events published after the backup, and new events reuse their positions. The
    epoch lets consumers tell the new events from the lost ones. Restored events keep their old
    epoch.

    The restore also loses the effects of events that this service consumed after the backup. The
    broker will not redeliver those events. This function therefore makes the service reread them
    from the producers' feeds.
    """
    head = session.scalars(select(FeedHead.head).with_for_update()).one()
    epoch = str(uuid4())
    upsert_all(session, FeedEpoch, [{"since": head + 1, "epoch": epoch}], "epoch")
    session.execute(update(FeedHead).values(epoch=epoch, restored_at=clock.now()))
    session.execute(update(Cursor).values(behind=True))
    return epoch
