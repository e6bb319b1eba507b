"""Tests for listing and dismissing pairs of probable duplicates."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, Invalid
from services.membership.member_details.identities import MAX_SHARING, erase_identity_indexes
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.merging.duplicates import REASONS, PairsQuery, list_duplicates
from services.membership.register.merging.stored_pairs import DifferentRequest, dismiss_duplicate
from services.membership.register.new_memberships import join_all
from tests.membership.concurrency import locked
from tests.membership.factories.members import join_request, personal_number_of

pytestmark = pytest.mark.slow

FAMILY = {"email": "familjen@example.se"}
ANYWHERE = str


def join_all_in(session: Session, vault: Vault, *requests: MemberRequest) -> list[UUID]:
    """Register the members and return their sorted ids."""
    outcomes = join_all(session, lock_tree(session), requests, vault)
    assert all(outcome.created for outcome in outcomes)
    return sorted(outcome.id for outcome in outcomes)


def duplicate_pairs(session: Session, unit: str = "SE", limit: int = 100) -> list[tuple[Any, ...]]:
    """Return (first id, second id, reasons) for each probable duplicate pair in the unit."""
    rows: list[tuple[Any, ...]] = []
    query = PairsQuery(unit=unit, limit=limit, cursor=None)
    tree = lock_tree(session)
    while True:
        page = list_duplicates(session, tree, query)
        assert len(page.items) <= limit
        for pair in page.items:
            reasons = [name for name in REASONS if getattr(pair, name)]
            rows.append((pair.first, pair.second, reasons))
        if page.next is None:
            return rows
        query = replace(query, cursor=page.next)


@pytest.mark.parametrize(
    ("same", "reason"),
    [
        ({"email": "familjen@example.se"}, "email"),
        ({"phone": "+4681234567"}, "phone"),
        ({"name": "Anna Andersson", "birth_date": date(1980, 1, 2)}, "name_and_birth_date"),
    ],
)
def test_members_with_matching_details_are_listed_as_duplicates(
    session: Session, vault: Vault, same: dict[str, Any], reason: str
) -> None:
    first, second = join_all_in(session, vault, join_request(**same), join_request(**same))
    join_all_in(
        session, vault, join_request(), join_request(name="Anna Andersson", birth_date=None)
    )

    assert duplicate_pairs(session) == [(first, second, [reason])]


def test_duplicate_check_derives_birth_date_from_personal_number(
    session: Session, vault: Vault
) -> None:
    by_number = {"birth_date": None, "personal_number": personal_number_of("19800102")}
    requests = join_request(name="Anna Andersson"), join_request(name="Anna Andersson", **by_number)
    first, second = join_all_in(session, vault, *requests)

    assert duplicate_pairs(session) == [(first, second, ["name_and_birth_date"])]


def test_members_with_different_personal_numbers_are_no_pair(
    session: Session, vault: Vault
) -> None:
    numbers = (personal_number_of("19800102"), personal_number_of("19800103"))
    couple = (join_request(**FAMILY, birth_date=None, personal_number=number) for number in numbers)
    join_all_in(session, vault, *couple)
    assert duplicate_pairs(session) == []

    join_all_in(session, vault, join_request(**FAMILY))
    assert len(duplicate_pairs(session)) == 2


def test_pair_is_listed_once_with_all_reasons(session: Session, vault: Vault) -> None:
    same = {**FAMILY, "phone": "+4681234567"}
    first, second = join_all_in(session, vault, join_request(**same), join_request(**same))

    assert duplicate_pairs(session) == [(first, second, ["email", "phone"])]


def test_three_duplicates_give_three_pairs_at_any_page_size(session: Session, vault: Vault) -> None:
    one, two, three = join_all_in(session, vault, *(join_request(**FAMILY) for _ in range(3)))

    pairs = [(one, two, ["email"]), (one, three, ["email"]), (two, three, ["email"])]
    for limit in (1, 2, 3, 100):
        assert duplicate_pairs(session, limit=limit) == pairs


def test_contact_details_shared_by_too_many_members_are_ignored(
    session: Session, vault: Vault
) -> None:
    join_all_in(session, vault, *(join_request(**FAMILY) for _ in range(MAX_SHARING)))
    assert len(duplicate_pairs(session)) == MAX_SHARING * (MAX_SHARING - 1) // 2

    join_all_in(session, vault, join_request(**FAMILY))
    assert duplicate_pairs(session) == []


def test_members_of_other_units_do_not_affect_duplicate_list(
    session: Session, vault: Vault
) -> None:
    join_all_in(session, vault, *(join_request(**FAMILY) for _ in range(MAX_SHARING)))
    before = duplicate_pairs(session, "1280")

    join_all_in(session, vault, join_request(**FAMILY, unit="0114"))

    assert len(before) == MAX_SHARING * (MAX_SHARING - 1) // 2
    assert duplicate_pairs(session, "1280") == before


def test_pair_is_listed_only_if_unit_contains_both_members(session: Session, vault: Vault) -> None:
    here = join_all_in(session, vault, join_request(**FAMILY), join_request(**FAMILY, unit="1281"))
    join_all_in(session, vault, join_request(**FAMILY, unit="0114"))

    assert len(duplicate_pairs(session)) == 3
    assert duplicate_pairs(session, "skane") == [(*here, ["email"])]
    assert duplicate_pairs(session, "1280") == []
    assert duplicate_pairs(session, "stockholms-lan") == []


def test_former_member_can_be_listed_as_duplicate(session: Session, vault: Vault) -> None:
    pair = join_all_in(session, vault, join_request(**FAMILY), join_request(**FAMILY))
    end_membership(
        session,
        locked(session, Member, pair[0]),
        DepartureRequest(left_on=date(2024, 9, 1), reason="unpaid"),
    )

    assert duplicate_pairs(session) == [(*pair, ["email"])]


def test_member_with_erased_indexes_is_not_listed(session: Session, vault: Vault) -> None:
    pair = join_all_in(session, vault, join_request(**FAMILY), join_request(**FAMILY))
    erase_identity_indexes(session, pair[1])

    assert duplicate_pairs(session) == []


def dismiss(session: Session, first: UUID, second: UUID, reach: Any = ANYWHERE) -> None:
    """Mark two suspected duplicates as different people."""
    dismiss_duplicate(session, DifferentRequest(first=first, second=second), reach)


def test_dismissed_pair_is_no_longer_listed(session: Session, vault: Vault) -> None:
    one, two, three = join_all_in(session, vault, *(join_request(**FAMILY) for _ in range(3)))

    dismiss(session, three, one)
    dismiss(session, one, three)

    assert duplicate_pairs(session) == [(one, two, ["email"]), (two, three, ["email"])]


def test_dismiss_rejects_unknown_or_identical_ids(session: Session, vault: Vault) -> None:
    one, two = join_all_in(session, vault, join_request(**FAMILY), join_request(**FAMILY))

    for first, second, field in (
        (one, uuid4(), "second"),
        (uuid4(), two, "first"),
        (one, one, "second"),
    ):
        with pytest.raises(Invalid) as refused:
            dismiss(session, first, second)
        assert set(refused.value.errors) == {field}
    assert len(duplicate_pairs(session)) == 1


def test_dismiss_requires_access_to_both_members(session: Session, vault: Vault) -> None:
    one, two = join_all_in(
        session, vault, join_request(**FAMILY), join_request(**FAMILY, unit="0114")
    )

    def reach(unit: str) -> None:
        if unit != "1280":
            raise Forbidden

    for pair in ((one, two), (two, one)):
        with pytest.raises(Forbidden):
            dismiss(session, *pair, reach)
    assert len(duplicate_pairs(session)) == 1
