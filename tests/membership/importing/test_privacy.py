"""What a file can reveal, and what Samtal keeps of it."""

from dataclasses import replace

import pytest
from sqlalchemy import select

from infra.database import Database
from services.membership.importing import other_numbering
from services.membership.importing.memory import recall
from services.membership.member_details.access_log import Access
from services.membership.member_details.vault import Vault
from tests.membership.factories.changes import Changes
from tests.membership.factories.fee_files import preview_rows
from tests.membership.factories.uploads import OPERATOR, Upload
from tests.membership.joining.applicants import ASA, Form

pytestmark = pytest.mark.slow

CHAIR = replace(OPERATOR, unit="1280")
TREASURER = replace(CHAIR, scopes=frozenset({"membership:fees", "membership:names"}))


@pytest.mark.parametrize("is_treasurer", [True, False])
def test_preview_does_not_touch_a_match_in_another_unit(
    database: Database, vault: Vault, is_treasurer: bool
) -> None:
    do = Changes(database, vault)
    elsewhere = do.join(name="Bo Ek", unit="0180", phone=ASA["phone"])
    with database.transaction() as session:
        form = Form(session, vault)
        form.confirm()
        joiner = form.row.id

    row = {"name": ASA["name"], "email": ASA["email"], "unit": "1280", "roles": "registrar"}
    preview_rows(do, [row], TREASURER if is_treasurer else CHAIR)

    with database.read_only() as session:
        logged = set(session.scalars(select(Access.member_id)))
    # A treasurer's row matches by the name and unit, and a chair's by the name and e-mail address.
    assert joiner in logged
    assert elsewhere not in logged


def test_namesakes_in_other_units_do_not_hide_the_example_of_differing_numbers(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(other_numbering, "MAX_NAMESAKES", 1)
    do = Changes(database, vault)
    for number, unit in enumerate(["0180", "1281"] * 5 + ["1280"]):
        do.join(name="Bo Ek", unit=unit, member_number=f"M-{number}")

    rows = [
        {"name": name, "unit": unit, "member_number": str(number)}
        for number, name, unit in ((7, "Bo Ek", "SE"), (8, "Al Alm", "1280"), (9, "Ib Al", "1280"))
    ]

    upload = preview_rows(do, rows, TREASURER)

    [example] = upload.findings["other_numbers:member_number"].examples
    assert example.text == "Bo Ek: 7 ≠ M-10"


def test_memory_keeps_no_skipped_cell(database: Database, vault: Vault) -> None:
    content = b"Namn;E-post;Kommun\nBo Ek;bo@example.se;Hos Cia Berg"
    upload = Upload(database, vault, content=content)
    [key] = [finding_key for finding_key in upload.preview().findings if "Cia Berg" in finding_key]

    upload.preview({key: "skip"}).apply()

    with database.read_only() as session:
        assert recall(session, vault, "SE") == {"columns": {}, "answers": {}}
