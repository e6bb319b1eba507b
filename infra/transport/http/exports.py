"""Streams exports of any size as CSV, and builds Excel files of limited size."""

import codecs
from collections.abc import Callable, Sequence
from typing import Any

from eventlet import sleep, tpool

from infra.core.errors import invalid
from infra.database.fair_semaphore import FairSemaphore
from infra.database.paging import Page
from infra.formats import csv
from infra.transport.api.results import RawResponse

PAGE_ROWS = 500
"""Rows read per transaction. No transaction stays open while a slow client downloads."""

WORKBOOK_CONTENT_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
MAX_WORKBOOK_ROWS = 30_000
MAX_WORKBOOK_CHARACTERS = 10_000_000
"""The size limit of an Excel export, which is built in memory to keep personal data off disk."""

_WORKBOOKS = FairSemaphore(1, timeout=20)
"""Lets only one Excel file be built at a time, to limit memory use."""

Read = Callable[[str | None], Page[Any]]
"""A function that returns the page after a cursor. A cursor of None gives the first page."""


def as_csv(columns: Sequence[str], read: Read, *, is_for_excel: bool = False) -> RawResponse:
    """Stream all rows as CSV, with a header row. Excel needs a byte order mark to read UTF-8."""

    def lines(cursor: str | None) -> tuple[bytes, str | None]:
        page = read(cursor)
        header = [columns] if cursor is None else []
        mark = codecs.BOM_UTF8 if header and is_for_excel else b""
        return mark + csv.lines([*header, *page.items]), page.next

    return RawResponse.streamed(lines, csv.CONTENT_TYPE)


def as_workbook(columns: Sequence[str], read: Read) -> RawResponse:
    """Return all rows as an Excel file. Raises Invalid if there are too many."""
    # Most processes never write a workbook, so they need not load the library.
    from infra.formats import xlsx  # noqa: PLC0415

    with _WORKBOOKS.acquire():
        # The library cannot pause, so it runs in a native thread while other requests go on.
        body = tpool.execute(xlsx.workbook, [columns, *_read_all(read)])
    return RawResponse(body, WORKBOOK_CONTENT_TYPE)


def table_as_workbook(table: Sequence[Sequence[Any]]) -> RawResponse:
    """Convert a table to an Excel file. The table's first row is the header."""
    return as_workbook(table[0], lambda _: Page(list(table[1:]), None))


def _read_all(read: Read) -> list[Any]:
    rows: list[Any] = []
    cursor = None
    characters = 0
    while True:
        page = read(cursor)
        rows += page.items
        characters += sum(len(cell) for row in page.items for cell in row if isinstance(cell, str))
        if len(rows) > MAX_WORKBOOK_ROWS or characters > MAX_WORKBOOK_CHARACTERS:
            raise invalid(
                "unit",
                f"An Excel export has at most {MAX_WORKBOOK_ROWS:,} rows and "
                f"{MAX_WORKBOOK_CHARACTERS:,} characters. Choose a smaller `unit`, add a filter, "
                "or replace `.xlsx` with `.csv`, which has no limit.",
            )
        if (cursor := page.next) is None:
            return rows
        # Let other requests run.
        sleep(0)
