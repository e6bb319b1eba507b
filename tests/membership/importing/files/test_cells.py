"""Tests how headers and cells are read, in the forms that registers have."""

from datetime import date

import pytest

from infra.localisation import clock
from services.membership.importing.field_types import FIELD_TYPES
from services.membership.importing.files.days import Days
from services.membership.importing.files.header_guesses import propose_columns
from services.membership.importing.files.member_cells import Cells

DAY = date(2019, 3, 25)


def read(header: str = "", **texts: str) -> Cells:
    cells = Cells(Days(texts.values(), {}), {})
    for field, text in texts.items():
        cells.read(field, text, header)
    cells.combine()
    return cells


@pytest.mark.parametrize(
    ("header", "field"),
    [
        ("Medlems-nummer", "member_number"),
        ("Personnumer", "personal_number"),
        ("Personnr (ÅÅMMDD-XXXX)", "personal_number"),
        ("E-mail privat", "email"),
        ("Tel. hem", "phone"),
        ("Betalt 2026", "paid_until"),
        ("Utträdesår", "left_on"),
        ("UTTR.DAT", "left_on"),
        ("BET.ÅR", "paid_until"),
        ("BET.DAT", None),
        ("2026", "paid_until"),
        ("Your full name", "name"),
        ("Which local party do you belong to? (municipality)", "unit"),
        ("Are you still a member?", "reason"),
        ("Would you like a position?", None),
        ("Telefon anhörig", None),
        ("Tidigare uppdrag", None),
        ("Betaldatum", None),
        ("Kommentar", None),
    ],
)
def test_header_is_recognised_by_likeness(header: str, field: str | None) -> None:
    assert propose_columns([header], FIELD_TYPES, {}).get(header) == field


def test_branch_column_wins_over_place_of_residence() -> None:
    columns = propose_columns(["Kommun", "Arbetarekommun"], FIELD_TYPES, {})
    assert columns == {"Arbetarekommun": "unit"}


@pytest.mark.parametrize(
    ("text", "value"),
    [
        *((text, DAY) for text in ("20190325", "190325", "43549", "25/3 2019", "3/25/2019")),
        *((text, DAY) for text in ("25.3.19", "25 mars 2019", "March 25th, 2019", "25-Mar-19")),
        *((text, "2019-03") for text in ("2019-03", "201903", "3/2019", "mars 2019", "mar-19")),
        *((text, "2019") for text in ("2019", "ca 2019", "våren 2019", "2019-00-00", "-19")),
        ("25/3 -19", DAY),
        ("1/1/1970", None),
        *((text, None) for text in ("okänt", "2019-02-30", "1900-01-01", "0", "12")),
    ],
)
def test_date_keeps_its_precision(text: str, value: object) -> None:
    assert read(joined_on=text).values.get("joined_on") == value


def test_first_day_of_1970_is_real_only_as_a_birthday() -> None:
    fields = ("birth_date", "joined_on", "left_on", "paid_until")
    cells = read("Betald till", **dict.fromkeys(fields, "1970-01-01"))
    assert {field: cells.values[field] for field in fields if field in cells.values} == {
        "birth_date": date(1970, 1, 1)
    }
    assert any(finding.is_open for finding in cells.findings), "it asks whether the member left"


@pytest.mark.parametrize(
    ("other", "day", "is_asked"),
    [("25/3/2024", 1, False), ("3/25/2024", 3, False), ("2/3/2024", 1, True)],
)
def test_date_order_is_asked_only_if_unclear(other: str, day: int, is_asked: bool) -> None:
    findings: list = []
    assert Days(["1/3/2024", other], {}).read("1/3/2024", findings).first.day == day
    assert bool(findings) == is_asked


@pytest.mark.parametrize(
    ("header", "text", "year", "causes"),
    [
        ("Betalt", "2025", 2025, ["paid_year"]),
        ("Betalt", "2024, 2025", 2025, ["paid_year"]),
        ("Betalt", "25", 2025, ["year_or_amount"]),
        ("Betalt", "00", None, []),
        ("2024", "swish", 2024, []),
        ("Betalt", "Ja", clock.today().year, ["paid_mark"]),
        ("Avgift 2024", "x", 2024, []),
        ("Avgift 2024", "300 kr", None, ["paid_amount"]),
        ("Avgift 2024", "2000", 2024, ["year_or_amount"]),
        ("Fakturerat 2024", "1 200,50", None, ["paid_amount"]),
        ("Inbetalt 2024", "1200", 2024, []),
        ("Paid 2024", "€25.50", 2024, []),
        ("Inbetalt 2024", "-200", None, []),
        ("Inbetalt 2024", "0:-", None, []),
        ("Inbetalt 2024", "200:-", 2024, []),
        ("Att betala 2024", "200", None, []),
        ("Avgift 2024", "30000", None, ["paid_amount"]),
        ("Ej inbetalt 2024", "200", None, []),
        ("Not yet paid 2024", "200", None, []),
        ("Skuld 2024", "0", None, ["paid_amount"]),
        ("Avgift 2024", "2024-02-03", 2024, []),
        ("Paid until", "2026-06-30, 2027-06-30", None, ["unreadable"]),
        ("Betalt", "nej", None, []),
        ("Betalt", "kanske", None, ["unreadable"]),
    ],
)
def test_fee_is_paid_until_year_end(header: str, text: str, year: int, causes: list) -> None:
    cells = read(header, paid_until=text)
    assert cells.values.get("paid_until") == (year and date(year, 12, 31))
    assert [finding.cause for finding in cells.findings] == causes


