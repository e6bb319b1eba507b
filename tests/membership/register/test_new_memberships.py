"""Tests for joining and leaving, including replays and encryption of personal data."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Any
from unittest.mock import ANY
from uuid import uuid4

import pytest
from sqlalchemy import text

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.database.queries import get_row
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import UnionRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree, register_unit
from services.membership.register.memberships import (
    DepartureRequest,
    TransferRequest,
    end_membership,
    transfer_member,
)
from tests.membership.concurrency import locked
from tests.membership.factories.members import (
    Row,
    clear_published,
    count_members,
    join_request,
    leave,
    personal_number_of,
    published_events,
    register_member,
    register_members,
    unit_request,
)

TOMORROW = clock.today() + timedelta(days=1)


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

    in_stockholm = replace(union, consent_at=datetime(2024, 5, 6, 14, tzinfo=clock.TIME_ZONE))
    again = register_member(database, vault, replace(request, union=in_stockholm))

    assert not again.is_new
    assert again.value.id == request.id
    assert len(published_events(database)) == 1


@pytest.mark.parametrize(
    "other",
    [
        {"unit": "0114"},
        {"joined_on": date(2024, 5, 7)},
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
    database: Database, vault: Vault, other: Row
) -> None:
    request = join_request()
    register_member(database, vault, request)

    with pytest.raises(Conflict):
        register_member(database, vault, replace(request, **other))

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


def test_member_can_join_clubs_and_associations_but_not_side_organisations(
    database: Database, vault: Vault
) -> None:
    kinds = [("a", "association", "1280"), ("c", "club", "1280"), ("s", "side_organisation", "SE")]
    with database.transaction() as session:
        for code, kind, parent in kinds:
            register_unit(session, lock_tree(session), unit_request(code, kind, parent))

    assert register_member(database, vault, join_request(unit="a")).is_new
    assert register_member(database, vault, join_request(unit="c")).is_new
    with pytest.raises(Invalid):
        register_member(database, vault, join_request(unit="s"))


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
        ({"birth_date": date(2024, 5, 7)}, "joined_on"),
        ({"birth_date": None, "personal_number": personal_number_of("20240507")}, "joined_on"),
        ({"paid_until": date(2024, 5, 5)}, "paid_until"),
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
    for secret in ("Sigbritt", "asa.", "+4670", "19800102", "1980-01-02", "Kommunal"):
        assert secret not in dump
    assert vault.decrypt(member.personal)["name"] == "Sigbritt"


def test_batch_reports_outcome_of_each_item_in_order(database: Database, vault: Vault) -> None:
    stored = join_request()
    twice = join_request()
    bad = join_request(unit="skane")
    reused_id = uuid4()
    register_member(database, vault, stored)
    batch = [
        stored,
        twice,
        bad,
        join_request(id=reused_id),
        twice,
        replace(stored, name="Other"),
        join_request(id=reused_id, name="Other"),
        join_request(id=None),
    ]

    outcomes = register_members(database, vault, batch)

    assert [o.created for o in outcomes] == [False, True, False, True, False, False, False, True]
    problems = [type(o.problem) if o.problem else None for o in outcomes]
    assert problems == [None, None, Invalid, None, None, Conflict, Conflict, None]
    assert [o.id for o in outcomes[:7]] == [row.id for row in batch[:7]]
    assert count_members(database) == 4
    assert len(published_events(database)) == 4


def test_replayed_batch_creates_nothing(database: Database, vault: Vault) -> None:
    batch = [join_request() for _ in range(20)]
    register_members(database, vault, batch)

    again = register_members(database, vault, batch)

    assert all(not o.created and o.problem is None for o in again)
    assert len(published_events(database)) == 20


@pytest.mark.slow
def test_batch_registers_one_thousand_members(database: Database, vault: Vault) -> None:
    batch = [join_request(interests=["skola", "vård"]) for _ in range(1000)]

    outcomes = register_members(database, vault, batch)

    assert all(outcome.created for outcome in outcomes)


def test_leaving_ends_membership_and_publishes_member_left(
    database: Database, vault: Vault
) -> None:
    member = register_member(database, vault, join_request()).value
    with database.transaction() as session:
        clear_published(session)

    updated = leave(database, member.id, date(2024, 9, 1), "own_request")
    left = updated.value

    assert updated.has_changed
    assert left.status == "left"
    assert left.left_on == date(2024, 9, 1)
    assert left.departure_reason == "own_request"
    data: dict[str, Any] = {"member_id": str(member.id), "unit": "1280", "left_on": "2024-09-01"}
    assert published_events(database) == [("member_left", {**data, "reason": "own_request"})]


def test_leaving_is_idempotent(database: Database, vault: Vault) -> None:
    member = register_member(database, vault, join_request()).value
    leave(database, member.id, date(2024, 9, 1), "unpaid")

    assert leave(database, member.id, date(2024, 9, 1), "unpaid").has_changed is False
    assert len(published_events(database)) == 2


@pytest.mark.parametrize(
    ("left_on", "reason"), [(date(2024, 9, 2), "unpaid"), (date(2024, 9, 1), "death")]
)
def test_leaving_again_with_different_date_or_reason_raises_conflict(
    database: Database, vault: Vault, left_on: date, reason: str
) -> None:
    member = register_member(database, vault, join_request()).value
    leave(database, member.id, date(2024, 9, 1), "unpaid")

    with pytest.raises(Conflict):
        leave(database, member.id, left_on, reason)


@pytest.mark.parametrize("left_on", [date(2024, 5, 5), TOMORROW])
def test_departure_date_must_be_between_join_date_and_today(
    database: Database, vault: Vault, left_on: date
) -> None:
    member = register_member(database, vault, join_request()).value

    with pytest.raises(Invalid) as refused:
        leave(database, member.id, left_on, "unpaid")

    assert set(refused.value.errors) == {"left_on"}
    assert len(published_events(database)) == 1


def test_member_can_leave_on_day_of_joining(database: Database, vault: Vault) -> None:
    member = register_member(database, vault, join_request()).value

    assert leave(database, member.id, date(2024, 5, 6), "death").has_changed


@pytest.mark.parametrize("status", ["erased", "merged"])
def test_erased_or_merged_member_cannot_leave_or_transfer(
    database: Database, vault: Vault, status: str
) -> None:
    member = register_member(database, vault, join_request()).value
    with database.transaction() as session:
        get_row(session, Member, member.id).status = status

    with pytest.raises(Conflict):
        leave(database, member.id, date(2024, 9, 1), "unpaid")
    request = TransferRequest(unit="0114", on=date(2024, 9, 1))
    with pytest.raises(Conflict), database.transaction() as session:
        transfer_member(session, lock_tree(session), locked(session, Member, member.id), request)

    assert len(published_events(database)) == 1


def test_ending_membership_of_unknown_member_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound), database.transaction() as session:
        end_membership(
            session,
            locked(session, Member, uuid4()),
            DepartureRequest(left_on=date(2024, 9, 1), reason="unpaid"),
        )
