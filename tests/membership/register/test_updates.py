"""Tests for updating a member's fields while personal data stays encrypted."""

from dataclasses import asdict, replace
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import text

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.database.queries import get_row
from infra.localisation import clock
from infra.validation.schema import load
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import PERSONAL_FIELDS, UPDATABLE_COLUMNS
from services.membership.member_details.schemas import MemberPatch, UnionRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.new_memberships import join
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.register.updates import changes_personal_data, update_member
from tests.membership.concurrency import locked
from tests.membership.factories.members import (
    Row,
    clear_published,
    join_request,
    personal_number_of,
    published_events,
    seed_member,
    stored_member,
)

UNION = UnionRequest(
    organisation="Kommunal", official=True, consent_at=datetime(2024, 6, 1, 12, tzinfo=UTC)
)
TOMORROW = clock.today() + timedelta(days=1)


@pytest.fixture
def member(database: Database, vault: Vault) -> Member:
    """A member of the Malmö branch who joined in May 2024."""
    recruiter = seed_member(database, vault)
    with database.transaction() as session:
        request = join_request(interests=["skola"], recruited_by=recruiter, affiliations=["ssu"])
        created = join(session, lock_tree(session), request, vault).value
        clear_published(session)
    return created


def patch(database: Database, vault: Vault, member: Member, **changes: Any) -> Member:
    """Apply `changes` to the member in one transaction."""
    with database.transaction() as session:
        return update_member(
            session, locked(session, Member, member.id), MemberPatch(**changes), vault
        )


def decrypted(vault: Vault, member: Member) -> Row:
    """Return the member's decrypted personal data."""
    personal: Row = vault.decrypt(member.personal)
    return personal


@pytest.mark.parametrize(
    ("field", "value", "kept"),
    [
        ("name", "Åsa Öberg Lind", "Åsa Öberg Lind"),
        ("email", "ny@example.se", "ny@example.se"),
        ("email", None, None),
        ("phone", "08-123 456", "08-123 456"),
        ("personal_number", "198001021230", "198001021230"),
        ("birth_date", date(1981, 2, 3), "1981-02-03"),
        ("birth_date", None, None),
        ("affiliations", [], []),
        ("union", UNION, {**asdict(UNION), "consent_at": "2024-06-01T12:00:00.000000Z"}),
    ],
)
def test_updating_one_personal_field_leaves_others_unchanged(
    database: Database, vault: Vault, member: Member, field: str, value: Any, kept: Any
) -> None:
    before = decrypted(vault, member)

    after = decrypted(vault, patch(database, vault, member, **{field: value}))

    assert after == {**before, field: kept}


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("interests", ["vård", "skola"]),
        ("interests", []),
        ("competences", ["ekonomi"]),
        ("recruited_by", None),
        ("paid_until", date(2026, 12, 31)),
    ],
)
def test_updating_public_field_leaves_encrypted_data_unchanged(
    database: Database, vault: Vault, member: Member, field: str, value: Any
) -> None:
    patch(database, vault, member, **{field: value})

    row = stored_member(database, member.id)
    assert getattr(row, field) == value
    assert row.personal == member.personal


def test_trade_union_is_cleared_when_patched_with_null(
    database: Database, vault: Vault, member: Member
) -> None:
    patch(database, vault, member, union=UNION)

    patch(database, vault, member, union=None)

    assert decrypted(vault, stored_member(database, member.id))["union"] is None


def test_repeated_update_changes_nothing(database: Database, vault: Vault, member: Member) -> None:
    once = patch(database, vault, member, name="Åsa Lind", interests=["vård"], union=UNION)
    before = stored_member(database, member.id)

    patch(database, vault, member, name="Åsa Lind", interests=["vård"], union=UNION)

    assert stored_member(database, member.id).personal == before.personal == once.personal
    assert published_events(database) == []


