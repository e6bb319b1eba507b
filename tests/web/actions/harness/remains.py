"""Describes what remains of an action after its undo.

Unlike `comparison.py`, this compares two moments of one run, so ids and times must agree exactly.
It reads the tables and not the routes, since a column that no route shows can still change what a
later action does.
"""

from collections.abc import Collection, Iterator
from typing import Any

from tests.web.actions.harness.comparison import Changes, decoded, is_left_out, is_row_left_out

MAX_LINE_LENGTH = 600

Row = dict[str, Any]


def stored_remains(changes: Changes, left_out: Collection[str]) -> list[str]:
    """Return a line for each row that is changed, new or gone, unless it is left out."""
    patterns = tuple(left_out)
    lines = []
    for table, rows in changes.items():
        if not is_left_out(table, patterns):
            lost, gained = ([_compared(row, table, patterns) for row in side] for side in rows)
            lines += [f"{table}: {line}" for line in _describe(table, lost, gained, patterns)]
    return [line[:MAX_LINE_LENGTH] for line in lines]


def shown_remains(before: str, after: str) -> list[str]:
    """Return the lines that a screen has gained, such as a row that is only marked as removed."""
    earlier = before.splitlines()
    gained = [line for line in after.splitlines() if line.strip() and line not in earlier]
    return [f"the screen shows: {line}" for line in gained]


def _compared(row: Row, table: str, left_out: tuple[str, ...]) -> Row:
    """Return the row's columns, with a column for each key of a JSON object."""
    columns = {}
    for name, stored in row.items():
        if not is_left_out(f"{table}.{name}", left_out):
            value = decoded(stored)
            if isinstance(value, dict):
                parts = _compared(value, table, left_out)
                # A key whose value is null says the same as no key.
                parts = {f"{name}.{key}": it for key, it in parts.items() if it is not None}
                columns |= {name: any(parts.values()), **parts}
            else:
                columns[name] = value
    return columns


def _describe(
    table: str, lost: list[Row], gained: list[Row], left_out: tuple[str, ...]
) -> Iterator[str]:
    changed_or_new = []
    for row in gained:
        if row in lost:
            lost.remove(row)
        elif not is_row_left_out(table, row, left_out):
            changed_or_new.append(row)
    for row in changed_or_new:
        earlier = max(lost, key=lambda other: -len(_differing(other, row)), default=None)
        if earlier is None:
            yield f"new {_text(row)}"
        else:
            lost.remove(earlier)
            names = _differing(earlier, row)
            yield ", ".join(f"{name} was {earlier.get(name)}, is {row.get(name)}" for name in names)
    yield from (f"gone {_text(row)}" for row in lost if not is_row_left_out(table, row, left_out))


def _differing(first: Row, second: Row) -> list[str]:
    return [name for name in first | second if first.get(name) != second.get(name)]


def _text(row: Row) -> str:
    return " ".join(f"{name}={value}" for name, value in row.items() if value is not None)
