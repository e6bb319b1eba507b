"""The option `--events`, which names the event types that another system is granted."""

from collections.abc import Callable, Sequence
from typing import Any

import click

from samtal.feeds.catalogue import facts


def option(purpose: str, *, required: bool = False) -> Callable[[Any], Any]:
    """Return the `--events` option, whose value is parsed into a sorted list of event types."""
    return click.option(
        "--events",
        required=required,
        multiple=True,
        callback=_find_types,
        help=f"{purpose} Name events such as campaign.conversation_logged, separated by commas, "
        "or a service such as campaign for all of its present events.",
    )


def _find_types(ctx: click.Context, parameter: click.Parameter, value: Sequence[str]) -> list[str]:
    selected: set[str] = set()
    for name in ",".join(value).split(",") if value else ():
        matching = {
            fact.type()
            for fact in facts()
            if name in (fact.type(), fact.event_source, f"{fact.event_source}.{fact.routing_key()}")
        }
        if not matching:
            raise click.BadParameter(
                f"no such event: {name}. List them with: samtal events catalogue"
            )
        selected |= matching
    return sorted(selected)