@pytest.mark.parametrize(
    ("header", "text"),
    [
        ("Paid until 2027", "2027-06-30"),
        ("Paid until", "2026-07-01 - 2027-06-30"),
        ("Avgift 2026", "2026-07-01–2027-06-30"),
        ("Betalt", "juli 2026 till juni 2027"),
    ],
)
def test_stated_end_of_fee_is_not_moved_to_year_end(header: str, text: str) -> None:
    cells = read(header, paid_until=text)
    assert cells.values == {"paid_until": date(2027, 6, 30)}
    assert cells.findings == []


@pytest.mark.parametrize(
    ("texts", "values"),
    [
        ({"name": "Ek, Bo"}, {"name": "Bo Ek"}),
        (
            {"name": "Bo Ek c/o Alm", "street": "Gatan 1"},
            {"name": "Bo Ek", "street": "c/o Alm, Gatan 1"},
        ),
        ({"city": "22220 Lund"}, {"postal_code": "22220", "city": "Lund"}),
        ({"country": "Atlantis"}, {}),
        ({"email": "bo@example.org; ek@example.org"}, {"email": "bo@example.org"}),
        ({"email": "bo ek@example.org"}, {}),
        ({"phone": "070-174 06 05 (dagtid)"}, {"phone": "+46701740605"}),
        ({"member_number": "ny", "street": "-", "city": "okänd"}, {}),
        ({"reason": "På egen begäran."}, {"reason": "own_request"}),
        ({"reason": "inte avliden"}, {}),
        ({"reason": "Aktiv"}, {}),
        ({"reason": "AVL"}, {"reason": "death"}),
        ({"name": "ANNA-KARIN O'BRIEN"}, {"name": "Anna-Karin O'Brien"}),
        ({"reason": "OBET 2 ÅR"}, {"reason": "unpaid"}),
        ({"name": "Bo Ek †"}, {"name": "Bo Ek", "reason": "death"}),
        ({"joined_on": "2019-03-25", "left_on": "2010-01-01"}, {"joined_on": DAY}),
        ({"postal_code": "Male"}, {}),
        ({"interests": "Skola, klimat"}, {"interests": ["skola", "klimat"]}),
        ({"gender": "K"}, {"gender": "woman"}),
    ],
)
def test_cell_is_tidied_or_left_out(texts: dict, values: dict) -> None:
    assert read(**texts).values == values


@pytest.mark.parametrize(
    ("header", "text", "values", "is_asked"),
    [
        ("Aktiv", "Nej", {"has_left": True}, True),
        ("Are you still a member?", "No, I have left", {"has_left": True}, True),
        ("Are you still a member?", "TRUE", {}, False),
        ("Status", "Obetald", {}, False),
        ("Orsak", "Obetald", {"reason": "unpaid"}, False),
    ],
)
def test_header_says_whether_cell_is_a_departure(
    header: str, text: str, values: dict, is_asked: bool
) -> None:
    cells = read(header, reason=text)
    assert cells.values == values
    assert [finding.is_open for finding in cells.findings] == [True] * is_asked


def test_short_date_gets_back_its_zero() -> None:
    assert Days(["740209", "10402", "610316"], {}).read("10402", []).first == date(2001, 4, 2)


@pytest.mark.parametrize(("text", "is_debt"), [("nej", True), ("-", False), ("0", False)])
def test_only_a_word_in_a_fee_column_is_a_debt(text: str, is_debt: bool) -> None:
    year = clock.today().year
    cells = Cells(Days([], {}), {})

    cells.read("paid_until", f"{year}-12-31", "Betald till")
    cells.read("paid_until", text, f"Avgift {year}")
    cells.combine()

    causes = [finding.cause for finding in cells.findings]
    assert causes == (["unpaid_period"] if is_debt else [])
