"""Counts dead letters by type and error, and prints them."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import click
from rich.table import Table
from rich.text import Text

from samtal.dead_letters.sanitize import sanitize
from samtal.terminal import stdout_console

ID = re.compile(r"\b([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{16,}|\d+)\b", re.IGNORECASE)
"""A UUID, a long hexadecimal text, or a number such as a unit code."""

MAX_PRINTED_GROUPS = 50

DeadLetterJson = dict[str, Any]


@dataclass(frozen=True)
class Group:
    """Dead letters with the same service, event type and error, ignoring ids in the error.

    `error` and `newest_id` come from the group's newest dead letter.
    """

    count: int
    subscription: str
    type: str | None
    error: str
    newest_id: str


def group_dead_letters(dead_letters: Sequence[DeadLetterJson]) -> list[Group]:
    """Group similar dead letters, largest group first. They must be sorted newest first."""
    alike: dict[tuple[str, str | None, str], list[DeadLetterJson]] = {}
    for dead_letter in dead_letters:
        key = (dead_letter["subscription"], dead_letter["type"], ID.sub("#", _error(dead_letter)))
        alike.setdefault(key, []).append(dead_letter)
    return [
        Group(
            len(group), group[0]["subscription"], group[0]["type"], _error(group[0]), group[0]["id"]
        )
        for group in sorted(alike.values(), key=len, reverse=True)
    ]


def print_dead_letters(dead_letters: Sequence[DeadLetterJson], limit: int) -> None:
    """Print the counts, and then the first `limit` dead letters."""
    groups = group_dead_letters(dead_letters)
    click.echo(f"{format_count(len(dead_letters))}, by type and error:")
    rows = [
        (str(group.count), group.subscription, group.newest_id, _describe(group.type, group.error))
        for group in groups[:MAX_PRINTED_GROUPS]
    ]
    _print_table(("Count", "Subscription", "Newest"), rows)
    if len(groups) > MAX_PRINTED_GROUPS:
        click.echo(f"These are the {MAX_PRINTED_GROUPS} largest of {len(groups)}. --json has all.")
    if not limit:
        return
    click.echo("\nThe newest first:")
    _print_table(("ID", "Subscription", "Tries", "Next try"), list(map(_row, dead_letters[:limit])))
    if len(dead_letters) > limit:
        click.echo(
            f"These are the newest {limit} of {len(dead_letters)}. Raise --limit to see more."
        )


def format_count(number: int) -> str:
    return f"{number} dead letter{'' if number == 1 else 's'}"


def _print_table(columns: Sequence[str], rows: Sequence[Sequence[str]]) -> None:
    table = Table(show_lines=True)
    for name in columns:
        table.add_column(name, no_wrap=True)
    table.add_column("Event and error", overflow="fold")
    for row in rows:
        table.add_row(*map(Text, row))
    stdout_console().print(table)


def _row(dead_letter: DeadLetterJson) -> tuple[str, ...]:
    return (
        dead_letter["id"],
        dead_letter["subscription"],
        str(dead_letter["attempts"]),
        "none" if dead_letter["exhausted"] else f"{dead_letter['retry_at'][:19]}Z",
        _describe(dead_letter["type"], _error(dead_letter)),
    )


def _describe(event_type: str | None, error: str) -> str:
    return f"{event_type or 'unreadable'}\n{sanitize(error)}"


def _error(dead_letter: DeadLetterJson) -> str:
    return str(dead_letter["error"]).partition("\n")[0]
