import re

import click

from infra import config
from infra.organisation.tree import ROOT
from infra.security.auth import Tokens
from infra.security.scopes import SCOPES

SECONDS_PER_UNIT = {"s": 1, "m": 60, "h": 3600, "d": 86400}
MAX_SECONDS = 366 * 86400


def parse_duration(ctx: click.Context, parameter: click.Parameter, value: str) -> int:
    """Parse a duration such as `90s`, `15m`, `1h` or `7d` into seconds, up to one year."""
    match = re.fullmatch(r"(\d{1,6})([smhd])", value)
    if match is None:
        raise click.BadParameter("write it as 90s, 15m, 1h or 7d")
    seconds = int(match[1]) * SECONDS_PER_UNIT[match[2]]
    if seconds > MAX_SECONDS:
        raise click.BadParameter("a token can be valid for at most 366d")
    return seconds


def check_scopes(ctx: click.Context, parameter: click.Parameter, value: str) -> str:
    if set(value.split()) - set(SCOPES) or not value.split():
        raise click.BadParameter(f"the scopes are: {' '.join(SCOPES)}")
    return value


@click.command("token")
@click.option("--scope", required=True, callback=check_scopes, help="Scopes, separated by spaces.")
@click.option("--unit", default=ROOT, help="Grant this unit and all below it.")
@click.option("--ttl", default="1h", callback=parse_duration, help="Lifetime.")
@click.option("--subject", default="samtal-cli", help="Name of the caller.")
def command(scope: str, unit: str, ttl: int, subject: str) -> None:
    """Print a bearer token, signed with SAMTAL_SIGNING_KEY or SAMTAL_TOKEN_KEY."""
    click.echo(Tokens(config.load().secrets).sign(subject, scope, unit, ttl))
