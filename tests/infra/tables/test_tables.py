"""Tests reading CSV and spreadsheet files, and reporting any skipped content."""

from datetime import date
from pathlib import Path
from zipfile import ZipFile

import pytest
from xlsxwriter import Workbook

from infra.tables import tables
from infra.tables.errors import TableError
from infra.tables.tables import Layout, Table
from infra.tables.workbooks import HIDDEN_ROW, NO_MARKUP
from services.membership.importing.files.header_guesses import header_test
from tests.infra.tables import spreadsheets
from tests.infra.tables.spreadsheets import SAVED

DAY = date(2024, 3, 1)
IS_HEADER = header_test(["id", "name", "unit", "personal_number", "joined_on", "phone"], {})


def read_table(path: Path, **layout) -> Table:
    return tables.read(path, IS_HEADER, Layout(**layout))


def table_from(folder: Path, content: bytes, **layout) -> Table:
    path = folder / "rows.csv"
    path.write_bytes(content)
    return read_table(path, **layout)


@pytest.mark.parametrize(
    "content",
    [
        "id,name\n1,Österåker\n".encode(),
        "\ufeffid,name\n1,Österåker\n".encode(),
        "id;name\r\n1;Österåker\r\n".encode("cp1252"),
        "\ufeffid\tname\n1\tÖsteråker".encode(),
        b'"id";"name"\r\n"1";"\xd6ster\xe5ker"\r\n\r\n;\r\n',
        "\ufeffsep=|\nid|name\n1|Österåker\n".encode(),
        "id;name\r1;Österåker\r".encode(),
        "id;name\n1;\xa0Österåker\xa0\n".encode("cp1252"),
    ],
)
def test_all_csv_dialects_give_same_rows(tmp_path: Path, content: bytes) -> None:
    table = table_from(tmp_path, content)
    assert table.columns == ["id", "name"]
    assert [row.cells for row in table.rows()] == [{"id": "1", "name": "Österåker"}]


NAMES = ["Björn Sjögård", "Märta Sjögård", "Åsa Öberg"]


@pytest.mark.parametrize(
    "encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252", "mac_roman", "cp850"]
)
def test_swedish_names_are_decoded_in_every_excel_encoding(tmp_path: Path, encoding: str) -> None:
    text = "\r\n".join(["name;unit", *(f"{name};1280" for name in NAMES)])
    rows = table_from(tmp_path, text.encode(encoding)).rows()
    assert [row.cells["name"] for row in rows if row.cells] == NAMES


@pytest.mark.parametrize("suffix", ["xlsx", "ods"])
def test_spreadsheet_dates_and_numbers_are_read_as_text(tmp_path: Path, suffix: str) -> None:
    file = tmp_path / f"members.{suffix}"
    spreadsheets.write(file, [["name", "joined_on", "personal_number"], ["Åsa", DAY, 198001011231]])
    (row,) = read_table(file).rows()
    assert row.cells == {
        "name": "Åsa",
        "joined_on": "2024-03-01",
        "personal_number": "198001011231",
    }


def test_newlines_in_quoted_cell_become_spaces(tmp_path: Path) -> None:
    table = table_from(tmp_path, b'id;note\n1;"one\ntwo; ""three"""\n2;x\n')
    rows = list(table.rows())
    assert [row.number for row in rows] == [2, 3]
    assert rows[0].cells == {"id": "1", "note": 'one two; "three"'}


def test_row_with_wrong_cell_count_is_flagged(tmp_path: Path) -> None:
    table = table_from(tmp_path, b"id,unit,count\n1,1280,2\n2,1280\n3,1280,4,5\n4,1280,6,,\n")
    rows = list(table.rows())
    assert [bool(row.problem) for row in rows] == [False, True, True, False]


@pytest.mark.parametrize(
    ("content", "sentence"),
    [
        (b"", "no header"),
        (b"196001019808;Provsson\n196101029806;Ek\n", "no header"),
        (b'id;name\n1;Ek\n2;"Bo\n3;Al\n', "unclosed quotation mark in row 3"),
        (b"<html><table><tr><td>id", "is HTML or XML"),
        (b"PK\x03\x04 cut short", "is damaged"),
        (b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "not a table"),
    ],
)
def test_unusable_file_gives_readable_error(tmp_path: Path, content: bytes, sentence: str) -> None:
    with pytest.raises(TableError, match=sentence):
        table_from(tmp_path, content)


