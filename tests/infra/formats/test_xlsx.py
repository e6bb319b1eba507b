"""Tests the types of cells in Excel files, and that no text becomes a formula."""

import io
import tempfile
from datetime import UTC, date, datetime
from pathlib import Path
from uuid import uuid4
from zipfile import ZipFile

import pytest

from infra.formats import xlsx
from tests.support.workbooks import cells


def test_codes_stay_text_and_other_values_keep_their_type() -> None:
    key = uuid4()
    day = date(2026, 5, 1)
    instant = datetime(2026, 5, 1, 22, 30, tzinfo=UTC)
    row = ["0180", 3, 0.25, None, day, instant, key, ["a", "Örebro"], False]
    _, read = cells(xlsx.workbook([list("abcdefghi"), row]))
    in_sweden = datetime.fromisoformat("2026-05-02T00:30")
    assert read == ["0180", 3, 0.25, "", day, in_sweden, str(key), "a|Örebro", False]
    assert read[-1] is False


@pytest.mark.parametrize(
    "text", ["=1+1", "{=1+1}", "@SUM(A1)", "https://example.org/", "<r></si><f>1</f></r>"]
)
def test_text_never_becomes_formula_link_or_markup(text: str) -> None:
    workbook = xlsx.workbook([[text], [text]])
    assert [cell.rstrip() for (cell,) in cells(workbook)] == [text, text]
    sheet = ZipFile(io.BytesIO(workbook)).read("xl/worksheets/sheet1.xml")
    assert b"<f" not in sheet
    assert b"hyperlink" not in sheet


def test_workbook_needs_no_temporary_file(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "missing"))
    assert cells(xlsx.workbook([["name"], ["Åsa"]])) == [["name"], ["Åsa"]]
