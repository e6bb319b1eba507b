"""What a file can reveal, and what Samtal keeps of it."""

from dataclasses import replace

import pytest
from sqlalchemy import select

from infra.database import Database
from services.membership.importing.memory import recall
from services.membership.member_details.access_log import Access
from services.membership.member_details.vault import Vault
from tests.membership.factories.changes import Changes
from tests.membership.factories.fee_files import preview_rows
from tests.membership.factories.uploads import OPERATOR, Upload
from tests.membership.joining.applicants import ASA, Form

CHAIR = replace(OPERATOR, unit="1280")
TREASURER = replace(CHAIR, scopes=frozenset({"membership:fees", "membership:names"}))


@pytest.mark.parametrize("is_treasurer", [True, False])
def test_preview_that_reveals_a_match_is_in_both_logs(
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
        assert set(session.scalars(select(Access.member_id))) == {elsewhere, joiner}


def test_memory_keeps_no_skipped_cell(database: Database, vault: Vault) -> None:
    content = b"Namn;E-post;Kommun\nBo Ek;bo@example.se;Hos Cia Berg"
    upload = Upload(database, vault, content=content)
    [key] = [each for each in upload.preview().findings if "Cia Berg" in each]

    upload.preview({key: "skip"}).apply()

    with database.read_only() as session:
        assert recall(session, vault, "SE") == {"columns": {}, "answers": {}}
