from datetime import UTC, datetime, timedelta
from uuid import UUID

import click

from infra import config
from infra.security.auth import SCOPES
from samtal.client import Client
from samtal.token import parse_duration


@click.command("invite")
@click.option("--unit", help="The unit in which they report, such as 1280.")
@click.option(
    "--role",
    type=click.Choice(["volunteer", "leader"]),
    default="volunteer",
    show_default=True,
    help="Leaders manage everything in the unit, and invite the officers.",
)
@click.option("--for", "seconds", default="6h", callback=parse_duration, help="How long it works.")
@click.option("--devices", default=1, help="Devices on which the link works.")
@click.option("--address", help="Where people open the pages. [default: SAMTAL_PUBLIC_ADDRESS]")
@click.option("--revoke", type=click.UUID, metavar="ID", help="Withdraw a link and its devices.")
def command(
    unit: str | None,
    role: str,
    seconds: int,
    devices: int,
    address: str | None,
    revoke: UUID | None,
) -> None:
    """Print an invitation link to the web pages, by default for reporting conversations."""
    settings = config.load()
    client = Client(settings, SCOPES)
    if revoke is not None:
        client.post("access", f"/links/{revoke}/revoke", {})
        click.echo("The link and the devices that used it have no access any more.")
        return
    if unit is None:
        raise click.UsageError("Name the unit with --unit, or a link with --revoke.")
    until = datetime.now(UTC) + timedelta(seconds=seconds)
    body = {"role": role, "unit": unit, "until": until, "devices": devices}
    link = client.post("access", "/links", body)
    click.echo(f"To withdraw it: samtal invite --revoke {link['id']}", err=True)
    address = address or settings.public_address or settings.url("access")
    click.echo(f"{address.rstrip('/')}/start#k={link['key']}")
