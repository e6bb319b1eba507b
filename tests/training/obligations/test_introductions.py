"""Tests opening introduction course obligations for existing members in bulk."""

from datetime import date
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.obligations.schemas import OpeningRequest
from services.training.obligations.use_cases import open_introductions
from tests.support.typed_requests import request_of
from tests.training.factories import (
    INTRODUCTION,
    MEMBER,
    OTHER,
    deliver,
    get_obligation,
    joined,
    left,
    obligation_statuses,
    published,
    transferred,
)

LONG_AGO = date(2001, 5, 1)
TODAY = date(2026, 8, 31)


@pytest.fixture(autouse=True)
def today(monkeypatch: pytest.MonkeyPatch) -> None:
    """Set today to 31 August, so that adding a month must clamp to 30 September."""
    monkeypatch.setattr(clock, "today", lambda: TODAY)


def opened(session: Session, tree: Tree, limit: int = 500, **change: Any) -> int:
    """Open introduction obligations for members who joined before 2020. Returns the count."""
    fields = {"unit": "SE", "joined_before": date(2020, 1, 1), **change}
    return open_introductions(session, tree, request_of(OpeningRequest, fields), limit).changed


def test_introduction_obligation_is_due_one_month_after_being_opened(
    session: Session, tree: Tree
) -> None:
    deliver(session, [joined(LONG_AGO, source="import")])

    assert opened(session, tree) == 1
    owed = get_obligation(session, INTRODUCTION)
    assert owed.opened_on == LONG_AGO
    assert owed.due_on == date(2026, 9, 30)
    assert owed.status == "open"
    assert [name for name, _ in published(session, INTRODUCTION)] == ["obligation_opened"]
    assert opened(session, tree) == 0


def test_introductions_are_opened_in_batches(session: Session, tree: Tree) -> None:
    deliver(
        session, [joined(LONG_AGO, member_id, source="import") for member_id in (MEMBER, OTHER)]
    )

    assert [opened(session, tree, limit=1) for _ in range(3)] == [1, 1, 0]


def test_ineligible_members_get_no_introduction_obligation(session: Session, tree: Tree) -> None:
    deliver(session, [joined(date(2026, 1, 1)), joined(LONG_AGO, OTHER, source="import")])
    assert opened(session, tree, unit="0180") == 0
    deliver(session, [left(date(2025, 1, 1), OTHER)])

    assert opened(session, tree) == 0
    assert obligation_statuses(session)[INTRODUCTION] == "open"


def test_former_member_gets_no_introduction_obligation(session: Session, tree: Tree) -> None:
    deliver(session, [joined(LONG_AGO, source="import")])
    deliver(session, [left(date(2026, 8, 2))])

    fields = {"unit": "SE", "joined_before": date(2020, 1, 1)}
    batch = open_introductions(session, tree, request_of(OpeningRequest, fields))
    assert batch.selected == 0
    assert batch.changed == 0


def test_introduction_obligation_reflects_transfer_and_departure(
    session: Session, tree: Tree
) -> None:
    moved = date(2020, 1, 1)
    deliver(session, [joined(LONG_AGO, source="import"), transferred(moved, "0180")])
    assert [opened(session, tree, unit=unit) for unit in ("1280", "0180")] == [0, 1]

    assert get_obligation(session, INTRODUCTION).unit == "0180"
    deliver(session, [left(date(2021, 1, 1))])
    assert obligation_statuses(session)[INTRODUCTION] == "cancelled"


@pytest.mark.parametrize(
    ("field", "value"),
    [("unit", "9999"), ("unit", "0181"), ("joined_before", date(2026, 9, 1))],
)
def test_introductions_cannot_be_opened_with_invalid_unit_or_date(
    session: Session, tree: Tree, field: str, value: Any
) -> None:
    with pytest.raises(Invalid) as refused:
        opened(session, tree, **{field: value})
    assert list(refused.value.errors) == [field]
