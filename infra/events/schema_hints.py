"""Annotations that add JSON Schema keywords to event fields.

`arena: Annotated[str, one_of(ARENAS)]` is a string to mypy and an enum to subscribers.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated, Any

CODE = re.compile(r"^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?\Z")
CODE_PATTERN = CODE.pattern.replace(r"\Z", "$")
GROWING_ENUM = "This list may grow within the version. Accept values that you do not know."


@dataclass(frozen=True, eq=False)
class SchemaHint:
    """Extra JSON Schema keywords for a field."""

    keywords: Mapping[str, Any]


def one_of(words: Sequence[str]) -> SchemaHint:
    """Declare an enum field. Values can be added within an event version, but not removed."""
    return SchemaHint({"enum": list(words), "description": GROWING_ENUM})


def between(low: int, high: int | None = None) -> SchemaHint:
    return SchemaHint({"minimum": low} if high is None else {"minimum": low, "maximum": high})


def characters(low: int, high: int, *examples: str) -> SchemaHint:
    return SchemaHint({"minLength": low, "maxLength": high, "examples": list(examples)})


UnitCode = Annotated[
    str,
    SchemaHint(
        {
            "pattern": CODE_PATTERN,
            "description": "A unit's code: letters, digits and hyphens, at most 64.",
            "examples": ["1280", "SE", "stockholms-lan", "1280-rosengard"],
        }
    ),
]

Version = Annotated[int, between(1)]
"""A version number that increases with each change, so consumers can order events."""
