"""Keeps the validation of a huge input from stalling the process."""

import sys
from collections.abc import Callable
from typing import Any

from marshmallow import (
    fields,
    validate,
)

from infra.core.green_threads import cooperative_yield


def limit_cost(field: fields.Field[Any], *, lets_others_run: bool) -> None:
    """Modify a field, and those inside it, so that a huge input cannot stall the process.

    marshmallow checks a list's length only after it has validated every item, so the maximum length
    is also checked beforehand. With `lets_others_run`, other requests can run between two values.
    """
    for inner in _inner_fields(field):
        limit_cost(inner, lets_others_run=lets_others_run)
    first_steps = [
        _early_length_check(field, validator)
        for validator in field.validators
        if isinstance(validator, validate.Length)
    ]
    if lets_others_run:
        first_steps.append(_let_others_run)
    field.pre_load = [*first_steps, *field.pre_load]


def _inner_fields(field: fields.Field[Any]) -> list[fields.Field[Any]]:
    if isinstance(field, fields.List):
        return [field.inner]
    if isinstance(field, fields.Dict):
        return [inner for inner in (field.key_field, field.value_field) if inner is not None]
    return []


def _let_others_run(value: Any) -> Any:
    cooperative_yield()
    return value


def _early_length_check(field: fields.Field[Any], length: validate.Length) -> Callable[[Any], Any]:
    """Return a `pre_load` step that refuses a value which is longer than `length` allows."""
    expected_type: type[Any]
    if isinstance(field, fields.List):
        expected_type = list
    elif isinstance(field, fields.Dict):
        expected_type = dict
    else:
        expected_type = str
    max_length = sys.maxsize if length.max is None else length.max

    def check(value: Any) -> Any:
        # A value of another type is left to the field, which has a better message for it.
        if isinstance(value, expected_type) and len(value) > max_length:
            length(value)  # This raises the validator's own ValidationError.
        return value

    return check
