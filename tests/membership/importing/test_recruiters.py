"""Tests the column of recruiters, which holds member numbers."""

from dataclasses import replace
from uuid import UUID

import pytest
from sqlalchemy import select

from infra.database import Database
from services.membership.importing import applying, recruiters
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from tests.membership.factories.imports import Register
from tests.membership.factories.members import seed_member, stored_member
from tests.membership.factories.uploads import OPERATOR, Upload

pytestmark = pytest.mark.slow

WARNING = "unknown_recruiter:recruited_by"
IN_MALMO = replace(OPERATOR, unit="1280")


def preview(database: Database, vault: Vault, *lines: str) -> Upload:
    content = "\n".join(["Medlemsnummer;Namn;Kommunkod;Medlem sedan;Värvad av", *lines])
    return Upload(database, vault, caller=IN_MALMO, content=content.encode()).preview()


def numbered(database: Database, vault: Vault, number: str) -> Member:
    query = select(Member).filter_by(member_number_index=vault.index("member_number", number))
    with database.read_only() as session:
        return session.scalars(query).one()


@pytest.fixture
def yngve(database: Database, vault: Vault) -> UUID:
    return seed_member(database, vault, member_number="001", name="Yngve Sparv")


def test_recruiter_may_come_in_a_later_chunk(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(applying, "CHUNK_WEIGHT", 1)
    monkeypatch.setattr(recruiters, "BATCH_SIZE", 1)
    upload = preview(database, vault, "2;Xenia Trast;1280;2021;3", "3;Zelda Kanarie;1280;2020;")

    assert upload.apply().findings == {}
    assert numbered(database, vault, "2").recruited_by == numbered(database, vault, "3").id


def test_new_recruiter_changes_a_member_once(database: Database, vault: Vault, yngve: UUID) -> None:
    lines = ("001;Yngve Sparv;;;3", "3;Zelda Kanarie;1280;2020;")
    upload = preview(database, vault, *lines)
    assert upload.statuses == ["changed", "created"]
    assert stored_member(database, yngve).recruited_by is None

    assert upload.apply().statuses == ["changed", "created"]
    assert upload.rows[0].fields == ["recruited_by"]
    assert stored_member(database, yngve).recruited_by == numbered(database, vault, "3").id
    assert preview(database, vault, *lines).statuses == ["unchanged", "unchanged"]


def test_recruiters_number_may_have_lost_its_zeros(
    database: Database, vault: Vault, yngve: UUID
) -> None:
    preview(database, vault, "2;Xenia Trast;1280;2021;1").apply()

    assert numbered(database, vault, "2").recruited_by == yngve


def test_retired_number_credits_the_remaining_record(
    database: Database, vault: Vault, yngve: UUID
) -> None:
    Register(database, vault).merge(seed_member(database, vault, member_number="5"), yngve)

    preview(database, vault, "2;Xenia Trast;1280;2021;5").apply()

    assert numbered(database, vault, "2").recruited_by == yngve


@pytest.mark.parametrize(
    "cell",
    ["Yngve Sparv", "yngve@example.org", "99", "2", "8", "9"],
    ids=["name", "e-mail address", "nobody", "herself", "other unit", "rejected row"],
)
@pytest.mark.usefixtures("yngve")
def test_anything_else_is_left_out_with_one_warning(
    database: Database, vault: Vault, cell: str
) -> None:
    seed_member(database, vault, member_number="8", unit="0180")
    upload = preview(database, vault, f"2;Xenia Trast;1280;2021;{cell}", "9;;1280;2020;")
    assert upload.findings[WARNING].rows == 1

    assert upload.apply().statuses == ["created", "rejected"]
    assert upload.findings[WARNING].rows == 1
    assert numbered(database, vault, "2").recruited_by is None
