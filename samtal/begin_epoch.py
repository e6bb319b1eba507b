import click

from infra import config
from infra.config import SERVICES
from infra.events.feed_epoch import begin_epoch
from samtal.migrate import open_database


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
