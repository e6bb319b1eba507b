"""Tests for former members who rejoin, and for the history of their memberships."""

from dataclasses import replace
from datetime import date, timedelta
from itertools import pairwise
from typing import Any
from unittest.mock import ANY
from uuid import uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database, Updated
from infra.database.queries import get_row
from infra.localisation import clock
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import PastMembership
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.new_memberships import join
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from tests.membership.concurrency import locked
from tests.membership.factories.members import (
    Row,
    clear_published,
    join_request,
    leave,
    published_events,
    seed_member,
    transfer,
)

LEFT = date(2024, 9, 1)
BACK = date(2025, 2, 3)
TOMORROW = clock.today() + timedelta(days=1)


@pytest.fixture
def former_member(database: Database, vault: Vault) -> Member:
    """A former member of Malmö who joined in May 2024 and left in September 2024."""
    recruiter = seed_member(database, vault)
    with database.transaction() as session:
        request = join_request(paid_until=date(2024, 12, 31), recruited_by=recruiter)
        created = join(session, lock_tree(session), request, vault).value
        clear_published(session)
    leave(database, created.id, LEFT, "unpaid")
    with database.transaction() as session:
        clear_published(session)
    return created


def rejoin(database: Database, former_member: Member, **changes: Any) -> Updated[Member]:
    """Make the former member a member again. Keyword arguments override request fields."""
    request = replace(RejoinRequest(unit="0114", joined_on=BACK, source="recruiter"), **changes)
    with database.transaction() as session:
        tree = lock_tree(session)
        return rejoin_member(session, tree, locked(session, Member, former_member.id), request)


def past_memberships(database: Database, former_member: Member) -> list[PastMembership]:
    """Return the member's past memberships, oldest first."""
    query = select(PastMembership).where(PastMembership.member_id == former_member.id)
    with database.read_only() as session:
        return list(session.scalars(query.order_by(PastMembership.number)))


def test_rejoin_event_includes_previous_leaving_date(
    database: Database, former_member: Member
) -> None:
    updated = rejoin(database, former_member)
    back = updated.value

    assert updated.has_changed
    assert back.status == "member"
    assert back.unit == "0114"
    assert back.joined_unit == "0114"
    assert back.joined_on == BACK
    assert back.source == "recruiter"
    assert back.previous_left_on == LEFT
    assert back.left_on is None
    assert back.departure_reason is None
    assert back.moved_on is None
    assert back.paid_until == date(2024, 12, 31)
    assert published_events(database) == [
        (
            "member_joined",
            {
                "member_id": str(former_member.id),
                "unit": "0114",
                "joined_on": "2025-02-03",
                "source": "recruiter",
                "rejoined": True,
                "confirmed_at": ANY,
                "previous_left_on": "2024-09-01",
            },
        )
    ]


def test_rejoin_stores_previous_membership(database: Database, vault: Vault) -> None:
    with database.transaction() as session:
        tree = lock_tree(session)
        created = join(session, tree, join_request(source="union"), vault).value
    transfer(database, created.id, "0115", date(2024, 7, 1))
    leave(database, created.id, LEFT, "own_request")
    rejoin(database, created)

    (first,) = past_memberships(database, created)

    assert first.number == 1
    assert first.source == "union"
    assert first.reason == "own_request"
    assert first.unit == "1280"
    assert first.joined_on == date(2024, 5, 6)
    assert first.left_unit == "0115"
    assert first.left_on == LEFT


def test_rejoin_is_idempotent(database: Database, former_member: Member) -> None:
    rejoin(database, former_member)

    again = rejoin(database, former_member)

    assert again.value.status == "member"
    assert again.has_changed is False
    assert len(past_memberships(database, former_member)) == len(published_events(database)) == 1


@pytest.mark.parametrize(
    "other", [{"unit": "0115"}, {"joined_on": BACK + timedelta(days=1)}, {"source": "union"}]
)
def test_second_rejoin_with_different_fields_conflicts(
    database: Database, former_member: Member, other: Row
) -> None:
    rejoin(database, former_member)

    with pytest.raises(Conflict):
        rejoin(database, former_member, **other)

    assert len(published_events(database)) == 1


def test_member_who_never_left_cannot_rejoin(database: Database, vault: Vault) -> None:
    with database.transaction() as session:
        created = join(session, lock_tree(session), join_request(), vault).value

    with pytest.raises(Conflict):
        rejoin(database, created, unit="1280", joined_on=date(2024, 5, 6), source="digital")


@pytest.mark.parametrize("status", ["erased", "merged"])
def test_erased_or_merged_member_cannot_rejoin(
    database: Database, former_member: Member, status: str
) -> None:
    with database.transaction() as session:
        get_row(session, Member, former_member.id).status = status

    with pytest.raises(Conflict):
        rejoin(database, former_member)

    assert published_events(database) == []