def test_updated_personal_data_is_not_stored_in_plaintext(
    database: Database, vault: Vault, member: Member
) -> None:
    patch(database, vault, member, name="Sigbritt", phone="070-999 88 77", union=UNION)

    with database.read_only() as session:
        dump = repr(session.execute(text("SELECT * FROM member")).all())
    for secret in ("Sigbritt", "999 88", "Kommunal"):
        assert secret not in dump


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"birth_date": TOMORROW}, "birth_date"),
        ({"birth_date": date(2024, 5, 7)}, "birth_date"),
        ({"personal_number": personal_number_of("20240507")}, "personal_number"),
        ({"union": replace(UNION, consent_at=clock.now() + timedelta(days=2))}, "union.consent_at"),
        ({"paid_until": date(2024, 5, 5)}, "paid_until"),
        ({"interests": ["finns inte"]}, "interests"),
        ({"competences": ["skola"]}, "competences"),
    ],
)
def test_one_invalid_field_rejects_whole_update(
    database: Database, vault: Vault, member: Member, changes: Row, field: str
) -> None:
    before = stored_member(database, member.id)

    with pytest.raises(Invalid) as refused:
        patch(database, vault, member, name="Other", recruited_by=None, **changes)

    after = stored_member(database, member.id)
    assert set(refused.value.errors) == {field}
    assert after.personal == before.personal
    assert after.recruited_by == before.recruited_by


def test_birth_date_cannot_be_after_first_join_date(
    database: Database, vault: Vault, member: Member
) -> None:
    with database.transaction() as session:
        request = DepartureRequest(left_on=date(2024, 9, 1), reason="unpaid")
        end_membership(session, locked(session, Member, member.id), request)
        again = RejoinRequest(unit="1280", joined_on=date(2025, 1, 1), source="digital")
        rejoin_member(session, lock_tree(session), locked(session, Member, member.id), again)

    with pytest.raises(Invalid):
        patch(database, vault, member, birth_date=date(2024, 5, 7))
    patch(database, vault, member, birth_date=date(2024, 5, 6))


def test_former_member_can_be_updated(database: Database, vault: Vault, member: Member) -> None:
    with database.transaction() as session:
        end_membership(
            session,
            locked(session, Member, member.id),
            DepartureRequest(left_on=date(2024, 9, 1), reason="unpaid"),
        )

    assert decrypted(vault, patch(database, vault, member, name="Åsa Lind"))["name"] == "Åsa Lind"


@pytest.mark.parametrize("status", ["erased", "merged"])
def test_erased_or_merged_member_cannot_be_updated(
    database: Database, vault: Vault, member: Member, status: str
) -> None:
    with database.transaction() as session:
        get_row(session, Member, member.id).status = status

    with pytest.raises(Conflict):
        patch(database, vault, member, interests=["vård"])


def test_updating_unknown_member_raises_not_found(database: Database, vault: Vault) -> None:
    with pytest.raises(NotFound):
        patch(database, vault, Member(id=uuid4()), name="Nobody")


def test_only_personal_fields_are_treated_as_personal_data_changes() -> None:
    patches: list[Row] = [{name: None, "interests": []} for name in PERSONAL_FIELDS]
    public: Row = dict.fromkeys(UPDATABLE_COLUMNS)

    assert all(changes_personal_data(MemberPatch(**patch)) for patch in patches)
    assert not changes_personal_data(MemberPatch(**public))


@pytest.mark.parametrize(
    ("body", "names"),
    [
        ({}, {"body"}),
        ({"name": None}, {"name"}),
        ({"interests": None}, {"interests"}),
        ({"affiliations": ["kommunal"]}, {"affiliations"}),
        ({"union": {"organisation": "Kommunal"}}, {"union"}),
        ({"email": "x" * 10_000}, {"email"}),
        ({"unit": "1280"}, {"unit"}),
        ({"joined_on": "2024-05-06"}, {"joined_on"}),
        ({"status": "left"}, {"status"}),
    ],
)
def test_schema_rejects_invalid_patch_body(body: Row, names: set[str]) -> None:
    with pytest.raises(Invalid) as refused:
        load(MemberPatch, body)

    assert {name.split(".")[0] for name in refused.value.errors} == names
