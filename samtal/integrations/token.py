import click

from infra import config
from infra.programme.tree import ROOT
from infra.security.auth import Tokens
from infra.security.scopes import FIXED_ORDER, SCOPES
from samtal.client import CALLER, TOKEN_LIFE_SECONDS
from samtal.integrations import event_types


def check_scopes(ctx: click.Context, parameter: click.Parameter, value: str) -> str:
    if set(value.split()) - set(SCOPES) or not value.split():
        raise click.BadParameter(f"the scopes are: {' '.join(SCOPES)}")
    return value


@click.command("token")
@click.option("--scope", required=True, callback=check_scopes, help="Scopes, separated by spaces.")
@click.option("--unit", default=ROOT, help="Grant this unit and all below it.")
@event_types.option("Limit events:read to these events. Without this option, it reads all events.")
def command(scope: str, unit: str, events: list[str]) -> None:
    """Print a bearer token for one hour. It cannot be revoked.

    For another system, use: samtal connection add
    """
    tokens = Tokens(config.load().secrets)
    scopes = f"{scope} {FIXED_ORDER}"
    click.echo(tokens.sign(CALLER, scopes, unit, TOKEN_LIFE_SECONDS, events=events or None))
