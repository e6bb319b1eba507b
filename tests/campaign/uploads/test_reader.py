"""What the page gets from a file of addresses or election results."""

from typing import Any

import pytest

from services.campaign.uploads import reader
from tests.campaign.uploads.workbooks import workbook_with_old_list
from tests.support.process import PROJECT

HEADERS = ["gata", "adress", "nr", "våningar", "hus", "Valdistriktskod", "Röster", "Parti/kategori"]
TWO_HOUSES = [["Ängsvägen", "4"], ["Kärrvägen", "6"]]


def read(content: str | bytes, **options: Any) -> dict[str, Any]:
    task: Any = {"headers": HEADERS, "prefixes": [], "sheet": None, "encoding": None, **options}
    return reader.read_table(task, content.encode() if isinstance(content, str) else content)


@pytest.mark.parametrize(
    "content",
    [
        "Gata;Nr\rÄngsvägen;4\rKärrvägen;6".encode("mac_roman"),
        "# Exported: 2022-07-03\n# Source: Vusile\nGata,Nr\nÄngsvägen,4\nKärrvägen,6",
        "Adresser, Lund\nGata;Nr\nÄngsvägen;4\nKärrvägen;6",
        "Gata,Nr\nÄngsvägen,4.0\nKärrvägen,6.0",
        "Gata;Nr\nA\u0308ngsva\u0308gen;4\nKärrvägen;6",
        "Gata;Nr\nÄngsvägen;4\nKärrvägen;6\nSumma;10",
    ],
    ids=["macintosh", "lines above", "comma in title", "decimals", "decomposed", "total"],
)
def test_untidy_file_gives_its_rows(content: str | bytes) -> None:
    table = read(content)
    assert table["columns"] == ["Gata", "Nr"]
    assert table["rows"] == TWO_HOUSES


@pytest.mark.parametrize(
    ("content", "note"),
    [
        ("Gata;Nr\nÅgatan;4\nSumma;4", "Totals and repeated headers are not imported: row 3."),
        ("Ågatan 4;3;2\nSumma;3;2", "Totals and repeated headers are not imported: row 2."),
        ("Gata;Nr\nÅgatan;4\nÅgatan;6;B", "Not imported: row 3. The row has more cells"),
        ("Gata;;Nr\nÅgatan;Siv;4", "Column B is not imported"),
    ],
)
def test_what_is_left_out_is_named(content: str, note: str) -> None:
    table = read(content)
    assert len(table["rows"]) == 1
    assert "Siv" not in table["rows"][0]
    (only_note,) = table["notes"]
    assert only_note.startswith(note)


def test_hidden_sheets_and_rows_are_left_out_and_named() -> None:
    table = read(workbook_with_old_list())
    assert table["rows"] == TWO_HOUSES
    assert "Sheet “Gammal” is not imported: it is hidden." in table["notes"]
    assert table["notes"][-1].startswith("Not imported: row 4. The row is hidden")


def test_another_sheet_or_encoding_can_be_chosen() -> None:
    assert read(workbook_with_old_list(), sheet="Gammal")["rows"] == [["Gränden", "1"]]
    table = read("Gata;Nr\nÄngsvägen;4".encode("mac_roman"), encoding="cp1252")
    words = {reading["encoding"]: reading["words"] for reading in table["readings"]}
    assert words["cp1252"] == [table["rows"][0][0]] == ["€ngsvŠgen"]
    assert words["mac_roman"] == ["Ängsvägen"]


@pytest.mark.parametrize(
    ("content", "columns", "rows"),
    [
        ("Ågatan 4, 6, 8\nÅgatan 10", [""], [["Ågatan 4, 6, 8"], ["Ågatan 10"]]),
        ("Adress\nÅgatan 4, 6", ["Adress"], [["Ågatan 4, 6"]]),
        ("Ågatan 4,3,2", ["", "", ""], [["Ågatan 4", "3", "2"]]),
        ("Ågatan 3\nÅgatan 2; ?", ["", ""], [["Ågatan 3", ""], ["Ågatan 2", "?"]]),
        ("Ågatan;4;Hus", ["", "", ""], [["Ågatan", "4", "Hus"]]),
        ("Väg;Plats\nÅgatan;4", ["Väg", "Plats"], [["Ågatan", "4"]]),
        ("Adress;Våningar\nÅgatan 4", ["Adress", "Våningar"], [["Ågatan 4", ""]]),
        ("Gata,Obs\nÅgatan,ring; knacka", ["Gata", "Obs"], [["Ågatan", "ring; knacka"]]),
    ],
)
def test_typed_list_keeps_its_lines(content: str, columns: list[str], rows: list[Any]) -> None:
    table = read(content)
    assert table["columns"] == columns
    assert table["rows"] == rows


def test_results_are_found_among_the_election_authoritys_sheets() -> None:
    table = read((PROJECT / "tests/web/real_districts/results-2026.xlsx").read_bytes())
    assert table["sheet"] == "roster_RD"


def test_only_a_branchs_rows_are_returned_or_else_a_sample() -> None:
    content = "Valdistriktskod;Röster\n" + "".join(f"12{code}0101;7\n" for code in range(70, 90))
    assert read(content, prefixes=["1280"])["rows"] == [["12800101", "7"]]
    assert len(read(content, prefixes=["0114", "114"])["rows"]) == reader.SAMPLE_ROWS


@pytest.mark.parametrize(
    ("content", "kind"),
    [
        (b"PK\x03\x04 and no more", "damaged"),
        ("<html></html>", "not_a_table"),
        ("Gata;Nr\n", "empty"),
        ("\n\n", "empty"),
        ("Gata;Nr\n" + "Ågatan;4\n" * 3, "too_complex"),
    ],
)
def test_unusable_file_has_a_problem(
    content: str | bytes, kind: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(reader, "MAX_CELLS", 4)
    assert read(content)["problem"]["kind"] == kind
