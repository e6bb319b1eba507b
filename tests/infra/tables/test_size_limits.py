"""Tests that a file which is too large is refused with its cause, without being read whole."""

from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile

import pytest

from infra.tables import workbooks
from infra.tables.csv_files import MAX_CELL_CHARACTERS
from infra.tables.errors import TableError
from infra.tables.sheets import SPREADSHEET_SIZE, File, MemoryFile, Sheet, Size
from infra.tables.tables import Layout, read_sheets

UNCLOSED_QUOTE = b'"Bo\n'
"""A fault at the end of a file, which only a reader that gets there would report."""


def read(file: File) -> list[Sheet]:
    return read_sheets(file, "Namn".__eq__, Layout(encoding="utf-8"), Size(rows=3, columns=2))


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (b"Namn;Ort\n" + b"Bo;Lund\n" * 4, "over 3 rows"),
        (b"Namn;Ort\nBo;Lund;Sverige\n", "over 2 columns in row 2"),
        (b"Namn\n" + b"\n" * (SPREADSHEET_SIZE.rows + 1), "over 1,048,576 lines"),
        (b"Namn\n" + b"a" * (MAX_CELL_CHARACTERS + 1), "characters in line 2"),
    ],
    ids=["rows", "columns", "empty lines", "long line"],
)
def test_csv_file_is_refused_where_it_exceeds_a_limit(content: bytes, cause: str) -> None:
    with pytest.raises(TableError, match=cause) as refusal:
        read(MemoryFile("The file", content + UNCLOSED_QUOTE))
    assert refusal.value.kind == "too_complex"


def test_header_and_empty_rows_do_not_count_towards_the_limit() -> None:
    (sheet,) = read(MemoryFile("The file", b"Namn;Ort\n" + b"Bo;Lund\n;\n\n" * 3))
    assert list(sheet.read_rows()).count(["Bo", "Lund"]) == 3


def test_workbook_that_unpacks_too_far_is_refused_before_it_is_parsed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(workbooks, "MAX_UNPACKED_BYTES", 1_000_000)
    file = tmp_path / "members.xlsx"
    with ZipFile(file, "w", ZIP_DEFLATED) as archive:
        archive.writestr("xl/sharedStrings.xml", b"a" * 600_000)
        archive.writestr("xl/worksheets/sheet1.xml", b"a" * 600_000)

    with pytest.raises(TableError, match="unpacks to over 1 MB") as refusal:
        read(file)
    assert refusal.value.kind == "too_complex"
