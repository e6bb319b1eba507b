"""Builds marshmallow schemas from dataclasses.

The type and the default of a field say everything about it:

    id: UUID                            # required, because it has no default
    name: Annotated[str, Text(1, 100)]  # a field or validators refine the type
    email: Email | None = None          # may be null, and may be left out
    note: str = UNSET                   # stays UNSET if it is left out
"""

import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import copy
from dataclasses import MISSING, dataclass, is_dataclass
from dataclasses import fields as dataclass_fields
from datetime import date, datetime
from inspect import get_annotations
from itertools import islice
from traceback import clear_frames
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, TypeVar, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from marshmallow import (
    EXCLUDE,
    RAISE,
    Schema,
    ValidationError,
    fields,
    missing,
    post_load,
    validate,
)

from infra.core.errors import Invalid
from infra.core.green_threads import cooperative_yield
from infra.validation.fields import (
    ChoiceField,
    Id,
    IsoDate,
    IsoDateTime,
    StrictBool,
    StrictInt,
    Text,
    safe_field_name,
)

Loaded = TypeVar("Loaded")

_SCHEMAS: dict[tuple[type[Any], bool], Schema] = {}

PLAIN_FIELDS: dict[Any, Callable[[], fields.Field[Any]]] = {
    str: Text,
    int: StrictInt,
    float: fields.Float,
    bool: StrictBool,
    UUID: Id,
    date: IsoDate,
    datetime: IsoDateTime,
    Any: lambda: fields.Raw(allow_none=True),
    object: lambda: fields.Raw(allow_none=True),
}
"""Maps each Python type to its default marshmallow field."""

UNSET: Any = missing
"""The value of a field that a PATCH request leaves out. It is falsy, like None."""

MAX_ERRORS = 100
"""The maximum number of invalid fields listed in an error response."""

MAX_UNKNOWN_FIELDS = 10
"""An object with more unknown fields than this is rejected with a single error."""


@dataclass(frozen=True, kw_only=True)
class EmptyRequest:
    """An empty object."""


class TypedSchema(Schema):
    loads_into: type[Any]

    def load(self, data: Any, **kwargs: Any) -> Any:
        """Load `data`, rejecting objects with far too many fields up front.

        Reporting each unknown field would be slow.
        """
        most = len(self.fields) + MAX_UNKNOWN_FIELDS
        if self.unknown == RAISE and isinstance(data, dict) and len(data) > most:
            raise ValidationError(
                f"Has {len(data)} fields. Send only the {len(self.fields)} that are documented."
            )
        try:
            return super().load(data, **kwargs)
        except ValidationError as error:
            # marshmallow's error is in a reference cycle, which would keep the request in memory.
            clear_frames(error.__traceback__)
            raise

    @post_load
    def _make(self, values: dict[str, Any], **_: Any) -> Any:
        return self.loads_into(**values)


def schema_of(cls: type[Any], *, ignore_unknown: bool = False) -> Schema:
    """The schema of a dataclass. It rejects unknown fields unless `ignore_unknown` is true."""
    if (cls, ignore_unknown) not in _SCHEMAS:
        _SCHEMAS[cls, ignore_unknown] = _build_schema(cls, ignore_unknown)
    return _SCHEMAS[cls, ignore_unknown]


def _build_schema(cls: type[Any], ignore_unknown: bool) -> Schema:
    hints = get_type_hints(cls, include_extras=True)
    declared = {}
    for attribute in dataclass_fields(cls):
        field = _field_of(hints[attribute.name], ignore_unknown)
        declared[attribute.name] = field
        default = attribute.default if _has_own_default(cls, attribute.name) else MISSING
        field.required = default is MISSING and attribute.default_factory is MISSING
        # The dataclass fills in its defaults. This only shows them in OpenAPI.
        if default is not MISSING and default is not None:
            field.load_default = default
    schema_cls = type(cls.__name__, (TypedSchema,), {"loads_into": cls, **declared})
    schema: Schema = schema_cls(unknown=EXCLUDE if ignore_unknown else RAISE)
    for field in schema.fields.values():
        # Events are loaded with `ignore_unknown`, and a consumer must not yield while it does so.
        _limit_cost(field, takes_turns=not ignore_unknown)
    return schema


def _has_own_default(cls: type[Any], name: str) -> bool:
    """Whether the class that last declared a dataclass field also gave it a default."""
    return next(name in vars(base) for base in cls.__mro__ if name in get_annotations(base))


