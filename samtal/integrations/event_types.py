"""The option `--events`, which names the event types that another system is granted."""

from collections.abc import Callable, Sequence
from typing import Any

import click

from infra.contracts.public_events import PUBLIC_EVENTS


def option(purpose: str, *, required: bool = False) -> Callable[[Any], Any]:
    """Return the `--events` option, whose value is parsed into a sorted list of event types."""
    return click.option(
        "--events",
        required=required,
        multiple=True,
        callback=_find_types,
        help=f"{purpose} Name events such as campaign.conversation_logged, separated by commas, "
        "or a service such as campaign for all of its present public events.",
    )


def _find_types(ctx: click.Context, parameter: click.Parameter, value: Sequence[str]) -> list[str]:
    names = [name for listed in value for name in listed.split(",")]
    selected: set[str] = set()
    for name in names:
        matching = {
            event_type
            for event_type in PUBLIC_EVENTS
            if name in (event_type, event_type.removesuffix(".v1"), event_type.partition(".")[0])
        }
        if not matching:
            raise click.BadParameter(
                f"no such event: {name}. The public events are listed in docs/events.md."
            )
        selected |= matching
    return sorted(selected)
