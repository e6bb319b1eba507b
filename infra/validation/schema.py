"""Builds marshmallow schemas from dataclasses.

The type and the default of a field say everything about it:

    id: UUID                            # required, because it has no default
    name: Annotated[str, Text(1, 100)]  # a field or validators refine the type
    email: Email | None = None          # may be null, and may be left out
    note: str = UNSET                   # stays UNSET if it is left out

`load` validates JSON values and builds the dataclass, and `dump` does the reverse. Requests from
outside must have no unknown fields. Events and internal calls are loaded with `ignore_unknown`,
because their sender may already run a newer version.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import copy
from dataclasses import MISSING, dataclass, is_dataclass
from dataclasses import Field as DataclassField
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
)

from infra.core.errors import Invalid
from infra.validation.cost_limits import limit_cost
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
        max_fields = len(self.fields) + MAX_UNKNOWN_FIELDS
        if self.unknown == RAISE and isinstance(data, dict) and len(data) > max_fields:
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
        default = _default_of(cls, attribute)
        field.required = default is MISSING and attribute.default_factory is MISSING
        # The dataclass fills in its defaults. This only shows them in OpenAPI.
        if default is not MISSING and default is not None:
            field.load_default = default
        declared[attribute.name] = field
    schema_cls = type(cls.__name__, (TypedSchema,), {"loads_into": cls, **declared})
    schema: Schema = schema_cls(unknown=EXCLUDE if ignore_unknown else RAISE)
    # Input from outside can be huge, so its validation pauses to let other requests run. Events and
    # internal calls, which are loaded with `ignore_unknown`, must not pause. During a pause, the
    # consumer could take the batch to which the event was about to be added, and lose the event.
    is_from_outside = not ignore_unknown
    for field in schema.fields.values():
        limit_cost(field, lets_others_run=is_from_outside)
    return schema


def _default_of(cls: type[Any], attribute: DataclassField[Any]) -> Any:
    """Return the default that the field's latest declaration gives, or MISSING.

    If a base class has `unit: str | None = None` and its subclass `unit: str`, Python keeps the
    default None. We want the subclass to make the field required instead.
    """
    declaring_class = next(base for base in cls.__mro__ if attribute.name in get_annotations(base))
    has_own_default = attribute.name in vars(declaring_class)
    return attribute.default if has_own_default else MISSING


def _field_of(hint: Any, ignore_unknown: bool) -> fields.Field[Any]:
    """Build the marshmallow field for a type hint."""
    if get_origin(hint) is Annotated:
        return _annotated_field(hint, ignore_unknown)
    if _is_optional(hint):
        [other_type] = _types_besides_none(hint)
        field = _field_of(other_type, ignore_unknown)
        field.allow_none = True
        return field
    return _plain_field(hint, ignore_unknown)


def _annotated_field(hint: Any, ignore_unknown: bool) -> fields.Field[Any]:
    """Build the field for `Annotated[type, ...]`, which can add fields and validators.

    If there are several fields, as when an annotated type is annotated again, the last one is used.
    """
    base_type, *extras = get_args(hint)
    given_fields = [extra for extra in extras if isinstance(extra, fields.Field)]
    validators = [extra for extra in extras if callable(extra)]
    for given in given_fields:
        if given.required or given.allow_none or given.load_default is not missing:
            raise TypeError("Use a default and `| None`, not required, load_default or allow_none.")
    # All uses of an alias such as `Email` share one field object, so only a copy may be changed.
    field = copy(given_fields[-1]) if given_fields else _field_of(base_type, ignore_unknown)
    field.validators = [*field.validators, *validators]
    if _is_optional(base_type):
        field.allow_none = True
    return field


def _is_optional(hint: Any) -> bool:
    """Whether the hint is `X | None`."""
    return get_origin(hint) in (Union, UnionType) and len(_types_besides_none(hint)) == 1


def _types_besides_none(union: Any) -> list[Any]:
    return [member for member in get_args(union) if member is not NoneType]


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
            # marshmallow puts the errors about a whole object under the key `_schema`.
            if key == "_schema":
                yield from _flatten(value, prefix)
            else:
                dotted_name = f"{prefix}.{safe_field_name(key)}".lstrip(".")
                yield from _flatten(value, dotted_name)
    else:
        texts = messages if isinstance(messages, list) else [messages]
        yield prefix or "body", [text if isinstance(text, str) else str(text) for text in texts]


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
