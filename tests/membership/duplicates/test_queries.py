"""Tests for listing and dismissing pairs of probable duplicates."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.database import Database
from infra.errors import Forbidden, Invalid
from infra.validation.query_strings import UnitPageQuery
from services.membership.duplicates.merge import dismiss_duplicate
from services.membership.duplicates.models import REASONS
from services.membership.duplicates.queries import MAX_SHARING, list_duplicates
from services.membership.duplicates.schemas import DifferentRequest
from services.membership.lifecycle.joins import join_all
from services.membership.lifecycle.use_cases import end_membership
from services.membership.members.identity_indexes import erase_identity_indexes
from services.membership.members.schemas import LeaveRequest, MemberRequest
from services.membership.personal_data.vault import Vault
from services.membership.units.use_cases import lock_tree
from tests.membership.sample_members import joining, number_of

FAMILY = {"email": "familjen@example.se"}
ANYWHERE = str


@pytest.fixture
def session(database: Database) -> Iterator[Session]:
    """An open transaction on a database with the national unit tree."""
    with database.transaction() as session:
        yield session


def join(session: Session, vault: Vault, *requests: MemberRequest) -> list[UUID]:
    """Register the members and return their sorted ids."""
    outcomes = join_all(session, lock_tree(session), requests, vault)
    assert all(outcome.created for outcome in outcomes)
    return sorted(outcome.id for outcome in outcomes)


def listed(session: Session, unit: str = "SE", limit: int = 100) -> list[tuple[Any, ...]]:
    """Return (first, second, reasons) for all of a unit's pairs, across all pages."""
    rows: list[tuple[Any, ...]] = []
    query = UnitPageQuery(unit=unit, limit=limit, cursor=None)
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
def test_members_sharing_a_detail_are_listed_as_pair(
    session: Session, vault: Vault, same: dict[str, Any], reason: str
) -> None:
    first, second = join(session, vault, joining(**same), joining(**same))
    join(session, vault, joining(), joining(name="Anna Andersson", birth_date=None))

    assert listed(session) == [(first, second, [reason])]


def test_birth_date_is_matched_against_personal_number(session: Session, vault: Vault) -> None:
    by_number = {"birth_date": None, "personal_number": number_of("19800102")}
    requests = joining(name="Anna Andersson"), joining(name="Anna Andersson", **by_number)
    first, second = join(session, vault, *requests)

    assert listed(session) == [(first, second, ["name_and_birth_date"])]


def test_pair_is_listed_once_with_all_reasons(session: Session, vault: Vault) -> None:
    same = {**FAMILY, "phone": "+4681234567"}
    first, second = join(session, vault, joining(**same), joining(**same))

    assert listed(session) == [(first, second, ["email", "phone"])]


def test_three_duplicates_give_three_pairs_at_any_page_size(session: Session, vault: Vault) -> None:
    one, two, three = join(session, vault, *(joining(**FAMILY) for _ in range(3)))

    pairs = [(one, two, ["email"]), (one, three, ["email"]), (two, three, ["email"])]
    for limit in (1, 2, 3, 100):
        assert listed(session, limit=limit) == pairs


def test_value_shared_by_too_many_members_is_ignored(session: Session, vault: Vault) -> None:
    join(session, vault, *(joining(**FAMILY) for _ in range(MAX_SHARING)))
    assert len(listed(session)) == MAX_SHARING * (MAX_SHARING - 1) // 2

    join(session, vault, joining(**FAMILY))
    assert listed(session) == []


def test_sharing_limit_ignores_members_of_other_units(session: Session, vault: Vault) -> None:
    join(session, vault, *(joining(**FAMILY) for _ in range(MAX_SHARING)))
    before = listed(session, "1280")

    join(session, vault, joining(**FAMILY, unit="0114"))

    assert len(before) == MAX_SHARING * (MAX_SHARING - 1) // 2
    assert listed(session, "1280") == before


def test_pair_is_listed_only_if_unit_contains_both_members(session: Session, vault: Vault) -> None:
    here = join(session, vault, joining(**FAMILY), joining(**FAMILY, unit="1281"))
    join(session, vault, joining(**FAMILY, unit="0114"))

    assert len(listed(session)) == 3
    assert listed(session, "skane") == [(*here, ["email"])]
    assert listed(session, "1280") == []
    assert listed(session, "stockholms-lan") == []


def test_former_member_can_be_listed_as_duplicate(session: Session, vault: Vault) -> None:
    pair = join(session, vault, joining(**FAMILY), joining(**FAMILY))
    end_membership(session, pair[0], LeaveRequest(left_on=date(2024, 9, 1), reason="unpaid"))

    assert listed(session) == [(*pair, ["email"])]


def test_member_with_erased_indexes_is_not_listed(session: Session, vault: Vault) -> None:
    pair = join(session, vault, joining(**FAMILY), joining(**FAMILY))
    erase_identity_indexes(session, pair[1])

    assert listed(session) == []


def tell_apart(session: Session, first: UUID, second: UUID, reach: Any = ANYWHERE) -> None:
    """Dismiss the pair as two different people."""
    dismiss_duplicate(session, DifferentRequest(first=first, second=second), reach)


def test_dismissed_pair_is_no_longer_listed(session: Session, vault: Vault) -> None:
    one, two, three = join(session, vault, *(joining(**FAMILY) for _ in range(3)))

    tell_apart(session, three, one)
    tell_apart(session, one, three)

    assert listed(session) == [(one, two, ["email"]), (two, three, ["email"])]


def test_dismiss_rejects_unknown_or_identical_ids(session: Session, vault: Vault) -> None:
    one, two = join(session, vault, joining(**FAMILY), joining(**FAMILY))

    for first, second, field in (
        (one, uuid4(), "second"),
        (uuid4(), two, "first"),
        (one, one, "second"),
    ):
        with pytest.raises(Invalid) as refused:
            tell_apart(session, first, second)
        assert set(refused.value.errors) == {field}
    assert len(listed(session)) == 1


def test_dismiss_requires_access_to_both_members(session: Session, vault: Vault) -> None:
    one, two = join(session, vault, joining(**FAMILY), joining(**FAMILY, unit="0114"))

    def reach(unit: str) -> None:
        if unit != "1280":
            raise Forbidden

    for pair in ((one, two), (two, one)):
        with pytest.raises(Forbidden):
            tell_apart(session, *pair, reach)
    assert len(listed(session)) == 1
