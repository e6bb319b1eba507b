"""Builds typed request objects from partial field values, for tests of use cases."""

from collections.abc import Mapping
from typing import Any, TypeVar

from infra.validation.schema import UNSET, schema_of

Request = TypeVar("Request")


def request_of(cls: type[Request], values: Mapping[str, Any]) -> Request:
    """Build a request from the values that it has fields for. Required fields may be omitted."""
    fields = schema_of(cls).fields
    omitted = {name: UNSET for name, field in fields.items() if field.required}
    return cls(**omitted | {name: values[name] for name in fields if name in values})
