"""`samtal acknowledge-loss`: ends the doctor's warning about events that a publisher has lost."""

import click

from infra import config
from infra.config import SERVICES
from infra.events import losses
from samtal.installation.command_log import record_command
from samtal.installation.migrate import open_database


@click.command("acknowledge-loss")
@click.argument("service", type=click.Choice(SERVICES))
def command(service: str) -> None:
    """Confirm that you have checked the lost events that SERVICE had handled.

    After a database failover or a restore, a service may have handled events that their publisher
    no longer has. `samtal doctor` says what to check, until you run this. It changes no other data.
    """
    if service == "metrics":
        raise click.ClickException("Only a rebuild corrects the counters. Run: samtal rebuild")
    with open_database(config.load(), service) as database, database.transaction() as session:
        lost = losses.unacknowledged(session)
        losses.acknowledge(session, lost)
        if lost:
            record_command(session, "acknowledge_loss")
    for loss in lost:
        click.echo(f"Acknowledged: {service} has handled {loss.describe()}.")
    if not lost:
        click.echo(f"{service} has no lost events to acknowledge.")
