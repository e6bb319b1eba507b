"""The result of one check."""

from collections.abc import Callable
from typing import NamedTuple

import click

NAME_WIDTH = 28


class Finding(NamedTuple):
    """The result of a check. If the check failed, `text` says how to fix the problem."""

    ok: bool
    name: str
    text: str

    def print(self) -> None:
        mark = click.style("ok    ", fg="green") if self.ok else click.style("not ok", fg="red")
        click.echo(f"{mark}  {self.name:<{NAME_WIDTH}}  {self.text}")


def check(name: str, function: Callable[..., str], *arguments: object) -> Finding:
    """Run a check function and return its result as a Finding.

    The function must return a status text on success, and raise ClickException on failure.
    """
    try:
        return Finding(True, name, function(*arguments))
    except click.ClickException as error:
        return Finding(False, name, error.message)
