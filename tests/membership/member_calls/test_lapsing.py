"""Tests for listing members whose fee has expired or expires soon."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID

import pytest

from infra import clock
from infra.database import Database
from infra.database.paging import Page
from infra.errors import Invalid
from infra.organisation.units import load_tree
from services.membership.lifecycle.use_cases import end_membership, rejoin_member
from services.membership.member_calls.queries import list_lapsing
from services.membership.member_calls.schemas import LapsingQuery
from services.membership.members.models import Member
from services.membership.members.schemas import LeaveRequest, MemberRequest, RejoinRequest
from services.membership.personal_data.vault import Vault
from services.membership.units.use_cases import lock_tree
from tests.membership.factories.members import create_members, join_request
from tests.typed_requests import request_of

TODAY = clock.today()


def paid_request(days: int | None, **changes: Any) -> MemberRequest:
    """Build a registration request for a member whose fee expires in this many days."""
    until = None if days is None else TODAY + timedelta(days=days)
    return join_request(paid_until=until, **changes)


def lapsing_page(database: Database, unit: str = "SE", **query: Any) -> Page[Member]:
    """Return a page of members whose fee has expired or expires soon."""
    whole = request_of(LapsingQuery, {"unit": unit, **query})
    with database.read_only() as session:
        return list_lapsing(session, load_tree(session), whole)


def ids(page: Page[Member]) -> list[UUID]:
    """Return the member ids on a page, in order."""
    return [member.id for member in page.items]


def test_members_are_listed_by_earliest_fee_expiry(database: Database, vault: Vault) -> None:
    soon, past, last, _, _, today = create_members(
        database,
        vault,
        paid_request(7),
        paid_request(-90),
        paid_request(30),
        paid_request(31),
        paid_request(None),
        paid_request(0),
    )

    assert ids(lapsing_page(database)) == [past, today, soon, last]


@pytest.mark.parametrize(("within", "expected"), [(0, 1), (6, 1), (7, 2), (366, 3)])
def test_list_is_limited_to_fees_expiring_within_given_days(
    database: Database, vault: Vault, within: int, expected: int
) -> None:
    create_members(database, vault, paid_request(0), paid_request(7), paid_request(200))

    assert len(ids(lapsing_page(database, within=within))) == expected


def test_list_covers_unit_and_its_descendants(database: Database, vault: Vault) -> None:
    malmo, solna = create_members(database, vault, paid_request(1), paid_request(2, unit="0184"))

    assert ids(lapsing_page(database, "1280")) == ids(lapsing_page(database, "skane")) == [malmo]
    assert ids(lapsing_page(database, "0184")) == [solna]
    assert ids(lapsing_page(database)) == [malmo, solna]
    assert ids(lapsing_page(database, "0180")) == []


def test_former_member_is_not_listed(database: Database, vault: Vault) -> None:
    gone, _ = create_members(database, vault, paid_request(1), paid_request(2))

    with database.transaction() as session:
        end_membership(session, gone, LeaveRequest(left_on=TODAY, reason="unpaid"))

    assert gone not in ids(lapsing_page(database))


def test_rejoined_member_without_payment_is_not_listed(database: Database, vault: Vault) -> None:
    (back,) = create_members(database, vault, paid_request(1))
    with database.transaction() as session:
        end_membership(session, back, LeaveRequest(left_on=TODAY, reason="unpaid"))
        request = RejoinRequest(unit="1280", joined_on=TODAY, source="digital")
        rejoin_member(session, lock_tree(session), back, request)

    assert ids(lapsing_page(database)) == []


def test_pagination_returns_every_member_once(database: Database, vault: Vault) -> None:
    # Many members share an expiry date, so the id must break ties.
    create_members(database, vault, *(paid_request(day % 3) for day in range(25)))
    whole = ids(lapsing_page(database))

    pieces: list[UUID] = []
    cursor = None
    while True:
        page = lapsing_page(database, limit=4, cursor=cursor)
        pieces += ids(page)
        cursor = page.next
        if cursor is None:
            break

    assert pieces == whole
    assert len(whole) == 25


@pytest.mark.parametrize("cursor", ["x", "W10", "WyIyMDI2LTAxLTAxIiw1XQ"])
def test_invalid_cursor_is_rejected(database: Database, cursor: str) -> None:
    with pytest.raises(Invalid) as refused:
        lapsing_page(database, cursor=cursor)

    assert set(refused.value.errors) == {"cursor"}


def test_member_paid_until_year_9999_is_not_listed(database: Database, vault: Vault) -> None:
    (member_id,) = create_members(database, vault, join_request(paid_until=date(9999, 12, 31)))

    assert member_id not in ids(lapsing_page(database, within=366))
