"""Describes for the log why a request was refused, without repeating the caller's input."""

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from marshmallow import Schema, fields

from infra.core.errors import Problem
from infra.validation.schema import schema_of

WHOLE_PART_FIELDS = ("body", "query", "headers")
"""The field names that an error uses when it concerns a whole part of a request."""


def describe_refusal(
    problem: Problem, classes: Iterable[type[Any] | None] = (), path_names: Collection[str] = ()
) -> dict[str, Any]:
    """Return the log fields `code`, `missing_scope` and `fields` for a refused request.

    Only field names that `classes` or `path_names` declare are logged. Other names come from the
    caller and may be personal data, so they are logged as `(unknown)`.
    """
    declared: dict[str, object] = dict.fromkeys([*WHOLE_PART_FIELDS, *path_names])
    for cls in classes:
        if cls and problem.errors:
            declared |= _fields_by_name(schema_of(cls))
    names = sorted({_declared_name(name, declared) for name in problem.errors})
    return {"code": problem.code, "missing_scope": problem.missing_scope, "fields": names or None}


def _declared_name(dotted_name: str, declared: Mapping[str, object]) -> str:
    name, _, rest = dotted_name.partition(".")
    if name not in declared:
        return "(unknown)"
    field = declared[name]
    while rest and isinstance(field, fields.List):
        name = f"{name}.*"
        field = field.inner
        rest = rest.partition(".")[2]
    if not rest:
        return name
    nested = _fields_by_name(field.schema) if isinstance(field, fields.Nested) else {}
    return f"{name}.{_declared_name(rest, nested)}"


def _fields_by_name(schema: Schema) -> dict[str, object]:
    return {field.data_key or name: field for name, field in schema.fields.items()}
