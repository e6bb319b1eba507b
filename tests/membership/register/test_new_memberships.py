"""Tests for the core write "a member joins": what is stored and published, and what is refused.

Unless a test says otherwise, `join_request()` describes a new person, born on 2 January 1980, who
joins Malmö's branch "1280" on 6 May 2024. That branch lies in the district "skane".
"""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from unittest.mock import ANY

import pytest
from sqlalchemy import text

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.schemas import UnionRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree, register_unit
from tests.membership.factories.members import (
    Row,
    count_members,
    join_request,
    leave,
    personal_number_of,
    published_events,
    register_member,
    register_members,
    unit_request,
)
from tests.membership.factories.prospects import create_prospect

TOMORROW = clock.today() + timedelta(days=1)
DAY_BEFORE_JOINING = date(2024, 5, 5)
DAY_AFTER_JOINING = date(2024, 5, 7)


def test_registration_stores_member_and_publishes_member_joined(
    database: Database, vault: Vault
) -> None:
    request = join_request()

    created = register_member(database, vault, request)
    member = created.value

    assert created.is_new
    assert member.unit == "1280"
    assert member.status == "member"
    assert published_events(database) == [
        (
            "member_joined",
            {
                "member_id": str(request.id),
                "unit": "1280",
                "joined_on": "2024-05-06",
                "source": "digital",
                "rejoined": False,
                "confirmed_at": ANY,
            },
        )
    ]


def test_registration_generates_missing_member_id(database: Database, vault: Vault) -> None:
    first = register_member(database, vault, join_request(id=None)).value
    second = register_member(database, vault, join_request(id=None)).value

    assert first.id != second.id


def test_replayed_registration_returns_stored_member(database: Database, vault: Vault) -> None:
    consent_at = datetime(2024, 5, 6, 12, tzinfo=UTC)
    union = UnionRequest(organisation="Kommunal", official=True, consent_at=consent_at)
    request = join_request(
        union=union,
        personal_number="198001021230",
        interests=["skola"],
        affiliations=["ssu"],
    )
    register_member(database, vault, request)

    # This is the same instant as 12:00 UTC, so the request is still the same.
    in_stockholm = replace(union, consent_at=datetime(2024, 5, 6, 14, tzinfo=clock.TIME_ZONE))
    again = register_member(database, vault, replace(request, union=in_stockholm))

    assert not again.is_new
    assert again.value.id == request.id
    assert len(published_events(database)) == 1


@pytest.mark.parametrize(
    "changed_field",
    [
        {"unit": "0114"},
        {"joined_on": DAY_AFTER_JOINING},
        {"source": "import"},
        {"member_number": "7"},
        {"name": "Åsa Ö"},
        {"email": None},
        {"phone": "+4681234567"},
        {"birth_date": None},
        {"personal_number": "198001021230"},
        {"interests": ["skola"]},
        {"competences": ["ekonomi"]},
        {"affiliations": ["ssu"]},
        {"paid_until": date(2025, 5, 6)},
    ],
)
def test_reusing_member_id_with_different_fields_conflicts(
    database: Database, vault: Vault, changed_field: Row
) -> None:
    request = join_request()
    register_member(database, vault, request)

    with pytest.raises(Conflict):
        register_member(database, vault, replace(request, **changed_field))

    assert len(published_events(database)) == 1


def test_replayed_registration_does_not_reactivate_former_member(
    database: Database, vault: Vault
) -> None:
    request = join_request()
    member = register_member(database, vault, request).value
    leave(database, member.id, date(2025, 1, 1), "unpaid")

    again = register_member(database, vault, request)

    assert again.value.status == "left"
    assert again.is_new is False


@pytest.mark.parametrize("code", ["nowhere", "SE", "skane"])
def test_member_cannot_join_unknown_or_non_local_unit(
    database: Database, vault: Vault, code: str
) -> None:
    with pytest.raises(Invalid) as refused:
        register_member(database, vault, join_request(unit=code))

    assert set(refused.value.errors) == {"unit"}
    assert count_members(database) == 0
    assert published_events(database) == []


def create_unit(database: Database, code: str, kind: str, parent: str) -> None:
    with database.transaction() as session:
        register_unit(session, lock_tree(session), unit_request(code, kind, parent))


@pytest.mark.parametrize("kind", ["association", "club"])
def test_member_can_join_unit_below_branch(database: Database, vault: Vault, kind: str) -> None:
    create_unit(database, "local", kind, parent="1280")

    assert register_member(database, vault, join_request(unit="local")).is_new


