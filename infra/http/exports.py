"""Streams exports of any size as CSV or JSON Lines."""

from collections.abc import Callable, Sequence
from typing import Any

from infra.api.results import Raw
from infra.database.paging import Page
from infra.formats import csv, json

PAGE_ROWS = 500
"""Rows read per transaction. No transaction stays open while a slow client downloads."""

Read = Callable[[str | None], Page[Any]]
"""A function that returns the page after a cursor. A cursor of None gives the first page."""


def as_csv(columns: Sequence[str], read: Read) -> Raw:
    """Stream all rows as CSV, with a header row."""

    def lines(cursor: str | None) -> tuple[bytes, str | None]:
        page = read(cursor)
        header = [columns] if cursor is None else []
        return csv.lines([*header, *page.items]), page.next

    return Raw.streamed(lines, csv.CONTENT_TYPE)


def as_json_lines(columns: Sequence[str], read: Read) -> Raw:
    """Stream all rows as JSON Lines, one object per row."""

    def lines(cursor: str | None) -> tuple[bytes, str | None]:
        page = read(cursor)
        rows = [json.dumps(dict(zip(columns, row, strict=True))) for row in page.items]
        return b"".join(row + b"\n" for row in rows), page.next

    return Raw.streamed(lines, "application/x-ndjson")
