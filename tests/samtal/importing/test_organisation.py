"""Tests building the unit tree from an organisation file with one row per branch."""

from dataclasses import asdict
from pathlib import Path

import click
import pytest

from samtal.importing import organisation
from services.membership.organisation.organisation_file import REFERENCE, reference_units

HEADER = "municipality_code,municipality_name,population,district_code,district_name\n"


def edition(folder: Path, rows: str) -> list[dict[str, object]]:
    path = folder / "units.csv"
    path.write_text(HEADER + rows, encoding="utf-8")
    return organisation.units_of(organisation.read_table(path))


def test_reference_file_matches_built_in_units() -> None:
    units = organisation.units_of(organisation.read_table(REFERENCE))
    assert units == [asdict(unit) for unit in reference_units()]


def test_branch_populations_add_up_to_district_and_party(tmp_path: Path) -> None:
    units = edition(tmp_path, "0114,Väsby,10,a,A\n0115,Vallentuna,5,a,A\n1280,Malmö,7,b,B\n")
    by_code = {unit["code"]: (unit["parent"], unit["population"]) for unit in units}
    assert by_code["SE"] == (None, 22)
    assert by_code["a"] == ("SE", 15)
    assert by_code["0114"] == ("a", 10)


@pytest.mark.parametrize(
    ("row", "sentence"),
    [
        ("0114,Väsby,many,a,A", "population: Row 2: not a whole number"),
        ("0114,Väsby,10,,A", "district_code: Row 2: empty"),
        ("0114,Väsby,10", "Row 2: The row has fewer cells"),
        ("0114,#REF!,10,a,A", "municipality_name: Row 2: The cell has an error"),
        ("0114,Väsby,10,a,A\n0115,X,1,a,B", "district_name: Row 3: the district has two names"),
    ],
)
def test_error_message_includes_row_number(tmp_path: Path, row: str, sentence: str) -> None:
    with pytest.raises(click.ClickException, match=sentence):
        edition(tmp_path, row)


def test_spreadsheet_number_formatting_is_ignored(tmp_path: Path) -> None:
    saved = edition(tmp_path, "114,Väsby,50\xa0323,a,A\n")
    assert saved == edition(tmp_path, "0114,Väsby,50323,a,A\n")
