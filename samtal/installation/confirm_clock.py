"""`samtal confirm-clock`: ends the jobs' wait after a long stop or the restore of an old backup."""

from datetime import datetime

import click

from infra import config
from infra.config import SERVICES, Config
from infra.database import clock_leaps
from infra.localisation import clock
from samtal.installation.command_log import record_command
from samtal.installation.migrate import open_database


@click.command("confirm-clock")
@click.argument("today", type=click.DateTime(["%Y-%m-%d"]), metavar="TODAY")
def command(today: datetime) -> None:
    """Confirm that the clock is right, so that the jobs that wait for it run.

    TODAY is today's date by your own calendar, such as 2027-03-01. The jobs then erase and close
    everything whose time has passed, which cannot be undone.
    """
    settings = config.load()
    if today.date() != clock.today():
        raise click.ClickException(
            f"This machine's date is {clock.today()}, and not {today.date()}, so nothing was "
            "confirmed. If the machine is wrong, put it right: timedatectl set-ntp true"
        )
    if confirm_clock(settings):
        click.echo("The clock is trusted. The jobs that waited run within a minute.")
    else:
        click.echo("The clock was trusted already.")


def confirm_clock(settings: Config) -> bool:
    """Make every service trust this machine's clock. Returns whether any of them doubted it."""
    was_doubted = False
    for service in SERVICES:
        with open_database(settings, service) as database, database.transaction() as session:
            if clock_leaps.read(session).is_doubted(clock.now()):
                clock_leaps.trust(session, clock.now())
                record_command(session, "confirm_clock")
                was_doubted = True
    return was_doubted
