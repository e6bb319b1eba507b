"""Finds the published names that are gone although CHANGELOG.md gives no upgrade step for them.

A step is a list item under the heading of the last format that had the name. It quotes the name in
backticks, and for a field, parameter or option also what that belongs to. For example, this covers
the recorded line `field metrics PointResponse on_time_count`:

    ## From format 1

    - In `PointResponse`, read `met_count` in place of `on_time_count`.

A step for a whole operation, schema or command covers its parts too.
"""

import hashlib
import re
from collections.abc import Iterator

Name = tuple[str, ...]
"""The words of a recorded line, of which the first is the kind of name."""


def missing(number: int, record: str, successor: str, changelog: str) -> Iterator[str]:
    """Yield a message for each name that format `number` has and the next record has not."""
    steps = _quoted_words(number, changelog)
    remaining = set(_names(successor))
    gone = {_widest_loss(name, remaining) for name in _names(record) if name not in remaining}
    for name in sorted(gone):
        words = _words_to_quote(name)
        if not any(step.issuperset(words) for step in steps):
            yield (
                f"{' '.join(name)}: was published with format {number}, and is gone. If users gain "
                f'by that, give its upgrade step under "From format {number}" in CHANGELOG.md, '
                f"quoting {' '.join(f'`{word}`' for word in words)}. Otherwise undo the change."
            )


def missing_for_permissions(
    number: int, record: str, successor: str, changelog: str
) -> Iterator[str]:
    """Yield a message if the broker's permissions differ from format `number`'s, without a step.

    The step has a checksum of the permissions, so that it cannot cover a later change too.
    """
    old, new = (sorted(re.findall(r"(?m)^permission .*", text)) for text in (record, successor))
    mark = f"<!-- permissions {hashlib.sha256(repr(new).encode()).hexdigest()[:8]} -->"
    # Format 1 recorded no permissions.
    if old and old != new and not any(mark in step for step in _steps(number, changelog)):
        yield (
            f'The broker\'s permissions have changed. Under "From format {number}" in '
            "CHANGELOG.md, tell the operator to import `samtal broker-definitions`, and end that "
            f"step with {mark}"
        )


def _widest_loss(name: Name, remaining: set[Name]) -> Name:
    """Return the operation, schema or command that `name` is part of, if all of that is gone."""
    if name[0] in ("operation", "parameter"):
        whole = ("operation", *name[1:3])
    elif name[0] == "field" or name[-1].startswith("-"):
        whole = name[:-1]
    else:
        return name
    return name if any(other[: len(whole)] == whole for other in remaining) else whole


def _words_to_quote(name: Name) -> Name:
    """The service goes without saying, and an operation is known by its id."""
    match name[0]:
        case "operation":
            return name[2:3]
        case "field" | "parameter":
            return name[2:]
        case _:
            return name[1:]


def _names(record: str) -> Iterator[Name]:
    kinds = "operation|parameter|field|error|metric|command|setting"
    for line in re.findall(rf"(?m)^(?:{kinds}) .*", record):
        yield tuple(line.split())


def _quoted_words(number: int, changelog: str) -> list[set[str]]:
    """Return the words in backticks of each step from a format."""
    steps = _steps(number, changelog)
    return [set(" ".join(re.findall(r"`([^`]+)`", step)).split()) for step in steps]


def _steps(number: int, changelog: str) -> list[str]:
    section = re.search(rf"(?ms)^## From format {number}$(.*?)(?=^## |\Z)", changelog)
    return re.split(r"(?m)^ *(?:-|\d+\.) ", section[1] if section else "")[1:]
