"""Generates sample events from their schemas."""

import dataclasses
from collections.abc import Collection, Iterator
from datetime import UTC, datetime
from typing import Any
from uuid import UUID

import orjson

from infra.events.event import DomainEvent, as_published
from infra.events.feed_table import with_position
from infra.events.outbox import encode
from infra.security.context import Context
from scripts.published import schema
from scripts.published.schema import MAX_INTEGER, Schema

EVENT_ID = UUID("019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5")
CAUSATION_ID = "019ac0de-4000-7aaa-8bbb-0c0d0e0f1011"
TRACEPARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
CONTEXT = Context(str(EVENT_ID), CAUSATION_ID, TRACEPARENT)
EPOCH = "0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11"
INSTANT = datetime(2026, 5, 1, 16, 20, 31, 482913, UTC)
FORMATTED_VALUES = {
    "uuid": ["019ac0de-5a2a-7111-9d00-2b6f3c1e7a90", "ffffffff-ffff-ffff-ffff-ffffffffffff"],
    "date": ["2026-05-01", "1900-01-01"],
    "date-time": ["2026-05-01T16:20:31.482913Z"],
}


def bodies(event_class: type[DomainEvent]) -> Iterator[bytes]:
    """Yield sample event bodies for an event type.

    The first body has all fields. The second has only the required fields. Each further body
    differs from the first in one field.
    """
    data = schema.of(event_class)
    names = [field.name for field in dataclasses.fields(event_class)]  # type: ignore[arg-type]
    choices = {name: values(data["properties"][as_published(name)]) for name in names}
    first = {name: options[0] for name, options in choices.items()}
    yield _body(event_class(**first), CONTEXT)
    yield _body(event_class(**first), Context(), data["properties"].keys() - data["required"])
    for name, options in choices.items():
        for value in options[1:]:
            yield _body(event_class(**{**first, name: value}), CONTEXT)


def values(field: Schema) -> list[Any]:
    """Return sample values for a field: all enum values, and string and number boundaries."""
    match field:
        case {"enum": options}:
            return list(options)
        case {"format": name}:
            return FORMATTED_VALUES[name]
        case {"type": "boolean"}:
            return [False, True]
        case {"type": "integer" | "number"}:
            return [field["minimum"], field.get("maximum", MAX_INTEGER)]
        case {"type": "string"}:
            lengths = [field[name] for name in ("minLength", "maxLength") if name in field]
            return [*field["examples"], *("x" * length for length in lengths)]
        case {"items": item}:
            items = values(item)
            max_items = field.get("maxItems", 3)
            shortest = items[:1] * field.get("minItems", 0)
            longest = items[:1] * max_items
            return [items[: min(2, max_items)], items[:max_items], longest, shortest]
    return [{name: values(inner_field)[0] for name, inner_field in field["properties"].items()}]


def _body(event: DomainEvent, context: Context, omitted: Collection[str] = ()) -> bytes:
    body = encode(event, EVENT_ID, INSTANT, context)
    envelope = orjson.loads(with_position(body, MAX_INTEGER, EPOCH))
    for name in omitted:
        envelope["data"].pop(name, None)
    return orjson.dumps(envelope)
