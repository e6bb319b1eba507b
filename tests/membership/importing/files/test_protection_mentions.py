"""Tests which questions about protection a file raises, and whom a yes removes from it.

Sara Dold is protected and Bo Berg is not. `test_protected_people` takes files through an import.
"""

import pytest

from infra.tables.sheets import Sheet
from services.membership.importing.files.protected_rows import ScreenedFile

HEADER = "Medlemsnr;Namn;Kommun;Info"
SARA = "17;Sara Dold;Malmö;"
BO = "18;Bo Berg;Malmö;"
LIST = f"{HEADER}\n{SARA}\n{BO}"


def sheet_of(text: str, name: str) -> Sheet:
    rows = [line.split(";") for line in text.splitlines()]
    return Sheet(name, lambda: iter(rows))


def file_of(*texts: str) -> ScreenedFile:
    return ScreenedFile([sheet_of(text, f"Blad{at}") for at, text in enumerate(texts)], None)


def question_keys(file: ScreenedFile) -> list[str]:
    questions = file.screen("medlemmar.xlsx", {})
    return [f"{cause}:{subject}".removesuffix(":") for cause, subject in questions]


def text_after_yes(file: ScreenedFile, keys: list[str]) -> str:
    file.screen("medlemmar.xlsx", dict.fromkeys(keys, "protected"))
    return str([list(sheet.read_rows()) for sheet in file.sheets])


@pytest.mark.parametrize(
    "note",
    [
        "har sekertess, ring bara",
        "sekrettes",
        "sekritess",
        "sykddad id",
        "skddad adress",
        "Sekr.",
        "heml. adr.",
        "OBS! Skydd. pers.uppg.",
        "post via Skatteverket",
        "c/o SKV",
        "utsatt för hot",
        "förföljd av sitt ex",
        "ingen adress av säkerhetsskäl",
        "får inte stå på några listor",
        "lämna aldrig hennes adress till någon",
        "adressen får absolut inte spridas",
        "bor på kvinnoboende",
        "skyddsombud, har vittnesskydd",
    ],
)
def test_note_is_asked_about_in_its_own_words(note: str) -> None:
    file = file_of(f"{HEADER}\n{SARA}{note}\n{BO}skyddsombud")
    keys = [key for key in question_keys(file) if key.startswith("protection_wording")]

    text = text_after_yes(file, keys)

    assert "Sara" not in text
    assert "Bo Berg" in text


PLACED = {
    "note in two cells": [f"{LIST}\n\nOBS;Sara Dold har skyddad identitet"],
    "log in another sheet": [LIST, "Datum;Händelse\n2024-05-01;Sekretess för Sara Dold"],
    "note that looks like a header": [LIST, "OBS;Sara Dold har skyddad identitet"],
    "permission that is refused": [f"Medlemsnr;Namn;Kommun;Får lämnas ut\n{SARA}Nej\n{BO}Ja"],
    "remark after the name": ["Namn;Kommun\nSara Dold (skyddad);Malmö\nBo Berg;Malmö"],
    "list of somebody else too": [LIST, "Skyddade\nSara Dold\nEva Ek"],
}


@pytest.mark.parametrize("name", PLACED)
def test_yes_removes_the_person_whom_a_mention_is_about(name: str) -> None:
    file = file_of(*PLACED[name])

    text = text_after_yes(file, question_keys(file))

    assert "Sara" not in text
    assert "Bo Berg" in text


UNPLACED = {
    "first of two footnotes": [f"{LIST}\n\nKursiverade har skyddad adress\nUtskrivet av Ulla"],
    "legend in two cells": [f"{LIST}\n\nS;= skyddad identitet"],
    "legend beside another person": [f"{LIST};;Röd text = skyddad identitet"],
    "note in another sheet": [LIST, "Att tänka på\nSara har skyddat id\nBoka lokalen"],
    "number in another sheet": [LIST, "Datum;Händelse\n2024-05-01;Sekretess för nr 17"],
    "only row of another sheet": [LIST, "OBS;Sara har skyddat id"],
    "another person's note": [f"{LIST}Gift med Sara Dold, som har skyddad adress"],
}


@pytest.mark.parametrize("name", UNPLACED)
def test_yes_never_removes_only_the_mention(name: str) -> None:
    file = file_of(*UNPLACED[name])
    assert "Sara" not in text_after_yes(file, question_keys(file))


def test_line_between_two_people_may_be_about_the_one_above() -> None:
    file = file_of(f"{HEADER}\n{SARA}\nOBS skyddad adress\n{BO}")

    text = text_after_yes(file, ["protection_wording:skyddad adress"])

    assert "Sara" not in text
    assert "Bo Berg" in text


def test_words_that_usually_mean_something_else_share_one_question() -> None:
    notes = [
        "huvudskyddsombud",
        "Skyddsomb. Seko",
        "sitter i skyddskommittén",
        "djurskyddsinspektör",
        "Dataskyddsombud på kommunen",
        "vill prata anställningsskydd",
        "Skyddsvärnsgatan 4",
    ]
    lines = [f"{number};Åsa Ek;Lund;{note}" for number, note in enumerate(notes, start=1)]
    assert question_keys(file_of("\n".join([HEADER, *lines]))) == ["protection_other_sense"]


def test_common_names_and_roles_raise_no_question() -> None:
    text = "Namn;Adress;Uppdrag\nAna Rojas;Hotellgatan 1;Sekr.\nPer Hemlin;Torget 2;v. sekr"
    assert question_keys(file_of(text)) == []
