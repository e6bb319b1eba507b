"""Asks before dead letters are discarded."""

import sys

import click

YES = click.option("--yes", is_flag=True, help="Do not ask. Needed without a terminal.")


def confirm_discard(what: str) -> None:
    """Ask the operator whether to discard `what`. Raises if they decline or have no terminal."""
    if not sys.stdin.isatty():
        raise click.ClickException(
            f"Nothing was discarded: there is no terminal to ask on. To discard {what}, add --yes."
        )
    click.echo("If an event ends a role or erases a member, retry it instead of discarding it.")
    click.confirm(f"Discard {what} for good?", abort=True)
