"""`samtal wait`: waits until every event is handled, so that another system's tests need no sleep.

The services are asked one after another, so one round without lag proves little: a service that is
asked late may just have published an event for one that was asked early. But suppose that the next
round has no lag either, and finds every feed's end where it was. Then every event was handled
before that round began, and none of them has caused another.
"""

import time

import click

from infra import config
from infra.config import SERVICES
from samtal.client import Client, Refused, Unreachable

POLL_SECONDS = 0.05

Heads = dict[tuple[str, str], int]
"""The last position of each feed that a service reads, by that service and the feed's owner."""


class Behind(click.ClickException):
    """A service has events left to handle."""


@click.command("wait")
@click.option("--timeout", type=click.IntRange(1), default=60, help="Seconds to wait at most.")
def command(timeout: int) -> None:
    """Wait until the services have started, and have handled all events.

    That includes the events that other events cause, but not the work of scheduled jobs. It needs
    a moment in which nobody writes. The exit status is 1 if the time runs out.
    """
    wait_until_handled(Client(config.load(), ["events:read", "ops"]), timeout)


def wait_until_handled(client: Client, seconds: float) -> None:
    deadline = time.monotonic() + seconds
    while True:
        try:
            first_round = _handled_heads(client)
            if _handled_heads(client) == first_round:
                return
            reason = "New events keep coming. Stop whatever writes to Samtal, and wait again."
        except (Behind, Refused, Unreachable) as error:
            reason = error.message
        if time.monotonic() >= deadline:
            raise click.ClickException(f"Gave up after {seconds:g} s: {reason}")
        time.sleep(POLL_SECONDS)


def _handled_heads(client: Client) -> Heads:
    """Ask each service once. Raises Behind unless it has handled all of its feeds."""
    heads = {}
    for service in SERVICES:
        client.get_once(service, "/health/ready")
        lag = client.get_once(service, "/freshness")
        if lag["dead_letters"]:
            raise Behind(f"{service} has failed to handle an event. Run: samtal dead-letters list")
        for source in lag["sources"]:
            if source["behind_events"] != 0:
                raise Behind(
                    f"{service} has not handled all events of {source['source']}. "
                    "Raise --timeout, or look for the cause with: samtal doctor"
                )
            heads[service, source["source"]] = source["head"]
    return heads