def test_unknown_member_cannot_rejoin(database: Database) -> None:
    with pytest.raises(NotFound):
        rejoin(database, Member(id=uuid4()))


@pytest.mark.parametrize("reason", DEPARTURE_REASONS)
def test_member_can_rejoin_regardless_of_reason_for_leaving(
    database: Database, vault: Vault, reason: str
) -> None:
    with database.transaction() as session:
        created = join(session, lock_tree(session), join_request(), vault).value
    leave(database, created.id, LEFT, reason)

    assert rejoin(database, created).has_changed


@pytest.mark.parametrize("day", [LEFT - timedelta(days=1), TOMORROW])
def test_rejoin_date_must_be_between_leaving_date_and_today(
    database: Database, former_member: Member, day: date
) -> None:
    with pytest.raises(Invalid) as refused:
        rejoin(database, former_member, joined_on=day)

    assert set(refused.value.errors) == {"joined_on"}
    assert past_memberships(database, former_member) == []
    assert published_events(database) == []


@pytest.mark.parametrize("unit", ["nowhere", "SE", "skane"])
def test_member_cannot_rejoin_unknown_or_non_local_unit(
    database: Database, former_member: Member, unit: str
) -> None:
    with pytest.raises(Invalid) as refused:
        rejoin(database, former_member, unit=unit)

    assert set(refused.value.errors) == {"unit"}


def test_member_can_rejoin_on_day_of_leaving(database: Database, former_member: Member) -> None:
    assert rejoin(database, former_member, joined_on=LEFT).has_changed


def test_member_cannot_leave_twice_on_same_day(database: Database, former_member: Member) -> None:
    rejoin(database, former_member, joined_on=LEFT)

    with pytest.raises(Invalid) as refused:
        leave(database, former_member.id, LEFT, "death")
    assert set(refused.value.errors) == {"left_on"}
    assert leave(database, former_member.id, LEFT + timedelta(days=1), "death").has_changed


def test_replaying_old_departure_request_does_not_end_current_membership(
    database: Database, former_member: Member
) -> None:
    rejoin(database, former_member, joined_on=LEFT)

    assert leave(database, former_member.id, LEFT, "unpaid").has_changed is False

    with database.read_only() as session:
        assert get_row(session, Member, former_member.id).status == "member"


def test_replaying_old_rejoin_request_does_not_start_new_membership(
    database: Database, former_member: Member
) -> None:
    rejoin(database, former_member)
    leave(database, former_member.id, BACK + timedelta(days=9), "unpaid")
    assert rejoin(database, former_member).has_changed is False

    rejoin(database, former_member, joined_on=BACK + timedelta(days=20))
    leave(database, former_member.id, BACK + timedelta(days=30), "unpaid")
    again = rejoin(database, former_member)

    assert again.value.status == "left"
    assert again.has_changed is False
    assert [
        past_membership.number for past_membership in past_memberships(database, former_member)
    ] == [1, 2]


def test_member_can_leave_and_rejoin_repeatedly(database: Database, former_member: Member) -> None:
    day = LEFT
    for _ in range(5):
        day += timedelta(days=30)
        rejoin(database, former_member, joined_on=day)
        day += timedelta(days=30)
        leave(database, former_member.id, day, "unpaid")

    memberships = past_memberships(database, former_member)
    events = published_events(database)

    assert [past_membership.number for past_membership in memberships] == [1, 2, 3, 4, 5]
    assert all(a.left_on <= b.joined_on for a, b in pairwise(memberships))
    assert [name for name, _ in events] == ["member_joined", "member_left"] * 5
    left = [LEFT.isoformat(), *(data["left_on"] for name, data in events if "left" in name)]
    assert [data["previous_left_on"] for name, data in events if "joined" in name] == left[:-1]


def test_registration_stays_idempotent_after_member_rejoins(
    database: Database, vault: Vault
) -> None:
    request = join_request()
    with database.transaction() as session:
        created = join(session, lock_tree(session), request, vault).value
    leave(database, created.id, LEFT, "unpaid")
    rejoin(database, created)

    with database.transaction() as session:
        again = join(session, lock_tree(session), request, vault)

    assert again.value.unit == "0114"
    assert again.value.joined_on == BACK
    assert again.is_new is False


def test_transfer_cannot_be_dated_before_rejoin(database: Database, former_member: Member) -> None:
    rejoin(database, former_member)

    with pytest.raises(Invalid) as refused:
        transfer(database, former_member.id, "1280", BACK - timedelta(days=1))
    moved = transfer(database, former_member.id, "1280", BACK).value

    assert set(refused.value.errors) == {"on"}
    assert moved.unit == "1280"
    assert moved.joined_unit == "0114"
