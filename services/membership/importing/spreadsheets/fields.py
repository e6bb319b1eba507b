"""Converts a row's cells to a request body."""

import re
from collections.abc import Mapping
from typing import Any

from marshmallow import Schema, fields

from infra.core.errors import Invalid
from infra.validation.fields import IsoDate, StrictBool, StrictInt
from infra.validation.partial_dates import PartialDay
from services.membership.importing.spreadsheets.cells import (
    DateOrder,
    iso_day,
    plain_number,
    restore,
)

TYPES = {
    StrictInt: "integer",
    StrictBool: "boolean",
    IsoDate: "date",
    PartialDay: "date",
    fields.List: "array",
}
INTEGER = re.compile(r"-?[0-9]{1,18}")
BOOLEANS = {
    **dict.fromkeys(("true", "yes", "ja", "sant", "1"), True),
    **dict.fromkeys(("false", "no", "nej", "falskt", "0"), False),
}


class BodyFields:
    """The field types of a request body. Nested fields have dotted names: `union.official`."""

    def __init__(self, types: Mapping[str, str]) -> None:
        self.types = types

    def body(self, cells: Mapping[str, str], date_order: DateOrder | None = None) -> dict[str, Any]:
        """Build a request body from a row's non-empty cells. Raises Invalid for bad values."""
        body: dict[str, Any] = {}
        errors: dict[str, list[str]] = {}
        for name, text in cells.items():
            if text == "":
                continue
            *parents, key = name.split(".")
            target = body
            for parent in parents:
                target = target.setdefault(parent, {})
            try:
                target[key] = convert(restore(name, text), self.types[name], date_order)
            except ValueError as error:
                errors[name] = [str(error)]
        if errors:
            raise Invalid("Some fields are wrong.", errors)
        return body


def types_of(schema: Schema, prefix: str = "") -> dict[str, str]:
    """Map each of the schema's fields to a type name. Nested fields get dotted names."""
    types: dict[str, str] = {}
    for name, field in schema.fields.items():
        if isinstance(field, fields.Nested):
            types |= types_of(field.schema, f"{prefix}{name}.")
        else:
            types[prefix + name] = TYPES.get(type(field), "string")
    return types


def convert(text: str, field_type: str, date_order: DateOrder | None) -> Any:
    """Convert cell text to a JSON value of `field_type`. Raises ValueError if it cannot."""
    if field_type == "integer":
        text = plain_number(text)
        if not INTEGER.fullmatch(text):
            raise ValueError("Not a whole number.")
        return int(text)
    if field_type == "boolean":
        if text.lower() not in BOOLEANS:
            raise ValueError("Not true or false.")
        return BOOLEANS[text.lower()]
    if field_type == "date":
        return iso_day(text, date_order)
    if field_type == "array":
        return [part.strip() for part in text.split("|") if part.strip()]
    return text
