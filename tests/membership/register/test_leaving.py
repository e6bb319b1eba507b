"""Tests for ending a membership: its event, replays, and the days that are refused.

`join_request()` describes a person who joins Malmö's branch "1280" on 6 May 2024.
"""

from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.database.queries import get_row
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.moves import TransferRequest, transfer_member
from tests.membership.concurrency import locked
from tests.membership.factories.members import (
    clear_published,
    join_request,
    leave,
    published_events,
    register_member,
)

TOMORROW = clock.today() + timedelta(days=1)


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
    assert len(published_events(database)) == 2  # One member_joined and one member_left.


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
    assert len(published_events(database)) == 1  # Only member_joined.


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

    assert len(published_events(database)) == 1  # Only member_joined.


def test_ending_membership_of_unknown_member_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound), database.transaction() as session:
        end_membership(
            session,
            locked(session, Member, uuid4()),
            DepartureRequest(left_on=date(2024, 9, 1), reason="unpaid"),
        )
