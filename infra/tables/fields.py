"""Converts a cell's text to the type of the field that it is mapped to."""

from typing import Any

from marshmallow import Schema, fields

from infra.tables.cells import whole_number
from infra.validation.fields import ChoiceField, IsoDate, StrictBool, StrictInt
from infra.validation.partial_dates import PartialDay

TYPES = {
    ChoiceField: "choice",
    StrictInt: "integer",
    StrictBool: "boolean",
    IsoDate: "date",
    PartialDay: "date",
    fields.List: "array",
}
BOOLEANS = {
    **dict.fromkeys(("true", "yes", "ja", "sant", "1"), True),
    **dict.fromkeys(("false", "no", "nej", "falskt", "0"), False),
}


def types_of(schema: Schema, prefix: str = "") -> dict[str, str]:
    """Map each of the schema's fields to a type name. Nested fields get dotted names."""
    types: dict[str, str] = {}
    for name, field in schema.fields.items():
        if isinstance(field, fields.Nested):
            types |= types_of(field.schema, f"{prefix}{name}.")
        else:
            types[prefix + name] = TYPES.get(type(field), "string")
    return types


def convert(text: str, field_type: str) -> Any:
    """Convert cell text to a JSON value of `field_type`. Raises ValueError if it cannot.

    A date is read by `days.py` instead, because its meaning depends on the file's other dates.
    """
    if field_type == "integer":
        return whole_number(text)
    if field_type == "boolean":
        if text.lower() not in BOOLEANS:
            raise ValueError("Not true or false.")
        return BOOLEANS[text.lower()]
    if field_type == "array":
        return [part.strip() for part in text.split("|") if part.strip()]
    # A spreadsheet or a phone begins a typed word with a capital, which no choice has.
    return text.lower() if field_type == "choice" else text
