"""Tests that values mangled by a spreadsheet are restored or refused, never guessed."""

import pytest

from infra.localisation.country.phones import normalise_phone
from infra.tables import tables
from infra.tables.cells import clean, restore, whole_number
from tests.infra.tables.spreadsheets import SAVED


@pytest.mark.parametrize(
    ("text", "cleaned"),
    [
        ("Å\xa0Berg", "Å Berg"),
        ("JOÃO", "JOÃO"),
        ("A\u030asa", "Åsa"),
        ("\u202a070-174\xa006\xa005\u202c", "070-174 06 05"),
        ("asa@example.org\u200b", "asa@example.org"),
        ('="0114"', "0114"),
        ("'0701740605", "0701740605"),
        ("'t Hooft", "'t Hooft"),
    ],
)
def test_export_artefacts_are_removed_from_cells(text: str, cleaned: str) -> None:
    assert clean(text) == cleaned


@pytest.mark.parametrize(
    "text",
    [
        *("\\N", "NULL", " null ", "(null)", "[NULL]", "None", "NaN", "NaT", "<NA>", "n/a"),
        *("0000-00-00", "0000-00-00 00:00:00", "00000000", "00.00.0000", "00:00:00", "1900-01-00"),
        *("0001-01-01T00:00:00Z", "1/1/0001 12:00:00 AM", "1753-01-01 00:00:00.000", "1/0/1900"),
        *("1899-12-30", "30.12.1899", "12/31/1899", "1900-01-01", "01/01/1900", "4501-01-01"),
    ],
)
def test_another_systems_way_to_write_nothing_is_an_empty_cell(text: str) -> None:
    assert clean(text) == ""


@pytest.mark.parametrize("text", ["Null", "Nan", "NA", "0", "0.00", "19000101", "2019-00-00"])
def test_value_that_only_resembles_nothing_is_kept(text: str) -> None:
    assert clean(text) == text


@pytest.mark.parametrize(
    ("field", "text", "value"),
    [
        ("personal_number", "101012383", "0101012383"),
        ("personal_number", "196 101 029 806", "196101029806"),
        ("member_number", "7003.0", "7003"),
        ("member_number", "007", "007"),
        ("member_number", "#A12", "#A12"),
        ("member_number", "7,003", "7003"),
        ("member_number", "12.345", "12.345"),
        ("postal_code", "21145.0", "21145"),
        ("postal_code", "21,145", "21145"),
        ("postal_code", "21.145", "21145"),
        ("postal_code", "211 45", "211 45"),
        ("house_number", "12.0", "12"),
        ("house_number", "101,103", "101,103"),
        ("unit", "1,280", "1280"),
        ("unit", "114", "0114"),
        ("unit", "1 280,00", "1280"),
    ],
)
def test_identifiers_formatted_as_numbers_are_restored(field: str, text: str, value: str) -> None:
    assert restore(field, text) == value


@pytest.mark.parametrize("text", ["701740605", "701740605.0", "46701740605", "070 174 06 05"])
def test_phone_number_without_leading_zero_or_plus_is_restored(text: str) -> None:
    assert normalise_phone(restore("phone", text)) == "+46701740605"


@pytest.mark.parametrize(
    ("field", "text", "sentence"),
    [
        ("member_number", "1,23457E+11", "rounded"),
        ("member_number", "2026-01-02", "has a date"),
        ("house_number", "2026-04-02", "has a date"),
        ("member_number", "#N/A", "has an error"),
        ("name", "#SAKNAS!", "has an error"),
        ("name", "#NAMN?", "has an error"),
        ("joined_on", "########", "has an error"),
        ("name", "?imi?", "letter was lost"),
        ("name", "Bj\ufffdrn", "letter was lost"),
        ("phone", "4722123456", "lost its plus sign"),
        ("phone", "-1740629", "calculated"),
    ],
)
def test_irreparably_corrupted_values_are_rejected(field: str, text: str, sentence: str) -> None:
    with pytest.raises(ValueError, match=sentence):
        restore(field, clean(text))


def test_utf8_that_a_spreadsheet_has_opened_in_another_encoding_is_refused() -> None:
    first, *_ = tables.read(SAVED / "opened_csv.xlsx", lambda text: False).rows()
    assert first.problem == tables.IS_GARBLED
    assert first.cells == {}


@pytest.mark.parametrize(
    "text", ["1280", "1280.0", "1280,00", "1 280", "1,280", "1.280", "1'280", "1,280.00", "1.280,0"]
)
def test_whole_number_is_read_in_every_format(text: str) -> None:
    assert whole_number(text) == 1280


@pytest.mark.parametrize(
    "text", ["", "2.5", "12,80", "0,128", "1,280.000", "1.280.0", "1E+3", "2 st"]
)
def test_fraction_or_text_is_no_whole_number(text: str) -> None:
    with pytest.raises(ValueError, match="Not a whole number"):
        whole_number(text)
