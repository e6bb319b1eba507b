import click
from sqlalchemy import update
from sqlalchemy.orm import Session

from infra import config
from infra.config import SERVICES
from infra.events import epochs
from infra.events.cursor import Cursor
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from samtal.installation.command_log import record_command
from samtal.installation.migrate import open_database


@click.command("begin-epoch")
@click.argument("service", type=click.Choice(SERVICES))
def command(service: str) -> None:
    """Begin a new feed epoch for a service whose database was restored.

    Run this before you restart the service, so that subscribers can distinguish new events from
    lost ones. It also ends the sessions, invitations and waiting mail from before the restore.
    After a database failover, the services begin an epoch by themselves, and keep all of those.
    """
    with open_database(config.load(), service) as database, database.transaction() as session:
        epoch = begin_epoch(session)
        record_command(session, "begin_epoch")
    click.echo(f"{service}: its feed is in epoch {epoch}. Start it, then run: samtal doctor")


def begin_epoch(session: Session) -> str:
    """Start a new feed epoch after a database restore, and return the epoch's id.

    A restore also loses the effects of events that this service consumed after the backup. The
    broker will not redeliver those events. This function therefore makes the service reread them
    from the producers' feeds. It also sets `restored_at`, which invalidates earlier sessions,
    invitations and waiting mail.
    """
    epoch = epochs.begin(session)
    session.execute(update(FeedHead).values(restored_at=clock.now()))
    session.execute(update(Cursor).values(behind=True))
    return epoch
