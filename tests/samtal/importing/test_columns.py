"""Tests mapping file columns to fields, by header name or by the user's saved choices."""

from pathlib import Path

import click
import pytest
from click.testing import CliRunner, Result

from infra.tables.errors import TableError
from infra.tables.tables import Table, read
from samtal.importing.columns import choose_columns, column_notes
from services.membership.importing.files.columns import Columns, fields_of_row
from services.membership.importing.files.header_guesses import header_test

FIELDS = dict.fromkeys(
    ["personal_number", "name", "unit", "joined_on", "phone", "email", "paid_until"], "string"
)
REGISTER = (
    "Förnamn;Efternamn;Födelsedat./Personnr.;Telefon mobil;E-post kontakt;"
    "Folkbokföring - Kommunkod;Medlem sedan;Medlem t.o.m."
)
ROW = "Svea;Provsson;19720303-9800;0701740630;svea@example.org;1401;2015-01-01;"


def table(folder: Path, header: str, row: str = ROW) -> Table:
    file = folder / "members.csv"
    file.write_text(f"{header}\n{row}\n", encoding="utf-8")
    return read(file, header_test(FIELDS, {}))


def choose(table: Table, folder: Path, file: Path | None = None) -> Columns:
    return choose_columns(table, FIELDS, file, folder / "remembered.toml", is_terminal=False)


def answer(table: Table, folder: Path, typed: str) -> Result:
    """Run the interactive column mapping with the given text as keyboard input."""

    @click.command()
    def command() -> None:
        choose_columns(table, FIELDS, None, folder / "remembered.toml", is_terminal=True)

    return CliRunner().invoke(command, input=typed)


def test_swedish_column_headers_are_recognised(tmp_path: Path) -> None:
    members = table(tmp_path, REGISTER)
    columns = choose(members, tmp_path)
    (row,) = members.rows()
    assert fields_of_row(row, columns) == {
        "name": "Svea Provsson",
        "personal_number": "19720303-9800",
        "phone": "0701740630",
        "email": "svea@example.org",
        "unit": "1401",
        "joined_on": "2015-01-01",
        "paid_until": "",
    }


def test_answers_about_unknown_columns_are_remembered(tmp_path: Path) -> None:
    members = table(tmp_path, "Namn;Nr;Anteckning", "Svea Provsson;0701740630;Ny")
    assert choose(members, tmp_path) == {"Namn": "name", "Nr": "", "Anteckning": ""}

    declined = answer(members, tmp_path, "phone\n\nn\n")
    assert declined.exit_code == 1
    confirmed = answer(members, tmp_path, "phone\n\ny\n")

    assert "Svea Provsson" in confirmed.output
    assert choose(members, tmp_path) == {"Namn": "name", "Nr": "phone", "Anteckning": ""}


@pytest.mark.parametrize(
    ("header", "lines", "sentence"),
    [
        ("Namn;Nr", '"Namn" = "name"\n"Nr" = "name"', "Two columns have the field name"),
        ("Namn;Nr", '"Namn" = "name"\n"Nr" = "fax"', "There is no field fax"),
        ("Namn;Full name", '"Namn" = "name"', "unclear: Full name"),
        ("Namn;Nr", '"Namn" = 5', 'write Namn as "column" = "field"'),
        ("Namn;Nr", "Namn = name", "not a TOML file"),
        ("Namn;Förnamn", '"Namn" = "name"\n"Förnamn" = "first_name"', "Two columns"),
    ],
)
def test_invalid_columns_file_is_refused_with_reason(
    tmp_path: Path, header: str, lines: str, sentence: str
) -> None:
    file = tmp_path / "columns.toml"
    file.write_text(lines, encoding="utf-8")
    with pytest.raises((click.ClickException, TableError), match=sentence):
        choose(table(tmp_path, header, "a;b"), tmp_path, file)


def test_columns_file_supplements_automatic_mapping(tmp_path: Path) -> None:
    file = tmp_path / "columns.toml"
    file.write_text('"Nr" = "phone"\n"Mobil" = ""', encoding="utf-8-sig")
    columns = choose(table(tmp_path, "Namn;Mobil;Nr", "a;b;c"), tmp_path, file)
    assert column_notes(columns) == [
        "Columns are read: “Namn” as name, “Nr” as phone.",
        "Columns without a field are not imported: “Mobil”.",
    ]


def test_columns_file_suggested_in_error_message_is_valid(tmp_path: Path) -> None:
    members = table(tmp_path, "Medlem;Förnamn;Efternamn;Medlem sedan;Gick med;Lag", "a;b;c;d;e;f")
    with pytest.raises(click.ClickException, match=r"unclear: Medlem, Gick med\.") as raised:
        choose(members, tmp_path)
    file = tmp_path / "columns.toml"
    file.write_text(raised.value.message.partition("\n")[2], encoding="utf-8")
    (row,) = members.rows()
    assert fields_of_row(row, choose(members, tmp_path, file)) == {"name": "b c", "joined_on": "d"}


def test_first_name_is_left_out_if_import_has_no_name_field(tmp_path: Path) -> None:
    participants = table(tmp_path, "Medlemsnr;Förnamn", "7;Svea")
    fields = {"member_number": "string"}
    columns = choose_columns(participants, fields, None, tmp_path / "none", is_terminal=False)
    assert columns == {"Medlemsnr": "member_number", "Förnamn": ""}


def test_unknown_column_of_numbers_is_left_out_only_beside_a_count(tmp_path: Path) -> None:
    def choose_for(header: str, row: str) -> Columns:
        fields = {"unit": "string", "count": "integer"}
        return choose_columns(table(tmp_path, header, row), fields, None, tmp_path / "none", False)

    assert choose_for("Kommun;Antal;Pratstunder", "Lund;3;12")["Pratstunder"] == ""
    assert choose_for("Kommun;Väder", "Lund;Sol")["Väder"] == ""
    with pytest.raises(click.ClickException, match="unclear: Pratstunder"):
        choose_for("Kommun;Pratstunder", "Lund;12")
