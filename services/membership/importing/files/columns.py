"""The mapping from a file's columns to member fields, and the rules that it must follow.

For example, {"E-mail": "email", "Shoe size": SKIPPED} imports one of two columns.
"""

from collections.abc import Collection, Mapping
from itertools import combinations

from infra.tables.errors import TableError
from infra.tables.tables import Row
from services.membership.importing.files.meanings import MEANING_FIELDS

NAME_PARTS = ("first_name", "last_name")
"""Columns that are joined into the `name` field."""

REPEATABLE = ("email", "phone", "paid_until", "roles", *MEANING_FIELDS)
"""The fields that several columns may map to, such as two columns of phone numbers."""

SKIPPED = ""
"""Stands in for the field of a column that is not imported."""

Columns = Mapping[str, str]
"""Maps column headers to field names, or to SKIPPED."""


def headers_of(columns: Columns, *fields: str) -> list[str]:
    return [header for header, field in columns.items() if field in fields]


def fields_of_row(row: Row, columns: Columns) -> dict[str, str]:
    """Return the row's cells by field, with first and last name joined into `name`."""
    cells: dict[str, str] = {}
    for header, text in row.cells.items():
        field = columns.get(header, SKIPPED)
        if field != SKIPPED:
            # The cells of several columns with one field, such as two phone numbers, are joined.
            cells[field] = ", ".join(filter(None, (cells.get(field), text)))
    parts = [cells.pop(part, "") for part in NAME_PARTS]
    if any(parts):
        cells["name"] = " ".join(filter(None, parts))
    return cells


def with_name_parts(fields: Collection[str]) -> list[str]:
    return sorted([*fields, *(NAME_PARTS if "name" in fields else ())])


def is_free(field: str, columns: Columns) -> bool:
    """Return whether one more column can be mapped to the field."""
    return not any(_collide(field, other) for other in columns.values())


def _collide(field: str, other: str) -> bool:
    """Return whether one file cannot have both fields, such as "name" and "first_name"."""
    if field in (SKIPPED, *REPEATABLE):
        return False
    pair = {field, other}
    is_name_and_part = "name" in pair and not pair.isdisjoint(NAME_PARTS)
    return field == other or is_name_and_part


def check_columns(columns: Columns, fields: Collection[str]) -> Columns:
    """Raise TableError if a field is unknown or two columns map to the same field."""
    targets = with_name_parts(fields)
    for field in columns.values():
        if field != SKIPPED and field not in targets:
            raise TableError(
                "columns", f"There is no field {field}. The fields are: {', '.join(targets)}."
            )
    for (name, field), (other_name, other) in combinations(columns.items(), 2):
        if _collide(field, other):
            raise TableError(
                "columns",
                f"Two columns have the field {field}: {name} and {other_name}. Leave one out.",
            )
    return columns