def _field_of(hint: Any, ignore_unknown: bool) -> fields.Field[Any]:
    """Build the marshmallow field for a type hint, using its annotated field and validators."""
    origin = get_origin(hint)
    arguments = get_args(hint)
    if origin is Annotated:
        annotated = [argument for argument in arguments[1:] if isinstance(argument, fields.Field)]
        if any(
            annotated_field.required
            or annotated_field.allow_none
            or annotated_field.load_default is not missing
            for annotated_field in annotated
        ):
            raise TypeError("Use a default and `| None`, not required, load_default or allow_none.")
        # An alias shares its field among all its uses.
        field = copy(annotated[-1]) if annotated else _field_of(arguments[0], ignore_unknown)
        field.validators = [*field.validators, *filter(callable, arguments[1:])]
        field.allow_none |= _without_none(arguments[0]) is not None
        return field
    if (inner := _without_none(hint)) is not None:
        field = _field_of(inner, ignore_unknown)
        field.allow_none = True
        return field
    return _plain_field(hint, ignore_unknown)


def _without_none(hint: Any) -> Any:
    """Return X for `X | None`, and None for any other type."""
    others = [argument for argument in get_args(hint) if argument is not NoneType]
    return others[0] if get_origin(hint) in (Union, UnionType) and len(others) == 1 else None


def _plain_field(hint: Any, ignore_unknown: bool) -> fields.Field[Any]:
    origin = get_origin(hint)
    arguments = get_args(hint)
    if origin is Literal:
        return ChoiceField(*arguments)
    if origin in (list, Sequence):
        return fields.List(_field_of(arguments[0], ignore_unknown))
    if origin in (dict, Mapping):
        return fields.Dict(*(_field_of(argument, ignore_unknown) for argument in arguments))
    if isinstance(hint, type) and is_dataclass(hint):
        return fields.Nested(schema_of(hint, ignore_unknown=ignore_unknown))
    if hint not in PLAIN_FIELDS:
        raise TypeError(f"There is no field for {hint}. Name one with Annotated.")
    return PLAIN_FIELDS[hint]()


def _limit_cost(field: fields.Field[Any], *, takes_turns: bool) -> None:
    """Modify a field so that validating a huge input cannot stall the process.

    Each value's maximum length is checked first, because the other checks are slow on long input.
    With `takes_turns`, other requests can run between any two values.
    """
    kind: type[Any] = str
    inner_fields: list[fields.Field[Any] | None] = []
    if isinstance(field, fields.List):
        kind = list
        inner_fields = [field.inner]
    elif isinstance(field, fields.Dict):
        kind = dict
        inner_fields = [field.key_field, field.value_field]
    for inner in filter(None, inner_fields):
        _limit_cost(inner, takes_turns=takes_turns)
    lengths = [
        validator for validator in field.validators if isinstance(validator, validate.Length)
    ]
    checks = [_length_check(kind, length) for length in lengths]
    field.pre_load = [*checks, *([_take_turn] if takes_turns else []), *field.pre_load]


def _take_turn(value: Any) -> Any:
    cooperative_yield()
    return value


def _length_check(kind: type[Any], length: validate.Length) -> Callable[[Any], Any]:
    high = sys.maxsize if length.max is None else length.max

    def check(value: Any) -> Any:
        # Calling the `length` validator raises its ValidationError.
        return length(value) if isinstance(value, kind) and len(value) > high else value

    return check


def load(cls: type[Loaded], values: Any, *, ignore_unknown: bool = False) -> Loaded:
    """Validate JSON values and build a `cls`. Raises Invalid with the invalid fields."""
    try:
        loaded: Loaded = schema_of(cls, ignore_unknown=ignore_unknown).load(values)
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
    """Build a `cls` from the attributes of `source`. Keyword arguments take precedence.

    `scripts/mypy_plugin.py` makes mypy check each field.
    """
    names = [field.name for field in dataclass_fields(cls) if field.name not in others]  # type: ignore[arg-type]
    return cls(**{name: getattr(source, name) for name in names}, **others)


def not_none(value: Loaded | None) -> Loaded:
    """Return a value that is optional in general, but that a query or a rule guarantees here."""
    if value is None:
        raise TypeError("A required value is None.")
    return value


def provided_fields(request: object) -> Mapping[str, Any]:
    """Return the fields that are present in the request."""
    return {name: value for name, value in vars(request).items() if value is not UNSET}
