"""Asks before dead letters are discarded, and explains why some are kept."""

import sys

import click

YES = click.option("--yes", is_flag=True, help="Do not ask. Needed without a terminal.")


def confirm_discard(what: str) -> None:
    """Ask the operator whether to discard `what`. Raises if they decline or have no terminal."""
    if not sys.stdin.isatty():
        raise click.ClickException(
            f"Nothing was discarded: there is no terminal to ask on. To discard {what}, add --yes."
        )
    click.confirm(f"Discard {what} for good?", abort=True)


def refuse_discard(what: str, retry_command: str) -> click.ClickException:
    return click.ClickException(
        f"Kept {what}, because an event that can remove a right or erase a person must take "
        f"effect. Remove the cause of the failure, and then run: {retry_command}"
    )