@pytest.mark.parametrize(
    ("above", "notes"),
    [
        (";;\n", []),
        ("Lista, Malmö, 2026, ny\n\n", ["The header is row 3. Not imported above it: row 1."]),
        ("Lista;\nKommun;Malmö\n", ["The header is row 3. Not imported above it: rows 1-2."]),
    ],
)
def test_rows_above_header_are_skipped_and_reported(
    tmp_path: Path, above: str, notes: list[str]
) -> None:
    table = table_from(tmp_path, f"{above}Namn;Kommun\nBo Ek;1280\n".encode())
    (row,) = table.rows()
    assert row.number == above.count("\n") + 2
    assert row.cells == {"Namn": "Bo Ek", "Kommun": "1280"}
    assert table.notes == notes


def test_header_row_option_overrides_detection(tmp_path: Path) -> None:
    content = b"Liste;2026\nVorname;Ort\nMedlem;Bern\n"
    assert table_from(tmp_path, content).columns == ["Liste", "2026"]
    assert table_from(tmp_path, content, header_row=2).columns == ["Vorname", "Ort"]


def test_columns_with_same_header_are_kept_separate(tmp_path: Path) -> None:
    (row,) = table_from(tmp_path, b"Telefon;Telefon\n1;2\n").rows()
    assert row.cells == {"Telefon": "1", "Telefon (2)": "2"}


def test_column_without_header_is_reported(tmp_path: Path) -> None:
    file = tmp_path / "members.xlsx"
    spreadsheets.write(file, [["id", "name"], [1, "Bo"], [2, "Al", "avliden"]])
    assert "Column C is not imported: it has no header (row 3)." in read_table(file).notes


@pytest.mark.parametrize(
    ("lines", "problem"),
    [
        ("Totalt:;12;", "The row is a total"),
        ("name;id;unit", "The row repeats the header"),
        ('"Bo;1;1280\nAl";2;1280', "A quotation mark joins 2 lines"),
        ("Bo;1;1280;x", "more cells than the header"),
    ],
)
def test_totals_repeated_headers_and_malformed_rows_are_flagged(
    tmp_path: Path, lines: str, problem: str
) -> None:
    person, other = table_from(tmp_path, f"name;id;unit\nSumma;1;Lund\n{lines}\n".encode()).rows()
    assert not person.problem
    assert problem in other.problem


def test_repeated_header_with_two_equal_columns_is_no_record(tmp_path: Path) -> None:
    header = "name;id;phone;phone"

    table = table_from(tmp_path, f"{header}\nAda;1;2;3\n{header}\n".encode())

    assert [row.number for row in table.records()] == [2]


def test_total_is_no_record_but_is_named_and_has_its_cells(tmp_path: Path) -> None:
    table = table_from(tmp_path, b"name;id\nAda;1\nBo;2\nSumma;3\n")

    assert [row.number for row in table.records()] == [2, 3]
    assert [row.cells for row in table.totals()] == [{"name": "Summa", "id": "3"}]
    assert table.notes == ["Totals and repeated headers are not imported: row 4."]


@pytest.mark.parametrize("encoding", ["cp1252", "latin-1", "mac_roman", "cp850"])
def test_rows_with_garbled_letters_are_refused(tmp_path: Path, encoding: str) -> None:
    garbled = [name.encode().decode(encoding) for name in ("Åke", "Märta", "Jovanović", "Ayşe")]
    right = ["JOÃO", "Å\xa0Berg", "PITEÅ–NORRA", "”UMEÅ”", "√", "Ayşe"]
    table = table_from(tmp_path, "\n".join(["name", *garbled, *right]).encode())

    assert [row.problem for row in table.rows()] == [tables.IS_GARBLED] * 4 + [""] * 6


def test_no_row_is_read_under_a_garbled_header(tmp_path: Path) -> None:
    (row,) = table_from(tmp_path, "name;id;SpÃ¤rrmarkering\nBo Ek;1;x".encode()).rows()

    assert row.problem == tables.IS_GARBLED


def test_unknown_encoding_is_refused(tmp_path: Path) -> None:
    with pytest.raises(TableError, match="There is no encoding excel"):
        table_from(tmp_path, b"id\n1\n", encoding="excel")


@pytest.mark.parametrize("suffix", ["xlsx", "xls", "ods"])
def test_skipped_sheets_are_reported(suffix: str) -> None:
    table = read_table(SAVED / f"members.{suffix}")
    first = next(table.rows())
    assert first.number == 5
    assert first.cells["Namn"] == "Aktuell Provsson"
    assert first.cells["Inträdesdatum"] == "2024-03-01"
    assert table.notes[:3] == [
        "Sheet “Medlemmar” is read.",
        "Sheet “Försättsblad” is not imported: an import reads one sheet.",
        "Sheet “Gammal” is not imported: it is hidden.",
    ]
    assert (NO_MARKUP in table.notes) == (suffix == "xls")


