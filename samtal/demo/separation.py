"""Keeps demo data and real data in separate installations.

Any local user can sign in to the demo, so it must never hold real data.
"""

import sys
from pathlib import Path
from shlex import quote

import click

from infra.config import Config
from infra.core.errors import ConfigError
from infra.programme.current import PROGRAMME
from infra.programme.loader import DEFAULT, SHIPPED
from infra.programme.tree import ROOT
from samtal.client import Client, Refused, Unreachable


def check_programme() -> None:
    if PROGRAMME.folder.resolve() != (SHIPPED / DEFAULT).resolve():
        raise ConfigError(
            "the demo only supports the Swedish programme. Unset SAMTAL_PROGRAMME to see it. "
            "To start your own programme with an empty installation, use `samtal run`."
        )


def check_databases(settings: Config) -> None:
    """Raise ClickException if the databases are in PostgreSQL, and were not created for a demo."""
    if not (settings.embedded or settings.is_demo):
        raise click.ClickException(
            "The demo invents members, so it does not write to PostgreSQL databases that were "
            "created for real use. Run scripts/compose-demo, which creates its own, or unset "
            "SAMTAL_AMQP_URI and SAMTAL_DATABASE_URL."
        )


def check_no_real_data(settings: Config, client: Client) -> None:
    """Raise ClickException if real members, prospects or conversations are stored."""
    if settings.is_demo:
        return
    stored = {
        "members": client.get("membership", "/members", unit=ROOT, limit=1)["items"],
        "prospects": any(
            client.get("membership", "/prospects", status=status, limit=1)["items"]
            for status in ("registered", "asked", "declined")
        ),
        "conversations": client.get("campaign", "/conversations", unit=ROOT, limit=1)["items"],
    }
    for kind, is_stored in stored.items():
        if is_stored:
            raise click.ClickException(
                f"{settings.home} has real {kind}, so the demo does not run there. "
                "Stop Samtal if it runs, and give the demo its own folder:\n\n"
                f"  SAMTAL_HOME={quote(f'{settings.home}-demo')} make run"
            )


def check_not_demo(settings: Config, client: Client, command: str = "import") -> None:
    """Raise ClickException if this installation contains demo data."""
    if settings.is_demo and not settings.embedded:
        raise click.ClickException(
            "Nothing was changed: this Samtal has the demo, which anybody at this computer can "
            "sign in to. For a real installation, run scripts/install."
        )
    if settings.is_demo or _is_demo_running(client):
        home = quote(f"{settings.home}-real" if settings.is_demo else str(settings.home))
        samtal = quote(str(Path(sys.executable).with_name("samtal")))
        raise click.ClickException(
            "Nothing was changed: this Samtal has the demo, which anybody at this computer can "
            "sign in to. Stop the demo, and start an empty installation:\n\n"
            f"  export SAMTAL_HOME={home}\n  {samtal} run\n\n"
            f"Then run samtal {command} in a second terminal, with the same SAMTAL_HOME."
        )


def _is_demo_running(client: Client) -> bool:
    """Whether the running membership service reports that it is a demo."""
    try:
        return bool(client.get_once("membership", "/health/ready").get("demo"))
    except (Unreachable, Refused):
        # The import itself retries and reports any connection error.
        return False
