"""Reads an uploaded file in a process of its own, with limited memory and time.

A spreadsheet library cannot pause, and a small file can make it allocate gigabytes. The process
gets a Task as a line of JSON, followed by the file. It writes messages as lines of JSON.
"""

import resource
import sys
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from typing import Any, Literal, TypedDict

import orjson

from services.membership.importing.files import bank_files
from services.membership.importing.files.column_values import judge_columns
from services.membership.importing.files.columns import Columns, header_test
from services.membership.importing.files.protected_rows import read_copy, screened_copy
from services.membership.importing.spreadsheets.errors import TableError
from services.membership.importing.spreadsheets.lists import name_rows
from services.membership.importing.spreadsheets.sheets import MemoryFile, Sheet
from services.membership.importing.spreadsheets.tables import (
    IS_HEADER,
    IS_TOTAL,
    Layout,
    Table,
    find_table,
    read_sheets,
)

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


class Describe(TypedDict):
    """An import's first step: find the table, and propose a field for each column."""

    name: Literal["describe"]
    remembered: Columns


class Validate(TypedDict):
    """The step for a preview: validate the rows, with the uploader's columns and answers.

    `unit` is the unit imported into, or None for the whole party, and `units` is the whole tree.
    `may_create` says whether the import may create associations. `MemberRows` explains `left_out`.
    """

    name: Literal["validate"]
    columns: Columns
    left_out: dict[str, str | None]
    answers: dict[str, str]
    may_create: bool
    unit: str | None
    units: list[dict[str, Any]]


class Task(TypedDict):
    """A job for the process. A screened copy lacks the people whose identity is protected."""

    source: Literal["upload", "screened_copy"]
    fields: list[str]
    layout: dict[str, Any]
    step: Describe | Validate


def run_task(task: Task, content: bytes) -> Iterator[dict[str, Any]]:
    """Read the file, and yield either a description of its table or batches of validated rows."""
    reader = FileReader(task, content)
    step = task["step"]
    if step["name"] == "describe":
        yield reader.describe(step)
    else:
        yield from reader.validate(step)


class FileReader:
    """Reads one file, and keeps what it has learnt so far for the message about a failure."""

    def __init__(self, task: Task, content: bytes) -> None:
        self._task = task
        self._content = content
        self._file = MemoryFile("The file", content)
        self._layout = Layout(**task["layout"])
        self._is_header = header_test(task["fields"], {})
        self._outline = NO_TABLE | {"sheet": self._layout.sheet}
        self._sheets: list[Sheet] = []
        self._copy: str | None = None  # The screened copy, if the file has protected people.

    def describe(self, step: Describe) -> dict[str, Any]:
        try:
            self._read_sheets()
            if self._task["source"] == "upload":
                self._remove_protected_rows()
            description = _describe(self._find_table(), self._task["fields"], step["remembered"])
        except TableError as error:
            return self._failure(error)
        return {"table": self._outline | description, "copy": self._copy}

    def validate(self, step: Validate) -> Iterator[dict[str, Any]]:
        try:
            self._read_sheets()
            table = self._find_table()
        except TableError as error:
            yield self._failure(error)
            return
        # Free the memory of the other sheets.
        self._sheets = []
        rows = _validated_rows(step, table)
        while chunk := list(islice(rows, CHUNK_ROWS)):
            yield {"rows": chunk}

    def _read_sheets(self) -> None:
        if self._task["source"] == "screened_copy":
            self._sheets = read_copy(self._content, self._layout.encoding)
        else:
            bank_files.check_not_bank_format(self._content)
            self._sheets = read_sheets(self._file, self._is_header, self._layout)
            bank_files.check_not_bank_statement(self._sheets)

    def _remove_protected_rows(self) -> None:
        """If any row is about a protected person, continue with a copy that lacks those rows."""
        self._copy = screened_copy(self._sheets, self._is_header, self._layout.encoding)
        if self._copy:
            self._sheets = read_copy(self._copy, self._layout.encoding)

    def _find_table(self) -> Table:
        self._outline["sheets"] = [sheet.name for sheet in self._sheets if sheet.name]
        return find_table(self._file, self._sheets, self._is_header, self._layout)

    def _failure(self, error: TableError) -> dict[str, Any]:
        may_be_kept = error.kind not in ("bank_file", "protected")
        can_retry = (bool(self._sheets) and may_be_kept) or error.kind == "encoding"
        problem = {"kind": error.kind, "detail": error.message, "can_retry": can_retry}
        return {"table": self._outline, "problem": problem, "copy": self._copy}


def _describe(table: Table, fields: list[str], remembered: Columns) -> dict[str, Any]:
    count = 0
    totals = []
    # Each column's distinct values, in a dict because a set would not keep their order.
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
    proposed, decisive = judge_columns(samples, fields, remembered)
    columns = [
        {
            "name": name,
            "field": proposed.get(name) or None,
            "examples": texts[:EXAMPLE_ROWS],
        }
        for name, texts in samples.items()
    ]
    notes = []
    if totals:
        notes.append(f"Totals and repeated headers are not imported: {name_rows(totals)}.")
    return {
        "sheet": table.sheet.name or None,
        "header_row": table.header_row,
        "headers": table.columns,
        "columns": columns,
        "decisive": decisive,
        "notes": table.notes + notes,
        "rows": count,
    }


def _validated_rows(step: Validate, table: Table) -> Iterator[dict[str, Any]]:
    # Import late, because these modules are slow to load and use memory that a workbook needs.
    from services.membership.importing.files.member_rows import MemberRows  # noqa: PLC0415
    from services.membership.importing.files.places import Places  # noqa: PLC0415

    places = Places(step["units"], step["unit"], step["answers"], may_create=step["may_create"])
    return iter(MemberRows(table, step["columns"], places, step["answers"], step["left_out"]))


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
