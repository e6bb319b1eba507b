"""Tests for listing and summarising obligations."""

from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.event import listen
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.obligations.models import Obligation
from services.training.obligations.overdue import mark_overdue
from services.training.obligations.queries import export_rows, list_obligations
from services.training.obligations.schemas import ObligationsQuery, SummaryQuery, SummaryResponse
from services.training.obligations.summaries import summarise, summarise_children
from tests.support.typed_requests import request_of
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    deliver,
    elected,
    joined,
    left,
    offer_training,
)

QUERY: dict[str, Any] = {"unit": "SE", "kind": None, "status": None, "limit": 100, "cursor": None}


def test_list_is_sorted_by_deadline_across_pages(session: Session, tree: Tree) -> None:
    deliver(session, [joined(date(2026, 1, 1)), joined(date(2025, 12, 1), OTHER)])
    no_deadline = Obligation(
        id=uuid4(),
        member_id=OTHER,
        unit="1280",
        opened_in="1280",
        kind="leader_education",
        opened_on=date(2020, 1, 1),
        status="open",
        version=1,
    )
    session.add(no_deadline)
    session.flush()
    due_days = []
    cursor = None
    for _ in range(5):
        page = list_obligations(
            session, tree, request_of(ObligationsQuery, {**QUERY, "limit": 1, "cursor": cursor})
        )
        due_days += [obligation.due_on for obligation in page.items]
        cursor = page.next
    assert cursor is None
    assert due_days == [
        date(2026, 1, 1),
        date(2026, 2, 1),
        date(2026, 6, 1),
        date(2026, 7, 1),
        None,
    ]


def test_obligations_can_be_filtered_by_unit_kind_and_status(session: Session, tree: Tree) -> None:
    deliver(session, [joined(date(2026, 1, 1)), joined(date(2026, 1, 1), OTHER, unit="0180")])
    mark_overdue(session, date(2026, 3, 1), 500)

    def members(**change: Any) -> set[UUID]:
        page = list_obligations(session, tree, request_of(ObligationsQuery, {**QUERY, **change}))
        return {obligation.member_id for obligation in page.items}

    assert members() == {MEMBER, OTHER}
    assert members(unit="skane") == {MEMBER}
    assert members(status="overdue", kind=INTRODUCTION) == {MEMBER, OTHER}
    assert members(status="overdue", kind=EDUCATION) == set()
    assert members(unit="9999") == set()


@pytest.mark.parametrize("status", [None, "open"])
def test_listing_branch_obligations_uses_index_instead_of_sorting(
    session: Session, tree: Tree, status: str | None
) -> None:
    statements: list[tuple[str, Any]] = []
    listen(
        session.get_bind(),
        "before_cursor_execute",
        lambda _conn, _cursor, statement, given, *_: statements.append((statement, given)),
    )
    list_obligations(
        session, tree, request_of(ObligationsQuery, {**QUERY, "unit": "1280", "status": status})
    )
    [(statement, given)] = statements
    explained = session.connection().exec_driver_sql(f"EXPLAIN QUERY PLAN {statement}", given)
    plan = str(explained.all())
    assert "obligation_of_unit (unit=?)" in plan
    assert "TEMP B-TREE" not in plan


def test_summary_contains_counts_by_status_and_upcoming_deadlines(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch
) -> None:
    today = date(2026, 3, 1)
    monkeypatch.setattr(clock, "today", lambda: today)
    gone = uuid4()
    late = uuid4()
    elsewhere = uuid4()
    deliver(
        session,
        [
            joined(date(2026, 1, 20)),
            joined(date(2026, 2, 28), OTHER),
            joined(date(2026, 1, 1), gone),
            left(date(2026, 1, 2), gone),
            joined(date(2025, 12, 1), late, unit="1281"),
            joined(date(2026, 1, 20), elsewhere, unit="0180"),
        ],
    )
    for member_id in (MEMBER, late):
        offer_training(session, date(2026, 2, 1), INTRODUCTION, member_id)
    mark_overdue(session, today, 500)
    introductions = summarise(session, tree, SummaryQuery(unit="skane", kind=INTRODUCTION))
    assert introductions.open == 1
    assert introductions.met == 1
    assert summarise(session, tree, SummaryQuery(unit="skane", kind=None)) == SummaryResponse(
        unit="skane",
        open=4,
        overdue=0,
        met=1,
        met_late=1,
        cancelled=2,
        late=0,
        due_this_year=4,
        offered=2,
        took_part=0,
        on_time_share=0.5,
    )


def test_export_has_cancelled_obligations_only_if_asked(session: Session, tree: Tree) -> None:
    joins = [joined(date(2026, 1, 1)), joined(date(2026, 1, 1), OTHER)]
    deliver(session, [*joins, left(date(2026, 1, 2), OTHER)])

    def exported_members(**filters: str) -> set[UUID]:
        query = request_of(ObligationsQuery, {"unit": "SE", **filters})
        return {member_id for _, member_id, *_ in export_rows(session, tree, query).items}

    assert exported_members() == {MEMBER}
    assert exported_members(status="cancelled") == {OTHER}


def test_on_time_rate_is_none_without_obligations(session: Session, tree: Tree) -> None:
    summary = summarise(session, tree, SummaryQuery(unit="SE", kind=None))
    assert summary.on_time_share is None


def test_summaries_are_grouped_by_child_unit(session: Session, tree: Tree) -> None:
    today = date(2026, 3, 1)
    deliver(session, [joined(date(2026, 1, 1)), joined(date(2026, 1, 1), OTHER, unit="0180")])
    mark_overdue(session, today, 500)
    offer_training(session, today, EDUCATION, OTHER)

    parts = summarise_children(session, tree, SummaryQuery(unit="SE", kind=None))
    by_unit = {part.unit: part for part in parts}
    assert set(by_unit) == {"skane", "stockholms-lan"}
    skane = by_unit["skane"]
    north = by_unit["stockholms-lan"]
    assert skane.open == 1
    assert skane.overdue == 1
    assert skane.on_time_share == 0.0
    assert north.met == 1
    assert north.overdue == 1
    assert north.on_time_share == 0.5
    educations = summarise_children(session, tree, SummaryQuery(unit="skane", kind=EDUCATION))
    assert {part.unit: part.open for part in educations} == {"1280": 1, "1281": 0}


def test_obligations_at_district_level_get_separate_summary(session: Session, tree: Tree) -> None:
    deliver(session, [elected(date(2026, 1, 1), uuid4(), unit="skane")])
    query = {"unit": "skane", "kind": "leader_education"}

    parts = summarise_children(session, tree, request_of(SummaryQuery, query))
    assert {part.unit: part.open for part in parts} == {"1280": 0, "1281": 0, "skane": 1}


@pytest.mark.parametrize(
    ("stage", "deadlines"),
    [("late", [date(2026, 10, 14)]), ("due_this_year", [date(2026, 10, 15), date(2026, 12, 30)])],
)
def test_stage_selects_owed_members_by_deadline(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch, stage: str, deadlines: list[date]
) -> None:
    monkeypatch.setattr(clock, "today", lambda: date(2026, 10, 15))
    days = (date(2026, 4, 14), date(2026, 4, 15), date(2026, 6, 30), date(2026, 7, 1))
    deliver(session, [joined(day, uuid4()) for day in days])
    query = request_of(ObligationsQuery, {**QUERY, "kind": EDUCATION, "stage": stage})
    assert [owed.due_on for owed in list_obligations(session, tree, query).items] == deadlines
    assert getattr(summarise(session, tree, query), stage) == len(deadlines)
