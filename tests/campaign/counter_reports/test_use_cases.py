"""Tests for logging and voiding counter reports. Branch 0181 was closed on 1 January 2025."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.campaign.counter_reports.models import CounterReport
from services.campaign.counter_reports.queries import list_reports
from services.campaign.counter_reports.schemas import CounterReportRequest, CounterReportsQuery
from services.campaign.counter_reports.use_cases import log_reports, void_report
from services.campaign.members.changes import erase_members
from services.campaign.members.merges import merge_members
from tests.campaign.factories.outbox import published_events, published_names
from tests.support.own_counter import LEAFLETS

ROUND = CounterReportRequest(counter="leaflets", unit="1280", day=date(2025, 5, 1), count=400)


@pytest.fixture(autouse=True)
def leaflets(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(PROGRAMME.counters, "leaflets", LEAFLETS)


def reporters(session: Session) -> list[UUID | None]:
    return list(session.scalars(select(CounterReport.entered_by)))


def test_repeated_report_and_void_are_published_once(session: Session, tree: Tree) -> None:
    outcomes = [*log_reports(session, tree, [ROUND, ROUND]), *log_reports(session, tree, [ROUND])]
    report = session.get_one(CounterReport, ROUND.id)
    void_report(session, report)
    void_report(session, report)

    assert [outcome.status for outcome in outcomes] == ["created", "exists", "exists"]
    data = {"counter": "leaflets", "unit": "1280", "day": "2025-05-01", "count": 400}
    assert published_events(session) == [
        ("counter_report_logged", {"report_id": str(ROUND.id), **data}),
        ("counter_report_voided", {"report_id": str(ROUND.id), **data}),
    ]


@pytest.mark.parametrize(
    ("field", "value", "remedy"),
    [
        ("counter", "posters", "Use one of: leaflets."),
        ("counter", "conversations", "Use one of: leaflets."),
        ("unit", "0181", "Use an open unit."),
        ("day", date(9999, 1, 1), "Use today's date"),
    ],
)
def test_wrong_report_is_refused_and_stores_nothing(
    session: Session, tree: Tree, field: str, value: Any, remedy: str
) -> None:
    [outcome] = log_reports(session, tree, [replace(ROUND, **{field: value})])

    assert isinstance(outcome.problem, Invalid)
    assert remedy in outcome.problem.errors[field][0]
    assert reporters(session) == []
    assert published_names(session) == []


def test_report_of_a_removed_counter_can_be_repeated_listed_and_voided(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch
) -> None:
    log_reports(session, tree, [ROUND])
    monkeypatch.delitem(PROGRAMME.counters, "leaflets")

    repeated, new = log_reports(session, tree, [ROUND, replace(ROUND, id=uuid4())])
    [report] = list_reports(session, tree, CounterReportsQuery(unit="SE", counter="leaflets")).items
    void_report(session, report)

    assert repeated.status == "exists"
    assert new.status == "rejected"
    assert published_names(session) == ["counter_report_logged", "counter_report_voided"]


def test_erasure_forgets_the_reports_of_a_merged_duplicate(session: Session, tree: Tree) -> None:
    duplicate_id, member_id = uuid4(), uuid4()
    log_reports(session, tree, [ROUND], duplicate_id)
    merge_members(session, duplicate_id, member_id)
    assert reporters(session) == [duplicate_id]

    erase_members(session, [member_id])

    assert reporters(session) == [None]


def test_report_that_arrives_after_an_erasure_names_nobody(session: Session, tree: Tree) -> None:
    member_id = uuid4()
    erase_members(session, [member_id])
    log_reports(session, tree, [ROUND], member_id)
    assert reporters(session) == [None]
