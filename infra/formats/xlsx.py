"""Writes Excel workbooks with typed cells and no formulas."""

import io
from collections.abc import Mapping, Sequence
from datetime import date, datetime, time
from typing import Any

from xlsxwriter import Workbook

from infra.localisation import clock

FORMATS = {"text": "@", "day": "yyyy-mm-dd", "instant": "yyyy-mm-dd hh:mm:ss"}
COLUMN_CHARACTERS = 20


def workbook(rows: Sequence[Sequence[Any]]) -> bytes:
    """Return a workbook with one sheet. The first row is the header.

    None becomes an empty cell, and lists are joined with `|`. Excel has no time zones, so instants
    are in local time. Nothing is written to disk.
    """
    file = io.BytesIO()
    with Workbook(file, {"in_memory": True}) as book:
        # Without the time of day, the same rows give the same file.
        book.set_properties({"created": datetime.combine(clock.today(), time())})
        formats = {name: book.add_format({"num_format": code}) for name, code in FORMATS.items()}
        sheet = book.add_worksheet()
        last_column = len(rows[0]) - 1
        sheet.set_column(0, last_column, COLUMN_CHARACTERS)
        sheet.freeze_panes(1, 0)
        sheet.autofilter(0, 0, len(rows) - 1, last_column)
        for row, values in enumerate(rows):
            for column, value in enumerate(values):
                if value is not None:
                    _write(sheet, (row, column), value, formats)
    return file.getvalue()


def _write(sheet: Any, cell: tuple[int, int], value: Any, formats: Mapping[str, Any]) -> None:
    if isinstance(value, bool):
        sheet.write_boolean(*cell, value)
    elif isinstance(value, int | float):
        sheet.write_number(*cell, value)
    elif isinstance(value, datetime):
        local = value.astimezone(clock.TIME_ZONE).replace(tzinfo=None)
        sheet.write_datetime(*cell, local, formats["instant"])
    elif isinstance(value, date):
        sheet.write_datetime(*cell, value, formats["day"])
    elif text := _text(value):
        sheet.write_string(*cell, text, formats["text"])


def _text(value: Any) -> str:
    text = "|".join(value) if isinstance(value, list) else str(value)
    # XlsxWriter takes `<r>…</r>` for its own markup, and would write it without escaping.
    return f"{text} " if text.startswith("<r>") and text.endswith("</r>") else text
