"""Tests the detection of an encoding, and the words by which a person checks it."""

import pytest

from infra.tables.csv_files import read_csv
from infra.tables.encodings import Reading, in_other_encoding, readings_of
from infra.tables.sheets import MemoryFile, Sheet


def sheet_of(content: bytes, encoding: str | None = None) -> Sheet:
    return read_csv(MemoryFile("rows.csv", content), encoding, lambda _: False)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_unicode_needs_no_check(encoding: str) -> None:
    assert readings_of(sheet_of("name\nÅsa Öberg".encode(encoding))) == []


def test_same_words_are_shown_in_each_encoding() -> None:
    sheet = sheet_of("name;kind\nVälkomst;Nyordförande\nOkänd;x".encode("cp1252"))

    assert readings_of(sheet) == [
        Reading("cp1252", ["Välkomst", "Nyordförande", "Okänd"], is_used=True),
        Reading("mac_roman", ["V‰lkomst", "Nyordfˆrande", "Ok‰nd"], is_used=False),
        Reading("cp850", ["Võlkomst", "Nyordf÷rande", "Okõnd"], is_used=False),
    ]


def test_accented_letter_at_the_end_of_a_long_file_decides() -> None:
    sheet = sheet_of(b"name\n" + b"Bo Ek\n" * 50_000 + "Björn".encode("cp1252"))

    assert readings_of(sheet)[0] == Reading("cp1252", ["Björn"], is_used=True)


def test_rare_letter_is_shown_before_repetitions_of_a_common_one() -> None:
    names = [f"Malmö{number}" for number in range(20)] + ["André"]
    sheet = sheet_of("\n".join(names).encode("cp1252"), "windows-1252")

    assert readings_of(sheet)[0].words == ["Malmö0", "André", "Malmö1", "Malmö2", "Malmö3"]


def test_encoding_that_cannot_decode_the_whole_file_is_not_offered() -> None:
    sheet = sheet_of("name\nä ö é ü å è Å".encode("mac_roman"), "macroman")

    assert [reading.encoding for reading in readings_of(sheet)] == ["mac_roman", "cp850"]
    assert in_other_encoding(sheet, "cp1252") is None


def test_damaged_utf8_looks_right_in_no_encoding() -> None:
    sheet = sheet_of("Förening\nÅsa Öberg\nJovanović\nBj".encode() + b"\xc3\nBo Ek\n")

    shown = {word for reading in readings_of(sheet) for word in reading.words}
    assert shown
    assert shown.isdisjoint({"Förening", "Åsa", "Öberg"})
