"""Builds typed request objects from partial field values, for tests of use cases."""

from collections.abc import Mapping
from typing import Any, TypeVar

from infra.ids import new_id
from infra.validation.fields import NewId
from infra.validation.schema import schema_of

Request = TypeVar("Request")


def request_of(cls: type[Request], values: Mapping[str, Any]) -> Request:
    """Build a request of the given class. Omitted fields get their schema defaults."""
    complete: dict[str, Any] = {}
    for name, field in schema_of(cls).fields.items():
        default = field.load_default
        complete[name] = values.get(name, default() if callable(default) else default)
        if isinstance(field, NewId) and complete[name] is None:
            complete[name] = new_id()
    return cls(**complete)
