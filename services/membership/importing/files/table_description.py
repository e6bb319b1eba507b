"""Describes a file's table to the uploader, with examples and a proposed field for each column.

It also refuses a table that is empty or too large.
"""

from dataclasses import asdict
from typing import Any

from infra.tables.encodings import readings_of
from infra.tables.errors import TableError
from infra.tables.tables import Table
from services.membership.importing.files.column_values import judge_columns
from services.membership.importing.files.columns import Columns

MAX_ROWS = 200_000
MAX_COLUMNS = 500
MAX_ROW_CHARACTERS = 10_000
MAX_CELL_CHARACTERS = 200
EXAMPLE_ROWS = 3
SAMPLE_VALUES = 30
"""The number of distinct values by which a column is judged. They may come from any row."""


def describe_columns(table: Table, fields: list[str], remembered: Columns) -> dict[str, Any]:
    row_count = 0
    # Each column's distinct values, in a dict because a set would not keep their order.
    distinct_values: dict[str, dict[str, None]] = {name: {} for name in table.columns if name}
    for row in table.records():
        for name, text in row.cells.items():
            if text and len(distinct_values[name]) < SAMPLE_VALUES:
                distinct_values[name][text[:MAX_CELL_CHARACTERS]] = None
        row_count += 1
        if row_count > MAX_ROWS:
            raise TableError("too_complex", f"The table has over {MAX_ROWS:,} rows. Split it.")
        if sum(map(len, row.texts)) + len(row.texts) > MAX_ROW_CHARACTERS:
            raise TableError("too_complex", f"Row {row.number} is too long. Remove its long texts.")
    if row_count == 0:
        raise TableError("empty", "The table has no rows below its header. Choose another file.")
    if len(table.columns) > MAX_COLUMNS or max(map(len, table.columns)) > MAX_CELL_CHARACTERS:
        raise TableError("not_a_table", "The header has too many or too long cells. Remove some.")
    samples = {name: list(texts) for name, texts in distinct_values.items()}
    proposed, decisive = judge_columns(samples, fields, remembered)
    columns = [
        {
            "name": name,
            "field": proposed.get(name) or None,
            "examples": texts[:EXAMPLE_ROWS],
        }
        for name, texts in samples.items()
    ]
    return {
        "sheet": table.sheet.name or None,
        "header_row": table.header_row,
        "headers": table.columns,
        "columns": columns,
        "decisive": decisive,
        "notes": table.notes,
        "readings": list(map(asdict, readings_of(table.sheet))),
        "rows": row_count,
    }
