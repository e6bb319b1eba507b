from datetime import date, timedelta

import pytest
from sqlalchemy.orm import Session

from infra.domain.organisation.units import UnitMergeData
from infra.programme.tree import Tree
from services.training.enrolments.unit_merges import hand_over_courses
from services.training.obligations import queries, summaries
from services.training.obligations.schemas import ObligationsQuery, SummaryQuery
from tests.training import factories
from tests.training.factories import EDUCATION, NOW, deliver, joined, transferred


@pytest.mark.usefixtures("fixed_now")
def test_successor_gets_courses_and_unfinished_sessions(session: Session, tree: Tree) -> None:
    course = factories.course(session, tree, unit="1280")
    day = NOW.date()
    coming = factories.plan_day(session, tree, course, day)
    running = factories.plan(session, tree, course, starts_at=NOW - timedelta(days=20))
    unrecorded, recorded, cancelled = (
        factories.plan_day(session, tree, course, day - timedelta(days=1)) for _ in range(3)
    )
    cancelled.cancel("weather")
    for held, member_id in zip((running, recorded), factories.people(2), strict=True):
        factories.join(session, member_id)
        factories.record_completion(session, held, member_id, day)

    hand_over_courses(session, UnitMergeData(code="1280", into="1281", merged_on=day))

    assert {record.unit for record in (course, coming, running, unrecorded)} == {"1281"}
    assert {course_session.unit for course_session in (recorded, cancelled)} == {"1280"}


def test_obligation_of_earlier_year_counts_in_old_unit(session: Session) -> None:
    deliver(session, [joined(date(2025, 1, 10))])

    deliver(session, [transferred(date(2026, 2, 1), "1281")])

    assert factories.get_obligation(session, EDUCATION).unit == "1281"
    assert {data["unit"] for _, data in factories.published(session, EDUCATION)} == {"1280"}


def test_removed_obligation_is_neither_listed_nor_counted(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch
) -> None:
    deliver(session, [joined(date(2025, 1, 10))])
    monkeypatch.setattr(queries, "OBLIGATION_KINDS", (EDUCATION,))
    monkeypatch.setattr(summaries, "OBLIGATION_KINDS", (EDUCATION,))

    listed = queries.list_obligations(session, tree, ObligationsQuery(unit="SE")).items
    summary = summaries.summarise(session, tree, SummaryQuery(unit="SE"))

    assert [obligation.kind for obligation in listed] == [EDUCATION]
    assert summary.open + summary.overdue == 1
