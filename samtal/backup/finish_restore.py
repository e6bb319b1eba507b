"""`samtal finish-restore`: revokes what a restored database may have brought back."""

import click
from sqlalchemy import update
from sqlalchemy.orm import Session

from infra import config
from infra.config import SERVICES
from infra.events import epochs
from infra.events.cursor import Cursor
from infra.events.feed_table import FeedHead
from infra.events.versions import raise_floor
from infra.localisation import clock
from samtal.installation.command_log import record_command
from samtal.installation.migrate import open_database
from services.membership.member_details.member import Member

EFFECTS = {
    "access": "Sessions and invitations are revoked.",
    "mail": "Waiting mail is dropped.",
    "membership": "Waiting erasures begin their wait again.",
}


@click.command("finish-restore")
@click.argument("services", nargs=-1, type=click.Choice(SERVICES), metavar="[SERVICE]...")
def command(services: tuple[str, ...]) -> None:
    """Revoke what a database that was restored with other tools may have brought back.

    Name the services that were restored, or none for all, and run this before you start them. For
    access, it revokes all sessions and invitations. For mail, it drops the waiting mail, which may
    already have been sent. For membership, it lets the waiting erasures begin their wait again, and
    notes that the access log has a gap. In every service, it makes later changes outrank the lost
    ones. It is not needed after samtal restore, or after a failover.
    """
    settings = config.load()
    for service in services or SERVICES:
        with open_database(settings, service) as database, database.transaction() as session:
            mark_restored(session)
            if service == "membership":
                restart_erasure_waits(session)
        if service in EFFECTS:
            click.echo(EFFECTS[service])
    with open_database(settings, "membership") as database, database.transaction() as session:
        record_command(session, "finish_restore")
    click.echo("Start Samtal, and then run: samtal doctor")


def mark_restored(session: Session) -> str:
    """Invalidate earlier sessions, invitations and waiting mail, and return the feed's new epoch.

    A restore also loses the effects of events that this service consumed after the backup. The
    broker will not redeliver those events, so the service rereads them from the producers' feeds.
    """
    epoch = epochs.begin(session)
    raise_floor(session)
    session.execute(update(FeedHead).values(restored_at=clock.now()))
    session.execute(update(Cursor).values(behind=True))
    return epoch


def restart_erasure_waits(session: Session) -> int:
    """Give the chairs the full time to cancel each waiting erasure, and return their number.

    The request may have been withdrawn after the backup, or have been the reason for the restore.
    """
    waiting = update(Member).where(Member.erasure_unit.is_not(None))
    restarted = waiting.values(departure_recorded_on=clock.today()).returning(Member.id)
    return len(session.scalars(restarted).all())
