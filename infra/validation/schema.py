"""Builds marshmallow schemas from annotated request and response dataclasses.

For example, `held_on: Annotated[date, Day(required=True)]` defines a field's type, its validation
and its OpenAPI schema.
"""

import sys
from collections.abc import Callable, Iterator, Mapping
from dataclasses import fields as dataclass_fields
from dataclasses import is_dataclass
from itertools import islice
from typing import Any, TypeVar, get_args, get_type_hints

from marshmallow import RAISE, Schema, ValidationError, fields, missing, post_load, validate

from infra.errors import Invalid
from infra.validation.fields import safe_field_name

Loaded = TypeVar("Loaded")

_SCHEMAS: dict[type[Any], Schema] = {}

UNSET: Any = missing
"""The value of a field that a PATCH request leaves out. It is falsy, like None."""

MAX_ERRORS = 100
"""The maximum number of invalid fields listed in an error response."""

MAX_UNKNOWN_FIELDS = 10
"""An object with more unknown fields than this is rejected with a single error."""


class TypedSchema(Schema):
    loads_into: type[Any]

    class Meta:
        unknown = RAISE

    def load(self, data: Any, **kwargs: Any) -> Any:
        """Load `data`, rejecting objects with far too many fields up front.

        Reporting each unknown field would be slow.
        """
        if isinstance(data, dict) and len(data) > len(self.fields) + MAX_UNKNOWN_FIELDS:
            raise ValidationError(
                f"Has {len(data)} fields. Send only the {len(self.fields)} that are documented."
            )
        return super().load(data, **kwargs)

    @post_load
    def _make(self, values: dict[str, Any], **_: Any) -> Any:
        return self.loads_into(**values)


def schema_of(cls: type[Any]) -> Schema:
    """The schema of a dataclass whose fields are all annotated with marshmallow fields."""
    if cls not in _SCHEMAS:
        _SCHEMAS[cls] = _build_schema(cls)
    return _SCHEMAS[cls]


def _build_schema(cls: type[Any]) -> Schema:
    hints = get_type_hints(cls, include_extras=True)
    declared = {name: get_args(hint)[1] for name, hint in hints.items()}
    schema: Schema = type(cls.__name__, (TypedSchema,), {"loads_into": cls, **declared})()
    for field in schema.fields.values():
        _check_length_first(field)
    return schema


def _check_length_first(field: fields.Field[Any]) -> None:
    """Make a field check its maximum length first.

    The other checks are slow on long input.
    """
    if isinstance(field, fields.List):
        _check_length_first(field.inner)
    kind = list if isinstance(field, fields.List) else str
    lengths = [each for each in field.validators if isinstance(each, validate.Length)]
    checks = [_length_check(kind, each) for each in lengths]
    field.pre_load = [*checks, *field.pre_load]


def _length_check(kind: type[Any], length: validate.Length) -> Callable[[Any], Any]:
    high = sys.maxsize if length.max is None else length.max

    def check(value: Any) -> Any:
        # Calling the `length` validator raises its ValidationError.
        return length(value) if isinstance(value, kind) and len(value) > high else value

    return check


def has_schema(cls: type[Any]) -> bool:
    """Whether the fields of a dataclass are annotated with marshmallow fields."""
    if not is_dataclass(cls):
        return False
    hints = get_type_hints(cls, include_extras=True).values()
    return any(isinstance(each, fields.Field) for hint in hints for each in get_args(hint))


def nested(cls: type[Any], **kwargs: Any) -> fields.Nested:
    return fields.Nested(schema_of(cls), **kwargs)


class ListOf(fields.List[Any]):
    """A fast response field for a list of dataclass instances.

    It skips marshmallow's per-value conversion and lets orjson serialise the values. This is ten
    times faster than a list of nested fields.
    """

    def __init__(self, cls: type[Any], **kwargs: Any) -> None:
        super().__init__(nested(cls), **kwargs)
        self._names = [
            (field.data_key or name, field.attribute or name)
            for name, field in schema_of(cls).fields.items()
        ]

    def _serialize(self, value: Any, attr: str | None, obj: Any, **kwargs: Any) -> Any:
        return [
            {key: field for key, name in self._names if (field := getattr(item, name)) is not UNSET}
            for item in value
        ]


def load(cls: type[Loaded], values: Any) -> Loaded:
    """Validate JSON values and build a `cls`. Raises Invalid with the invalid fields."""
    try:
        loaded: Loaded = schema_of(cls).load(values)
    except ValidationError as error:
        errors = first_errors(error.messages)
        detail = "Some fields are wrong."
        if len(errors) == MAX_ERRORS:
            detail += f" The first {MAX_ERRORS} are listed."
        raise Invalid(detail, errors) from error
    return loaded


def first_errors(messages: Any, limit: int = MAX_ERRORS) -> dict[str, list[str]]:
    """Flatten marshmallow's nested errors to dotted names: `{"union.consent_at": ["…"]}`.

    At most `limit` fields are returned.
    """
    return dict(islice(_flatten(messages, ""), limit))


def _flatten(messages: Any, prefix: str) -> Iterator[tuple[str, list[str]]]:
    if isinstance(messages, Mapping):
        for key, value in messages.items():
            name = prefix if key == "_schema" else f"{prefix}.{safe_field_name(key)}".lstrip(".")
            yield from _flatten(value, name)
    else:
        texts = messages if isinstance(messages, list) else [messages]
        yield prefix or "body", [str(text) for text in texts]


def dump(cls: type[Any], source: object) -> dict[str, Any]:
    """Serialise `source` to a dict with the schema of `cls`."""
    values: dict[str, Any] = schema_of(cls).dump(source)
    return values


def from_attributes(cls: type[Loaded], source: object, **others: Any) -> Loaded:
    """Build a `cls` from the attributes of `source`. Keyword arguments take precedence."""
    names = [field.name for field in dataclass_fields(cls) if field.name not in others]  # type: ignore[arg-type]
    return cls(**{name: getattr(source, name) for name in names}, **others)


def provided_fields(request: object) -> Mapping[str, Any]:
    """Return the fields that are present in the request."""
    return {name: value for name, value in vars(request).items() if value is not UNSET}