def test_member_cannot_join_side_organisation(database: Database, vault: Vault) -> None:
    create_unit(database, "youth", "side_organisation", parent="SE")

    with pytest.raises(Invalid):
        register_member(database, vault, join_request(unit="youth"))


def test_member_cannot_join_closed_unit(database: Database, vault: Vault) -> None:
    with database.transaction() as session:
        request = UnitPatch(on=clock.today(), open=False, name=None, parent=None)
        change_unit(session, lock_tree(session), "1280", request)

    with pytest.raises(Invalid) as refused:
        register_member(database, vault, join_request())

    assert refused.value.errors == {"unit": ["The unit is closed. Use an open one."]}


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"joined_on": TOMORROW}, "joined_on"),
        ({"birth_date": TOMORROW}, "birth_date"),
        ({"birth_date": DAY_AFTER_JOINING}, "joined_on"),
        # A personal number begins with the date of birth, here the day after joining.
        ({"birth_date": None, "personal_number": personal_number_of("20240507")}, "joined_on"),
        ({"paid_until": DAY_BEFORE_JOINING}, "paid_until"),
        (
            {
                "union": UnionRequest(
                    organisation="x", official=False, consent_at=clock.now() + timedelta(days=2)
                )
            },
            "union.consent_at",
        ),
    ],
)
def test_registration_rejects_impossible_dates(
    database: Database, vault: Vault, changes: Row, field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        register_member(database, vault, join_request(**changes))

    assert set(refused.value.errors) == {field}
    assert count_members(database) == 0


def test_personal_data_is_not_stored_in_plaintext(database: Database, vault: Vault) -> None:
    request = join_request(
        name="Sigbritt",
        personal_number="198001021230",
        union=UnionRequest(organisation="Kommunal", official=True, consent_at=clock.now()),
    )

    member = register_member(database, vault, request).value

    with database.read_only() as session:
        dump = repr(session.execute(text("SELECT * FROM member")).all())
        dump += repr(session.execute(text("SELECT * FROM outbox")).all())
    # The name, the starts of the e-mail address and the phone number, the personal number, the date
    # of birth and the union.
    for secret in ("Sigbritt", "asa.", "+4670", "19800102", "1980-01-02", "Kommunal"):
        assert secret not in dump
    assert vault.decrypt(member.personal)["name"] == "Sigbritt"


def test_batch_reports_outcome_of_each_item_in_order(database: Database, vault: Vault) -> None:
    stored = join_request()
    register_member(database, vault, stored)
    new = join_request()
    other_new = join_request()
    without_id = join_request(id=None)
    # Each case has a request, whether it creates a member, and the problem that refuses it.
    cases = [
        (stored, False, None),  # A replay of an earlier request.
        (new, True, None),
        (join_request(unit="skane"), False, Invalid),  # Nobody can join a district.
        (other_new, True, None),
        (new, False, None),  # A replay within the batch.
        (replace(stored, name="Other"), False, Conflict),  # The id of a stored member.
        (join_request(id=other_new.id, name="Other"), False, Conflict),  # An id from the batch.
        (without_id, True, None),
    ]

    outcomes = register_members(database, vault, [request for request, _, _ in cases])

    for outcome, (request, is_created, problem) in zip(outcomes, cases, strict=True):
        assert outcome.created == is_created
        assert (type(outcome.problem) if outcome.problem else None) is problem
        if request is not without_id:
            assert outcome.id == request.id
    members = [stored, new, other_new, without_id]
    assert count_members(database) == len(members)
    assert len(published_events(database)) == len(members)


def test_refused_item_leaves_its_prospect_to_a_later_item(database: Database, vault: Vault) -> None:
    stored = register_member(database, vault, join_request()).value
    prospect = create_prospect(database, vault)
    with_used_id = join_request(id=stored.id, prospect_id=prospect.id)
    valid = join_request(prospect_id=prospect.id)

    refused, accepted = register_members(database, vault, [with_used_id, valid])

    assert isinstance(refused.problem, Conflict)
    assert accepted.created


def test_replayed_batch_creates_nothing(database: Database, vault: Vault) -> None:
    batch = [join_request() for _ in range(20)]
    register_members(database, vault, batch)

    again = register_members(database, vault, batch)

    assert not any(outcome.created for outcome in again)
    assert all(outcome.problem is None for outcome in again)
    assert len(published_events(database)) == len(batch)


@pytest.mark.slow
def test_batch_registers_one_thousand_members(database: Database, vault: Vault) -> None:
    batch = [join_request(interests=["skola", "vård"]) for _ in range(1000)]

    outcomes = register_members(database, vault, batch)

    assert all(outcome.created for outcome in outcomes)
