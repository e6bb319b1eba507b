"""Tests that an export has all of a person's data, including merged records."""

from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import LargeBinary, update
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.database import Database
from infra.formats import json
from services.membership.member_details.access_log import log_access
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import PERSONAL_FIELDS
from services.membership.member_details.member_history import PastMembership
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.export import export_member
from services.membership.privacy.export_contents import EXPORTS
from services.membership.register.moves import TransferRequest, transfer_member
from tests.membership.concurrency import locked
from tests.membership.factories.members import create_member
from tests.membership.factories.personal_data import (
    WHY,
)

pytestmark = pytest.mark.slow

DAY = date(2024, 8, 1)


def add_transfer(database: Database, member_id: UUID) -> None:
    """Transfer the member to another unit."""
    with database.transaction() as session:
        request = TransferRequest(unit="0114", on=DAY)
        transfer_member(session, lock_tree(session), locked(session, Member, member_id), request)


def add_past_membership(database: Database, member_id: UUID) -> None:
    """Add a past membership to the member."""
    earlier = PastMembership(
        member_id=member_id,
        number=1,
        unit="1280",
        source="union",
        joined_on=date(2020, 1, 1),
        left_unit="1281",
        left_on=date(2021, 1, 1),
        reason="unpaid",
    )
    with database.transaction() as session:
        session.add(earlier)


def exported(database: Database, vault: Vault, member_id: UUID) -> Any:
    """Return the member's export as plain JSON values."""
    with database.read_only() as session:
        return json.plain(export_member(session, vault, member_id))


def test_export_includes_member_history_and_access_log(
    any_database: Database, vault: Vault
) -> None:
    member_id = create_member(any_database, vault, interests=["skola"], phone="+46701234567").id
    add_past_membership(any_database, member_id)
    add_transfer(any_database, member_id)
    with any_database.transaction() as session:
        log_access(session, who="a clerk", members=[member_id], purpose=WHY, what="read")

    result = exported(any_database, vault, member_id)

    member = result["member"]
    assert member["id"] == str(member_id)
    assert member["unit"] == "0114"
    assert member["joined_unit"] == "1280"
    assert member["interests"] == ["skola"]
    assert member["recruited_by"] is None
    assert member["personal"]["phone"] == "+46701234567"
    (earlier,) = result["past_memberships"]
    assert earlier["joined_on"] == "2020-01-01"
    assert earlier["left_on"] == "2021-01-01"
    (move,) = result["transfers"]
    assert move["from_unit"] == "1280"
    assert move["to_unit"] == "0114"
    assert move["on"] == "2024-08-01"
    (access,) = result["access_log"]
    assert access["who"] == "a clerk"
    assert access["purpose"] == WHY
    assert result["merged"] == []


def test_officers_export_omits_readings_by_samtals_services(
    database: Database, vault: Vault
) -> None:
    member_id = create_member(database, vault).id
    with database.transaction() as session:
        log_access(session, who="service:mail", members=[member_id], purpose=WHY, what="mail")
        log_access(session, who="a clerk", members=[member_id], purpose=WHY, what="read")

    result = exported(database, vault, member_id)

    assert [access["who"] for access in result["access_log"]] == ["a clerk"]


def test_export_omits_only_binary_and_listed_columns(database: Database, vault: Vault) -> None:
    result = exported(database, vault, create_member(database, vault).id)

    left_out = [c for c in Member.__table__.columns if c.key not in result["member"]]
    assert "digest" in [column.key for column in left_out]
    assert [column.key for column in left_out if not isinstance(column.type, LargeBinary)] == [
        "invited_by",
        "departure_request_id",  # It only recognises a repeated request.
        "confirmed_for",  # It points to the payment, calls and roles, which are exported.
        "before_edits",  # It has hashes, and earlier values of exported columns.
    ]
    assert set(result["member"]["personal"]) == set(PERSONAL_FIELDS)


def test_export_contains_no_data_about_other_members(any_database: Database, vault: Vault) -> None:
    member_id = create_member(any_database, vault).id
    other = create_member(any_database, vault, name="Någon Annan").id
    add_transfer(any_database, other)
    add_past_membership(any_database, other)

    result = exported(any_database, vault, member_id)

    assert str(other) not in str(result)
    assert "Annan" not in str(result)
    assert result["past_memberships"] == []
    assert result["transfers"] == []


def test_export_includes_merged_members(any_database: Database, vault: Vault) -> None:
    member_id = create_member(any_database, vault).id
    mistake = create_member(any_database, vault, email="annan@example.se").id
    add_transfer(any_database, mistake)
    with any_database.transaction() as session:
        changed = {"status": "merged", "merged_into": member_id}
        session.execute(update(Member).where(Member.id == mistake).values(changed))

    result = exported(any_database, vault, member_id)

    (merged,) = result["merged"]
    assert merged["personal"]["email"] == "annan@example.se"
    assert [move["member_id"] for move in result["transfers"]] == [str(mistake)]


def test_export_calls_every_registered_export_function(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    member_id = create_member(database, vault).id

    def held(session: Session, vault: Vault, asked: UUID) -> list[dict[str, Any]]:
        return [{"of": asked}]

    monkeypatch.setattr("services.membership.privacy.export.EXPORTS", {**EXPORTS, "roles": held})
    assert exported(database, vault, member_id)["roles"] == [{"of": str(member_id)}]


def test_exporting_unknown_member_raises_not_found(database: Database, vault: Vault) -> None:
    with pytest.raises(NotFound):
        exported(database, vault, uuid4())
