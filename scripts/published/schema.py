"""The JSON Schemas (2020-12) of events. apispec describes their marshmallow fields."""

from copy import copy
from typing import Any

import marshmallow
from apispec import APISpec
from apispec.ext.marshmallow.openapi import OpenAPIConverter
from marshmallow import fields

from infra.events.event import DomainEvent, as_published
from infra.validation.fields import Code, Id, IsoDate
from infra.validation.partial_dates import PartialDay
from infra.validation.schema import schema_of

Schema = dict[str, Any]

DIALECT = "https://json-schema.org/draft/2020-12/schema"
MAX_INTEGER = 2**53 - 1
"""The largest integer that every JSON parser represents exactly."""

GROWING_ENUM = "This list may grow within the version. Accept values that you do not know."
UNIT_CODE = {
    "description": "A unit's code: letters, digits and hyphens, at most 64.",
    "examples": ["1280", "SE", "stockholms-lan", "1280-rosengard"],
}
LIMITS = {"enum", "format", "examples", "minimum"}
"""A text or number needs one of these keywords, so that no event holds free text by accident."""

# The schemas of OpenAPI 3.1 are JSON Schema 2020-12.
CONVERTER = OpenAPIConverter("3.1.0", lambda _: None, APISpec("events", "1", "3.1.0"))
CONVERTER.map_to_openapi_type(Id, "string", "uuid")  # type: ignore[no-untyped-call]
CONVERTER.map_to_openapi_type(IsoDate, "string", "date")  # type: ignore[no-untyped-call]
CONVERTER.map_to_openapi_type(PartialDay, "string", None)  # type: ignore[no-untyped-call]


def of(event_class: type[DomainEvent]) -> Schema:
    return {
        "$schema": DIALECT,
        "$id": f"urn:samtal:{event_class.type()}",
        "title": event_class.type(),
        "description": " ".join((event_class.__doc__ or "").split()),
        "x-subject": event_class.event_subject,
        **_object(schema_of(event_class), event_class.type()),
    }


def envelope() -> Schema:
    """Return the JSON Schema of the CloudEvents envelope."""
    text = {"type": "string", "minLength": 1}
    uuid, instant = ({"type": "string", "format": name} for name in ("uuid", "date-time"))
    position = {"type": "integer", "minimum": 1, "maximum": MAX_INTEGER}
    properties = {
        "specversion": {"const": "1.0"},
        "id": {**uuid, "description": "Unique. All versions of an event share it."},
        "source": {**text, "description": "`/` and the service that publishes the event."},
        "type": {**text, "pattern": r"^[a-z]+\.[a-z_]+\.v[0-9]{1,4}$"},
        "subject": {**text, "description": "The event's subject: a noun, `/` and its key."},
        "time": {**instant, "description": "When the event was recorded, in UTC."},
        "datacontenttype": {"const": "application/json"},
        "dataschema": {**text, "description": "The `$id` of the data's JSON Schema."},
        "correlationid": {**text, "description": "The id of the request that started it all."},
        "causationid": {
            **uuid,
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
            "description": "The position's epoch. A restart, failover or restore begins a new one.",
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


def _object(schema: marshmallow.Schema, path: str) -> Schema:
    """Describe an object. A field that can be None is optional: it is left out, and never null."""
    named = {as_published(name): field for name, field in schema.fields.items()}
    return {
        "type": "object",
        "properties": {name: _value(field, f"{path}: {name}") for name, field in named.items()},
        "required": [name for name, field in named.items() if not field.allow_none],
    }


def _value(field: fields.Field[Any], path: str) -> Schema:
    if isinstance(field, fields.Nested):
        if any(inner_field.allow_none for inner_field in field.schema.fields.values()):
            raise TypeError(f"{path}: nested fields cannot be None.")
        return _object(field.schema, path)
    present = copy(field)
    present.allow_none = False
    present.load_default = marshmallow.missing
    schema: Schema = CONVERTER.field2property(present)
    if isinstance(field, fields.List):
        if field.inner.allow_none:
            raise TypeError(f"{path}: items cannot be None.")
        return {**schema, "items": _value(field.inner, path)}
    if isinstance(field, Code):
        return schema | UNIT_CODE
    if "enum" in schema:
        return {**schema, "description": GROWING_ENUM}
    if schema.get("type") != "boolean" and not schema.keys() & LIMITS:
        raise TypeError(f"{path} has no limits. Annotate it with words, a range or examples.")
    return schema
