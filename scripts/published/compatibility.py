"""Detects breaking changes to published event schemas.

The only allowed changes are new optional fields and new enum values. New fields must be optional,
because older events in the feed lack them.
"""

import json
import re
from collections.abc import Iterator, Mapping

from scripts.published.schema import Schema

ANNOTATIONS = ("$schema", "title", "description", "examples")
"""JSON Schema keywords that can change without breaking compatibility."""

REMEDY = "Put it back, and publish the change as a new version, since feeds keep the old events."


def breaking_changes(published: Mapping[str, Schema], current: Mapping[str, Schema]) -> list[str]:
    """Return a message for each breaking change. Both arguments map event types to schemas."""
    messages = []
    for event_type, schema in published.items():
        if event_type in current:
            changes = _compare(schema, current[event_type])
            messages += [f"{event_type}: {change}" for change in changes]
        else:
            messages.append(f"{event_type} is gone. Put it back: the feeds keep its events.")
    return messages


def record_lines(kind: str, schemas: Mapping[str, Schema]) -> list[str]:
    """Return one line per event type for a record: `KIND TYPE SCHEMA`."""
    return [
        f"{kind} {event_type} {json.dumps(_constraints(schema), sort_keys=True)}"
        for event_type, schema in sorted(schemas.items())
    ]


def recorded_schemas(kind: str, record: str) -> dict[str, Schema]:
    """Return the schema of each event type in a record whose line begins with `kind`."""
    lines = re.findall(rf"^{kind} (\S+) (.+)$", record, re.MULTILINE)
    return {event_type: json.loads(schema) for event_type, schema in lines}


def _compare(old: Schema, new: Schema) -> Iterator[str]:
    before = old["properties"]
    after = new["properties"]
    for name, schema in before.items():
        if name not in after:
            similar = [
                new_name
                for new_name in after
                if new_name not in before and _constraints(after[new_name]) == _constraints(schema)
            ]
            renamed = f" (renamed to {similar[0]}?)" if len(similar) == 1 else ""
            yield f"{name} is gone{renamed}. {REMEDY}"
            continue
        was = _describe(schema, name in old["required"])
        now = _describe(after[name], name in new["required"])
        if was != _describe(_without_new_values(after[name], schema), name in new["required"]):
            yield f"{name} was {was} and is {now}. {REMEDY}"
    for name in after.keys() - before.keys():
        if name in new["required"]:
            yield f"{name} is new and required, but stored events lack it. Let it be None."
    if _without_fields(old) != _without_fields(new):
        yield f"the event was {_without_fields(old)} and is {_without_fields(new)}. {REMEDY}"


def _without_new_values(new: Schema, old: Schema) -> Schema:
    """Return a copy of the new schema without the enum values that the old schema lacks.

    Nested schemas are handled too.
    """
    reduced = dict(new)
    for key in new.keys() & old.keys():
        if isinstance(new[key], dict) and isinstance(old[key], dict):
            reduced[key] = _without_new_values(new[key], old[key])
        elif key == "enum":
            reduced[key] = [value for value in new[key] if value in old[key]]
    return reduced


def _without_fields(schema: Schema) -> Schema:
    return {k: v for k, v in _constraints(schema).items() if k not in ("properties", "required")}


def _describe(schema: Schema, required: bool) -> str:
    text = json.dumps(_constraints(schema), sort_keys=True)
    return f"{'required' if required else 'optional'} {text}"


def _constraints(schema: Schema) -> Schema:
    """Return the schema without annotations and with sorted lists, for comparison."""
    constraints: Schema = {}
    for key, value in schema.items():
        if key == "properties":
            constraints[key] = {name: _constraints(field) for name, field in value.items()}
        elif key in ("enum", "required"):
            constraints[key] = sorted(value)
        elif key not in ANNOTATIONS:
            constraints[key] = _constraints(value) if isinstance(value, dict) else value
    return constraints
