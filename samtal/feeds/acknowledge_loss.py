"""`samtal acknowledge-loss`: ends the doctor's warning about events that a publisher has lost."""

import click

from infra import config
from infra.config import SERVICES
from infra.events import losses
from samtal.installation.command_log import record_command
from samtal.installation.migrate import open_database


@click.command("acknowledge-loss")
def command() -> None:
    """Confirm that you have checked the lost events that the doctor reports.

    After a database failover or a restore, a service may have handled events that their publisher
    no longer has. `samtal doctor` says what to check, until you run this. It changes no other data.
    """
    settings = config.load()
    lines = []
    for service in SERVICES:
        with open_database(settings, service) as database, database.transaction() as session:
            lost = losses.unacknowledged(session)
            if lost and service == "metrics":
                lines.append("Only a rebuild corrects the counters. Run: samtal rebuild")
            elif lost:
                losses.acknowledge(session, lost)
                record_command(session, "acknowledge_loss")
                count = sum(loss.count for loss in lost)
                lines.append(f"Acknowledged the lost events that {service} had handled: {count}.")
    click.echo("\n".join(lines) or "There are no lost events to acknowledge.")
