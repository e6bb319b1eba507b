"""Loads the data of events at a tenth of marshmallow's cost (see docs/performance.md).

The same few units, days and words occur in event after event, so each field caches its results.
"""

from collections.abc import Mapping
from functools import lru_cache
from typing import Any, Protocol

from marshmallow import Schema, ValidationError, fields, missing

from infra.validation.fields import Data, Id

CACHE_SIZE = 4096


class Fields(Protocol):
    """The fields of an event's data that a consumer reads, such as a marshmallow schema."""

    def load(self, data: Mapping[str, Any]) -> Any:
        """The converted fields; raises ValidationError."""


class FastSchema:
    """Loads what `schema` loads, with the same errors."""

    def __init__(self, schema: Schema) -> None:
        self._schema = schema
        self._fields = [
            (name, field.data_key or name, field, _cached(field))
            for name, field in schema.load_fields.items()
        ]

    def load(self, data: Mapping[str, Any]) -> Any:
        try:
            return self._load(data)
        except (TypeError, ValidationError):
            # The schema reports all wrong fields at once.
            return self._schema.load(data)

    def _load(self, data: Mapping[str, Any]) -> dict[str, Any]:
        loaded = {}
        for name, key, field, deserialize in self._fields:
            value = deserialize(data[key]) if key in data else field.deserialize(missing)
            if value is not missing:
                loaded[name] = value
        return loaded


def make_fast(schema: Schema) -> Fields:
    """A fast equivalent of `schema`, or `schema` itself if it has methods, such as hooks."""
    return FastSchema(schema) if dir(type(schema)) == dir(Data) else schema


def _cached(field: fields.Field[Any]) -> Any:
    # Ids hardly ever repeat, and lists and objects can't be keys.
    if isinstance(field, Id | fields.List | fields.Nested):
        return field.deserialize
    return lru_cache(CACHE_SIZE, typed=True)(field.deserialize)
