"""Validates a file's rows once, and converts them to JSON that is quick to load again."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import date
from functools import partial
from typing import Any
from uuid import UUID

from infra.errors import Invalid, describe_errors
from infra.spreadsheets.cells import DateOrder
from infra.spreadsheets.fields import BodyFields
from infra.spreadsheets.tables import Row, Table
from infra.validation.schema import load, provided_fields
from services.membership.importing.files.columns import Columns, fields_of_row
from services.membership.importing.files.items import MEMBER_KEYS, Items, RowRules
from services.membership.importing.files.unit_names import Unit
from services.membership.importing.rows.schemas import FIELD_TYPES, RegisterRow
from services.membership.member_details.member import HOME_KINDS, UnionRequest

PARSERS: dict[str, Callable[[Any], Any]] = {
    **{name: date.fromisoformat for name, kind in FIELD_TYPES.items() if kind == "date"},
    "id": UUID,
    "prospect_id": UUID,
    "union": partial(load, UnionRequest),
}
"""Restores the values that JSON has no type for."""


def validate_rows(
    table: Table,
    columns: Columns,
    date_order: DateOrder | None,
    unit: str | None,
    units: Iterable[Unit],
) -> Iterator[dict[str, Any]]:
    """Yield each row's number and cells, with either its `values` or its `problem`."""
    rules = RowRules(MEMBER_KEYS, {}, unit, HOME_KINDS, date_order)
    for item in Items(BodyFields(FIELD_TYPES), rules, lambda: units).of(table, columns):
        values, problem, wrong = {}, item.error or None, list(item.wrong_fields)
        if problem is None:
            try:
                provided = provided_fields(load(RegisterRow, item.body))
                values = {name: value for name, value in provided.items() if value is not None}
            except Invalid as error:
                problem, wrong = describe_errors(error.detail, error.errors), list(error.errors)
        content = {"texts": item.row.texts, "values": values, "fields": wrong, "problem": problem}
        # Also for a row with too many or too few cells, so that an erasure finds it.
        cells = dict(zip(table.columns, item.row.texts, strict=False))
        person = values or fields_of_row(Row(item.row.number, item.row.texts, cells), columns)
        yield {"number": item.row.number, "content": content, "person": person}


def restore_row(values: Mapping[str, Any]) -> RegisterRow:
    """Build the row from the `values` of `validate_rows`, without validating them again."""
    parsed = {name: PARSERS[name](values[name]) for name in values.keys() & PARSERS.keys()}
    return RegisterRow(**{**values, **parsed})
