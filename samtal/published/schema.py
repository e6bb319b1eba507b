"""Generates JSON Schema 2020-12 from the type hints of events."""

import dataclasses
import types
import typing
from collections.abc import Mapping
from datetime import date, datetime
from typing import Any
from uuid import UUID

from infra.events.event import Fact, as_published
from infra.events.schema_hints import SchemaHint

Schema = dict[str, Any]

DIALECT = "https://json-schema.org/draft/2020-12/schema"
MAX_INTEGER = 2**53 - 1
"""The largest integer that every JSON parser represents exactly."""

SCHEMAS: dict[Any, Schema] = {
    UUID: {"type": "string", "format": "uuid"},
    date: {"type": "string", "format": "date"},
    datetime: {"type": "string", "format": "date-time"},
    bool: {"type": "boolean"},
}
BOUNDED_TYPES: dict[Any, tuple[str, set[str]]] = {
    str: ("string", {"enum", "examples"}),
    int: ("integer", {"minimum"}),
    float: ("number", {"minimum"}),
}
"""Maps each Python type that needs a constraint to (JSON type, constraint keywords).

A field of such a type must use at least one of the keywords.
"""


def of(fact: type[Fact]) -> Schema:
    return {
        "$schema": DIALECT,
        "$id": f"urn:samtal:{fact.type()}",
        "title": fact.type(),
        "description": " ".join((fact.__doc__ or "").split()),
        "x-subject": fact.event_subject,
        **_object(fact, fact.type()),
    }


def envelope() -> Schema:
    """Return the JSON Schema of the CloudEvents envelope."""
    text = {"type": "string", "minLength": 1}
    position = {"type": "integer", "minimum": 1, "maximum": MAX_INTEGER}
    properties = {
        "specversion": {"const": "1.0"},
        "id": {**SCHEMAS[UUID], "description": "Unique. All versions of an event share it."},
        "source": {**text, "description": "`/` and the service that publishes the event."},
        "type": {**text, "pattern": r"^[a-z]+\.[a-z_]+\.v[0-9]{1,4}$"},
        "subject": {**text, "description": "The event's subject: a noun, `/` and its key."},
        "time": {**SCHEMAS[datetime], "description": "When the event was recorded, in UTC."},
        "datacontenttype": {"const": "application/json"},
        "dataschema": {**text, "description": "The `$id` of the data's JSON Schema."},
        "correlationid": {**text, "description": "The id of the request that started it all."},
        "causationid": {
            **SCHEMAS[UUID],
            "description": "The event that caused this one.",
        },
        "traceparent": {**text, "description": "W3C Trace Context, if the request had one."},
        "data": {"type": "object"},
        "position": {
            **position,
            "description": "The position in this service's feed: 1, 2, 3 … without gaps.",
        },
        "epoch": {
            **text,
            "description": "The epoch of the position. A new one begins after a restore.",
        },
    }
    optional = {"correlationid", "causationid", "traceparent"}
    return {
        "$schema": DIALECT,
        "$id": "urn:samtal:envelope",
        "title": "envelope",
        "description": "The CloudEvents 1.0 object around the data of every event.",
        "type": "object",
        "properties": properties,
        "required": [name for name in properties if name not in optional],
    }


def _object(kind: type[Any], path: str) -> Schema:
    hints = typing.get_type_hints(kind, include_extras=True)
    properties, required = {}, []
    for field in dataclasses.fields(kind):
        name = as_published(field.name)
        properties[name], is_required = _value(hints[field.name], f"{path}: {name}")
        if is_required:
            required.append(name)
    return {"type": "object", "properties": properties, "required": required}


def _value(hint: Any, path: str) -> tuple[Schema, bool]:
    """Return the JSON Schema for a type hint, and whether the field is required."""
    kind, keywords, is_required = _unwrap(hint)
    if kind in SCHEMAS:
        return {**SCHEMAS[kind], **keywords}, is_required
    if kind not in BOUNDED_TYPES:
        return {**_compound(kind, path), **keywords}, is_required
    name, needed = BOUNDED_TYPES[kind]
    if not keywords.keys() & needed:
        raise TypeError(
            f"{path} has no limits. Annotate it with a hint from infra/events/schema_hints.py."
        )
    if kind is int:
        keywords.setdefault("maximum", MAX_INTEGER)
    return {"type": name, **keywords}, is_required


def _unwrap(hint: Any) -> tuple[Any, dict[str, Any], bool]:
    """Split a type hint into its bare type, its schema keywords and a required flag."""
    if typing.get_origin(hint) is typing.Annotated:
        inner, *annotations = typing.get_args(hint)
        kind, keywords, is_required = _unwrap(inner)
        for annotation in annotations:
            if isinstance(annotation, SchemaHint):
                keywords.update(annotation.keywords)
        return kind, keywords, is_required
    if isinstance(hint, types.UnionType) or typing.get_origin(hint) is typing.Union:
        kinds = [kind for kind in typing.get_args(hint) if kind is not type(None)]
        if len(kinds) == 1:
            kind, keywords, _ = _unwrap(kinds[0])
            return kind, keywords, False
    return hint, {}, True


def _compound(kind: Any, path: str) -> Schema:
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if origin is list:
        return {"type": "array", "items": _item(arguments[0], path)}
    if origin in (dict, Mapping) and arguments[0] is str:
        return {"type": "object", "additionalProperties": _item(arguments[1], path)}
    if not dataclasses.is_dataclass(kind):
        raise TypeError(f"{path} has a type that samtal/published/schema.py does not support.")
    schema = _object(typing.cast("type[Any]", kind), path)
    if len(schema["required"]) < len(schema["properties"]):
        raise TypeError(f"{path}: nested fields cannot be None.")
    return schema


def _item(hint: Any, path: str) -> Schema:
    schema, is_required = _value(hint, path)
    if not is_required:
        raise TypeError(f"{path}: items cannot be None.")
    return schema