@pytest.mark.parametrize("suffix", ["xlsx", "ods"])
def test_hidden_rows_and_merged_cells_are_reported(suffix: str) -> None:
    table = read_table(SAVED / f"members.{suffix}")
    rows = {row.number: row for row in table.rows()}
    assert [number for number, row in rows.items() if row.problem == HIDDEN_ROW] == [7]
    assert [rows[number].cells["E-post"] for number in (5, 6, 8)] == ["#N/A", "", "a@example.org"]
    assert rows[6].cells["Kommunkod"] == "Malmö kommun"
    assert table.notes[3:] == [
        "Merged cells count for each of their rows: C5:C6.",
        "Comments on cells are not imported.",
        "The header is row 4. Not imported above it: row 3.",
        "Column “Mobil” is hidden, and is read like the others.",
        "Totals and repeated headers are not imported: row 9.",
    ]


def test_formula_without_result_is_read_as_error(tmp_path: Path) -> None:
    file = tmp_path / "members.xlsx"
    spreadsheets.write(file, [["id", "name"], [1, "=A2"]])
    assert [row.cells for row in read_table(file).rows()] == [{"id": "1", "name": "#N/A"}]


def test_workbook_with_several_sheets_requires_sheet_option() -> None:
    with pytest.raises(TableError, match=r"several sheets.*Choose one.*“Gammal”"):
        read_table(SAVED / "two_lists.xlsx")
    with pytest.raises(TableError, match="has no sheet “Ny”"):
        read_table(SAVED / "two_lists.xlsx", sheet="Ny")
    (row,) = read_table(SAVED / "two_lists.xlsx", sheet="gammal").rows()
    assert row.cells["Namn"] == "Gammal Provsson"


def test_format_is_detected_regardless_of_file_extension(tmp_path: Path) -> None:
    assert "Namn" in table_from(tmp_path, (SAVED / "members.xlsx").read_bytes()).columns
    export = tmp_path / "export.xls"
    export.write_bytes(b"id\tname\n1\tBo\n")
    assert read_table(export).columns == ["id", "name"]


def test_workbook_with_xml_entity_bomb_is_refused(tmp_path: Path) -> None:
    entities = "".join(f'<!ENTITY e{n + 1} "{f"&e{n};" * 10}">' for n in range(10))
    bomb = f'<!DOCTYPE worksheet [<!ENTITY e0 "ha">{entities}]><worksheet>&e10;</worksheet>'
    file = tmp_path / "bomb.xlsx"
    with ZipFile(SAVED / "opened_csv.xlsx") as source, ZipFile(file, "w") as archive:
        for name in source.namelist():
            archive.writestr(name, bomb if name.endswith("sheet1.xml") else source.read(name))
    with pytest.raises(TableError, match="is damaged") as raised:
        read_table(file)
    assert "amplification" in str(raised.value.__cause__)


def test_data_rows_above_header_are_refused(tmp_path: Path) -> None:
    content = b"Namn;Personnummer;Kommun\n".join([b"Al Ek;6101029806;1280\n", b"Ulf Ek;;1280\n"])
    with pytest.raises(TableError, match="record in row 1, above the header"):
        table_from(tmp_path, content)
    assert [row.number for row in table_from(tmp_path, content, header_row=2).rows()] == [3]


@pytest.mark.slow
def test_damaged_workbook_is_read_or_refused_without_traceback(tmp_path: Path) -> None:
    content = (SAVED / "members.xlsx").read_bytes()
    messages = set()
    for index in range(0, len(content), 37):
        try:
            table_from(tmp_path, content[:index] + b"\xff" + content[index + 1 :])
        except TableError as error:
            messages.add(error.message)
    assert any("is damaged" in message for message in messages)


def test_table_away_from_the_corner_keeps_its_rows_and_columns(tmp_path: Path) -> None:
    with Workbook(tmp_path / "moved.xlsx") as workbook:
        sheet = workbook.add_worksheet()
        sheet.write_row("C3", ["name", "unit"])
        sheet.write_row("C4", ["Åsa", "1280"])
        workbook.add_worksheet("Empty")
    table = read_table(tmp_path / "moved.xlsx")
    assert table.header_row == 3
    assert table.columns == ["", "", "name", "unit"]
    assert [(row.number, row.cells) for row in table.rows()] == [
        (4, {"name": "Åsa", "unit": "1280"})
    ]
