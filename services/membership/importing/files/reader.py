"""Reads an uploaded file in a process of its own, with limited memory and time.

A spreadsheet library cannot pause, and a small file can make it allocate gigabytes. The process
gets a Task as a line of JSON, followed by the file. It writes messages as lines of JSON.
"""

import resource
import sys
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from typing import Any, NotRequired, TypedDict

import orjson

from infra.spreadsheets.errors import TableError
from infra.spreadsheets.files import MemoryFile
from infra.spreadsheets.lists import name_rows
from infra.spreadsheets.tables import IS_HEADER, IS_TOTAL, Layout, Table, find_table, read_sheets
from services.membership.importing.files import bank_files
from services.membership.importing.files.column_values import judge_columns
from services.membership.importing.files.columns import Columns, header_test
from services.membership.importing.files.protected_rows import read_copy, screened_copy

MAX_MEMORY_BYTES = 320 * 2**20
"""The memory limit of the file-reading process. It leaves room for the service within 512 MB."""


MAX_CPU_SECONDS = 600
MAX_ROWS = 200_000
MAX_COLUMNS = 500
MAX_ROW_CHARACTERS = 10_000
MAX_CELL_CHARACTERS = 200
EXAMPLE_ROWS = 3
SAMPLE_VALUES = 30
"""The number of distinct values by which a column is judged. They may come from any row."""

CHUNK_ROWS = 500
"""The maximum number of rows that the reader process sends to the service in one message."""


NO_TABLE: dict[str, Any] = {
    "sheets": [],
    "sheet": None,
    "header_row": None,
    "columns": [],
    "notes": [],
}


class Task(TypedDict):
    """A job for the file-reading process: describe a file, or validate it if `columns` is set."""

    fields: list[str]
    layout: dict[str, Any]
    is_screened: NotRequired[bool]
    columns: NotRequired[Columns]
    left_out: NotRequired[dict[str, str | None]]
    remembered: NotRequired[Columns]
    answers: NotRequired[dict[str, str]]
    may_create: NotRequired[bool]
    unit: NotRequired[str | None]
    units: NotRequired[list[dict[str, Any]]]


def run_task(task: Task, content: bytes) -> Iterator[dict[str, Any]]:
    """Read the file, and yield either a description of its table or batches of validated rows."""
    file, layout = MemoryFile("The file", content), Layout(**task["layout"])
    is_header = header_test(task["fields"], {})
    empty = NO_TABLE | {"sheet": layout.sheet}
    copy, sheets = None, []
    try:
        if task.get("is_screened"):
            sheets = read_copy(content, layout.encoding)
        else:
            bank_files.check_not_bank_format(content)
            sheets = read_sheets(file, is_header, layout)
            bank_files.check_not_bank_statement(sheets)
            # Remove protected people's rows at the first reading. A preview need not repeat that.
            if "columns" not in task and (
                copy := screened_copy(sheets, is_header, layout.encoding)
            ):
                sheets = read_copy(copy, layout.encoding)
        empty["sheets"] = [sheet.name for sheet in sheets if sheet.name]
        table = find_table(file, sheets, is_header, layout)
        if "columns" not in task:
            yield {"table": empty | _describe(table, task), "copy": copy}
            return
    except TableError as error:
        can_retry = (bool(sheets) and error.kind != "bank_file") or error.kind == "encoding"
        problem = {"kind": error.kind, "detail": error.message, "can_retry": can_retry}
        yield {"table": empty, "problem": problem, "copy": copy}
        return
    del sheets
    rows = _validated_rows(task, table)
    while chunk := list(islice(rows, CHUNK_ROWS)):
        yield {"rows": chunk}


def _describe(table: Table, task: Task) -> dict[str, Any]:
    count, totals = 0, []
    values: dict[str, dict[str, None]] = {name: {} for name in table.columns if name}
    for row in table.rows():
        for name, text in row.cells.items():
            if text and len(values[name]) < SAMPLE_VALUES:
                values[name][text[:MAX_CELL_CHARACTERS]] = None
        if row.problem in (IS_TOTAL, IS_HEADER):
            totals.append(row.number)
        else:
            count += 1
        if count > MAX_ROWS:
            raise TableError("too_complex", f"The table has over {MAX_ROWS:,} rows. Split it.")
        if sum(map(len, row.texts)) + len(row.texts) > MAX_ROW_CHARACTERS:
            raise TableError("too_complex", f"Row {row.number} is too long. Remove its long texts.")
    if count == 0:
        raise TableError("empty", "The table has no rows below its header. Choose another file.")
    if len(table.columns) > MAX_COLUMNS or max(map(len, table.columns)) > MAX_CELL_CHARACTERS:
        raise TableError("not_a_table", "The header has too many or too long cells. Remove some.")
    samples = {name: list(texts) for name, texts in values.items()}
    proposed, decisive = judge_columns(samples, task["fields"], task.get("remembered", {}))
    columns = [
        {
            "name": name,
            "field": proposed.get(name) or None,
            "examples": texts[:EXAMPLE_ROWS],
        }
        for name, texts in samples.items()
    ]
    notes = (
        [f"Totals and repeated headers are not imported: {name_rows(totals)}."] if totals else []
    )
    return {
        "sheet": table.sheet.name or None,
        "header_row": table.header_row,
        "headers": table.columns,
        "columns": columns,
        "decisive": decisive,
        "notes": table.notes + notes,
        "rows": count,
    }


def _validated_rows(task: Task, table: Table) -> Iterator[dict[str, Any]]:
    # Import late, because these modules are slow to load and use memory that a workbook needs.
    from services.membership.importing.files.member_rows import MemberRows  # noqa: PLC0415
    from services.membership.importing.files.places import Places  # noqa: PLC0415

    places = Places(task["units"], task["unit"], task["answers"], may_create=task["may_create"])
    return iter(MemberRows(table, task["columns"], places, task["answers"], task["left_out"]))


def main() -> None:
    limits = {
        resource.RLIMIT_CORE: 0,
        resource.RLIMIT_CPU: MAX_CPU_SECONDS,
        resource.RLIMIT_DATA: MAX_MEMORY_BYTES,
    }
    for kind, limit in limits.items():
        # The system may already have a lower limit, or may not support this kind of limit.
        with suppress(ValueError):
            resource.setrlimit(kind, (limit, limit))
    task = orjson.loads(sys.stdin.buffer.readline())
    for line in run_task(task, sys.stdin.buffer.read()):
        sys.stdout.buffer.write(orjson.dumps(line) + b"\n")


if __name__ == "__main__":
    main()
