"""The command `samtal dead-letters`: events that a service could not handle."""

import json
import sys
from base64 import b64decode
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import asdict
from datetime import datetime
from typing import Any, TypeVar
from uuid import UUID

import click

from infra import config
from infra.config import SERVICES
from samtal.client import Client, Refused, Unreachable
from samtal.dead_letters import broker_queue
from samtal.dead_letters.confirmation import YES, confirm_discard, refuse_discard
from samtal.dead_letters.listing import (
    DeadLetterJson,
    format_count,
    group_dead_letters,
    print_dead_letters,
)
from samtal.dead_letters.sanitize import sanitize

MAX_IDS_PER_REQUEST = 1000
MAX_UNCONFIRMED_IDS = 10
"""A script may discard this many dead letters by id without `--yes`."""

Command = TypeVar("Command", bound=Callable[..., Any])

SUBSCRIPTION = click.option(
    "--subscription", type=click.Choice(SERVICES), help="Only dead letters of this service."
)


@click.group("dead-letters")
def command() -> None:
    """Manage dead letters: events that a service could not handle."""


command.add_command(broker_queue.command)


@command.command("list")
@SUBSCRIPTION
@click.option("--type", "event_type", help="Only events of this type.")
@click.option(
    "--exhausted",
    is_flag=True,
    help="Only events that are not retried automatically.",
)
@click.option("--limit", default=10, type=click.IntRange(0), help="How many to list. All count.")
@click.option("--json", "as_json", is_flag=True, help="Print one JSON object.")
def list_dead_letters(
    subscription: str | None, event_type: str | None, exhausted: bool, limit: int, as_json: bool
) -> None:
    """Count the dead letters by type and error, and list the newest.

    Errors that differ only in ids or numbers count as one. Also counts the messages in RabbitMQ's
    own dead-letter queues.
    """
    settings = config.load()
    client = Client(settings, ["ops"])
    services = _services(subscription)
    filters = {"type": event_type, "exhausted": "true" if exhausted else None}
    dead_letters: list[DeadLetterJson] = []
    errors: list[click.ClickException] = []
    for service in services:
        try:
            dead_letters += client.pages(service, "/dead-letters", **filters)
        except Unreachable as error:
            errors.append(error)
    dead_letters.sort(
        key=lambda dead_letter: datetime.fromisoformat(dead_letter["first_failed_at"]), reverse=True
    )
    try:
        in_broker = {} if settings.embedded else broker_queue.count_messages(settings, services)
    except click.ClickException as error:
        in_broker = {}
        errors.append(error)
    # If errors are all that we got, the text "There are no dead letters" could be untrue.
    has_only_errors = bool(errors) and not dead_letters and not in_broker
    if as_json:
        _print_json(dead_letters, limit, in_broker)
    elif not has_only_errors:
        _print_text(dead_letters, limit, in_broker)
    for service_error in errors:
        service_error.show()
    if errors:
        sys.exit(1)


@command.command("show")
@click.argument("dead_letter_id", metavar="ID", type=click.UUID)
@SUBSCRIPTION
@click.option("--body", "body_only", is_flag=True, help="Print only the original bytes.")
def show(dead_letter_id: UUID, subscription: str | None, body_only: bool) -> None:
    """Show a dead letter with its error and body. The log has the traceback."""
    dead_letter = _find(Client(config.load(), ["ops"]), _services(subscription), dead_letter_id)
    body = dead_letter["body"]
    if body_only:
        click.echo(b64decode(body) if dead_letter["body_is_base64"] else body.encode(), nl=False)
        return
    for name in ("id", "subscription", "type", "attempts", "first_failed_at", "failed_at"):
        click.echo(f"{name:<16}{sanitize(str(dead_letter[name] or 'unreadable'))}")
    click.echo(f"{'retry_at':<16}{dead_letter['retry_at'] or 'no automatic retry'}")
    click.echo(f"\n{sanitize(dead_letter['error'])}\n")
    click.echo("base64:" if dead_letter["body_is_base64"] else "body:")
    click.echo(sanitize(body))


def select_dead_letters(function: Command) -> Command:
    """Add the command options that select dead letters."""
    for option in (
        click.option("--all", "every", is_flag=True, help="All dead letters."),
        click.option("--type", "event_type", help="All events of this type."),
        SUBSCRIPTION,
        click.argument("ids", nargs=-1, metavar="[ID]...", type=click.UUID),
    ):
        function = option(function)
    return function


