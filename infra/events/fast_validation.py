"""Validates event data ten times faster than marshmallow (see docs/performance.md).

The same unit codes, dates and enum values occur in many events, so each field caches its results.
"""

from collections.abc import Mapping
from functools import lru_cache
from typing import Any, Protocol

from marshmallow import Schema, ValidationError, fields, missing

from infra.validation.fields import Data, Id

CACHE_SIZE = 4096


class Fields(Protocol):
    """A loader for the event fields that a consumer reads, such as a marshmallow schema."""

    def load(self, data: Mapping[str, Any]) -> Any:
        """Return the converted fields. Raises ValidationError for invalid data."""


class FastSchema:
    """A faster wrapper around a marshmallow schema, with the same results and errors."""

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
            # Fall back to the full schema, which reports all invalid fields together.
            return self._schema.load(data)

    def _load(self, data: Mapping[str, Any]) -> dict[str, Any]:
        loaded = {}
        for name, key, field, deserialize in self._fields:
            value = deserialize(data[key]) if key in data else field.deserialize(missing)
            if value is not missing:
                loaded[name] = value
        return loaded


def make_fast(schema: Schema) -> Fields:
    """Wrap `schema` in a FastSchema, unless it defines hooks or other methods."""
    return FastSchema(schema) if dir(type(schema)) == dir(Data) else schema


def _cached(field: fields.Field[Any]) -> Any:
    # Caching does not help here: ids rarely repeat, and lists and objects are not hashable.
    if isinstance(field, Id | fields.List | fields.Nested):
        return field.deserialize
    return lru_cache(CACHE_SIZE, typed=True)(field.deserialize)
