"""Tests that applying a file does to each row what the preview said."""

import shutil
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from infra.database import Database
from services.membership.member_details.vault import Vault
from tests.membership.factories.members import seed_member
from tests.membership.factories.uploads import Upload
from tests.support.example_counts import examples

pytestmark = pytest.mark.slow


def results(upload: Upload) -> list[tuple]:
    return [(row.status, row.fields, row.roles, row.problem) for row in upload.rows]


@pytest.mark.parametrize(
    ("header", "cell"), [("Adress", "Provgatan 1"), ("Utträdesdatum", "2025-01-01")]
)
def test_repeated_row_lends_nothing_to_the_first(
    database: Database, vault: Vault, header: str, cell: str
) -> None:
    seed_member(database, vault, member_number="1", name="Bo Ek", email="bo@example.org")
    lines = (
        f"Medlemsnr;Namn;E-post;Telefon;{header}",
        "1;Bo Ek;;070-174 06 20;",
        f";Bo Ek;bo@example.org;;{cell}",
    )
    upload = Upload(database, vault, content="\n".join(lines).encode()).preview()
    expected = [
        ("changed", ["phone"], [], None),
        ("rejected", [], [], "Row 2 is the same member. Keep one of them."),
    ]
    assert results(upload) == results(upload.apply()) == expected


def test_newcomer_with_only_a_name_is_rejected_when_repeated_with_other_details(
    database: Database, vault: Vault
) -> None:
    content = b"Namn;Kommun;Medlem sedan\nCia Ek;Lund;2020\nCia Ek;Lund;2021"
    upload = Upload(database, vault, content=content).preview()
    expected = [
        ("created", [], [], None),
        ("rejected", [], [], "Row 2 is the same member. Keep one of them."),
    ]
    assert results(upload) == results(upload.apply()) == expected


HEADER = "Medlemsnr;Namn;E-post;Kommun;Telefon;Medlem sedan;Betald till;Utträdesdatum;Uppdrag"
PEOPLE = [
    ("1", "Bo Ek", "bo@example.org"),
    ("2", "Al Ås", "al@example.org"),
    ("3", "Cia Ek", "cia@example.org"),
]
"""The first two are members before the import."""

DETAILS = [
    ("Malmö", "Lund", "Mlamö", ""),
    ("", "070-174 06 20", "saknas"),
    ("", "2021", "2999-01-01"),
    ("", "2030-12-31", "2001-12-31"),
    ("", "", "2025-01-01", "1999-01-01"),
    ("", "", "ordförande", "revisor"),
]


@st.composite
def lines(draw: st.DrawFn) -> str:
    """Draw a row whose identifying cells may be missing, untidy or somebody else's."""
    number, name, email = draw(st.sampled_from(PEOPLE))
    keys = [
        (number, "", f"0{number}", "1"),
        (name, name.upper(), ""),
        (email, "", "ny@example.org"),
    ]
    return ";".join(draw(st.sampled_from(cells)) for cells in keys + DETAILS)


@pytest.mark.property_test
@settings(max_examples=examples(200))
@given(rows=st.lists(lines(), min_size=2, max_size=8))
@example(rows=["1;;ny@example.org;;;;;;", ";Bo Ek;ny@example.org;Lund;;;;;"])
@example(rows=[";Cia Ek;;Lund;;;;;"] * 2)
def test_applying_does_to_each_row_what_the_preview_said(
    national: Path, vault: Vault, rows: list[str]
) -> None:
    with TemporaryDirectory() as folder:
        database = Database(f"sqlite:///{shutil.copy(national, folder)}", "membership")
        for number, name, email in PEOPLE[:2]:
            seed_member(database, vault, member_number=number, name=name, email=email)
        content = "\n".join([HEADER, "9;Eva Lind;eva@example.org;Lund;;;;;", *rows]).encode()
        upload = Upload(database, vault, content=content).preview()
        previewed = results(upload)
        applied = results(upload.apply(upload.state.counts.ended, is_year_checked=True))
        database.close()
    assert applied == previewed