@command.command("retry")
@select_dead_letters
def retry(
    ids: Sequence[UUID], subscription: str | None, event_type: str | None, every: bool
) -> None:
    """Retry dead letters now.

    An event that fails again stays a dead letter, with the new error.
    """
    selections = _selections(ids, subscription, event_type, every)
    client = Client(config.load(), ["ops"])
    count = _send(client, _services(subscription), "retry", selections)["retried"]
    click.echo(f"{format_count(count)} retried. To see what failed again: samtal dead-letters list")
    _check_found(count, ids)


@command.command("discard")
@select_dead_letters
@YES
def discard(
    ids: Sequence[UUID], subscription: str | None, event_type: str | None, every: bool, yes: bool
) -> None:
    """Discard dead letters permanently. Their events will have no effect.

    A readable event that can remove a right or erase a person is kept, and must be retried.

    The command asks first. Without a terminal it needs --yes, except for up to ten IDs.
    """
    selections = _selections(ids, subscription, event_type, every)
    client = Client(config.load(), ["ops"])
    services = _services(subscription)
    selects_by_filter = not ids
    is_many = selects_by_filter or len(ids) > MAX_UNCONFIRMED_IDS
    if not yes and (is_many or sys.stdin.isatty()):
        selected = len(ids)
        if selects_by_filter:
            for service in services:
                selected += len(list(client.pages(service, "/dead-letters", type=event_type)))
        confirm_discard(format_count(selected))
    counts = _send(client, services, "discard", selections)
    click.echo(f"{format_count(counts['discarded'])} discarded.")
    if counts["kept"]:
        raise refuse_discard(format_count(counts["kept"]), "samtal dead-letters retry --all")
    _check_found(counts["discarded"], ids)


def _services(subscription: str | None) -> Sequence[str]:
    return [subscription] if subscription else SERVICES


def _selections(
    ids: Sequence[UUID], subscription: str | None, event_type: str | None, every: bool
) -> list[dict[str, Any]]:
    """Return the request bodies. `--subscription` alone selects all its dead letters."""
    selectors = [bool(ids), event_type is not None, every]
    if selectors.count(True) > 1:
        raise click.UsageError("Use only one of IDs, --type and --all.")
    if ids:
        distinct_ids = list(dict.fromkeys(map(str, ids)))
        starts = range(0, len(distinct_ids), MAX_IDS_PER_REQUEST)
        return [{"ids": distinct_ids[start : start + MAX_IDS_PER_REQUEST]} for start in starts]
    if event_type is not None:
        return [{"type": event_type}]
    if every or subscription:
        return [{"all": True}]
    raise click.UsageError("Select dead letters with IDs, --subscription, --type or --all.")


def _send(
    client: Client, services: Sequence[str], action: str, selections: Sequence[dict[str, Any]]
) -> Counter[str]:
    """Send the action to each service, and add up the numbers in their responses."""
    counts: Counter[str] = Counter()
    for service in services:
        for selection in selections:
            counts.update(client.post(service, f"/dead-letters/{action}", selection))
    return counts


def _check_found(count: int, ids: Sequence[UUID]) -> None:
    missing = len(set(ids)) - count
    if missing > 0:
        raise click.ClickException(
            f"{format_count(missing)} not found. They may have been handled or discarded before."
        )


def _find(client: Client, services: Sequence[str], dead_letter_id: UUID) -> DeadLetterJson:
    for service in services:
        try:
            return client.get(service, f"/dead-letters/{dead_letter_id}")
        except Refused as error:
            if error.status != 404:
                raise
    raise click.ClickException(
        f"There is no dead letter {dead_letter_id}. List them with: samtal dead-letters list"
    )


def _print_json(
    dead_letters: Sequence[DeadLetterJson], limit: int, in_broker: dict[str, int]
) -> None:
    report = {
        "total": len(dead_letters),
        "counts": [asdict(group) for group in group_dead_letters(dead_letters)],
        "dead_letters": dead_letters[:limit],
        "broker": in_broker,
    }
    click.echo(json.dumps(report, indent=2))


def _print_text(
    dead_letters: Sequence[DeadLetterJson], limit: int, in_broker: dict[str, int]
) -> None:
    if dead_letters:
        print_dead_letters(dead_letters, limit)
    elif not in_broker:
        click.echo("There are no dead letters.")
    for service, count in in_broker.items():
        click.echo(
            f"{service}: RabbitMQ dead-lettered {count}. "
            f"Show them with: samtal dead-letters broker show {service}"
        )
