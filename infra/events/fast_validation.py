"""Loads event data several times faster than a marshmallow schema.

The same unit codes, dates and enum values occur in many events, so each field caches its results.
"""

from collections.abc import Callable, Mapping
from functools import cache, lru_cache
from typing import Any

from marshmallow import ValidationError, fields

from infra.validation.fields import Id
from infra.validation.schema import schema_of

CACHE_SIZE = 4096


@cache
def loader_of(cls: type[Any]) -> Callable[[Mapping[str, Any]], Any]:
    """Return a fast function that validates event data and loads it into the dataclass `cls`.

    It gives the same results and errors as marshmallow, and ignores unknown fields.
    """
    schema = schema_of(cls, ignore_unknown=True)
    known = [
        (name, field.data_key or name, _cached(field)) for name, field in schema.fields.items()
    ]

    def load(data: Mapping[str, Any]) -> Any:
        try:
            return cls(**{name: convert(data[key]) for name, key, convert in known if key in data})
        except (TypeError, ValidationError):
            # A field is missing or invalid. The schema reports all such fields together.
            return schema.load(data)

    return load


def _cached(field: fields.Field[Any]) -> Callable[[Any], Any]:
    # Caching does not help here: ids rarely repeat, and lists and objects are not hashable.
    if isinstance(field, Id | fields.List | fields.Nested):
        return field.deserialize
    return lru_cache(CACHE_SIZE, typed=True)(field.deserialize)
