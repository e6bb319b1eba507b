"""Tests for study plans, and for units that override the party's plan."""

from datetime import date
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.domain.tree import Tree
from infra.errors import Conflict, Invalid, NotFound
from services.training.courses.models import Course
from services.training.courses.study_plans import (
    PlannedCourseRequest,
    plan_of_unit,
    set_planned_sessions,
    term_of,
)
from services.training.enrolments.use_cases import cancel_session
from tests.support.typed_requests import request_of
from tests.training import factories

pytestmark = pytest.mark.usefixtures("fixed_now")


def set_plan(
    session: Session,
    tree: Tree,
    unit: str,
    planned_course: Course,
    sessions: int | None,
    **more: Any,
) -> None:
    """Set how many sessions of a course the unit plans for the period 2023 to 2026."""
    set_planned_sessions(
        session,
        tree,
        2026,
        unit,
        planned_course.id,
        request_of(PlannedCourseRequest, {"sessions": sessions, "level": None, **more}),
    )


def planned(
    session: Session, tree: Tree, unit: str, year: int = 2026
) -> dict[str, tuple[int, str]]:
    """Map each course title to a pair: (planned session count, unit that set the count)."""
    result = plan_of_unit(session, tree, year, unit)
    return {each.title: (each.sessions, each.said_by) for each in result}


def test_plan_for_branches_does_not_apply_to_other_levels(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    set_plan(session, tree, "SE", basic_course, 4, level="branch")

    assert planned(session, tree, "1280") == {"Grundkurs": (4, "SE")}
    assert planned(session, tree, "skane") == planned(session, tree, "SE") == {}
    (for_branches,) = plan_of_unit(session, tree, 2026, "SE", "branch")
    assert (for_branches.title, for_branches.sessions) == ("Grundkurs", 4)
    for unit in ("1280", "ssu"):
        with pytest.raises(Invalid):
            plan_of_unit(session, tree, 2026, unit, "district")
    assert plan_of_unit(session, tree, 2026, "ssu") == []


def test_lower_unit_overrides_inherited_plan(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    set_plan(session, tree, "SE", basic_course, 4, level="branch")
    set_plan(session, tree, "skane", basic_course, 6, level="branch")
    set_plan(session, tree, "1280", basic_course, 0)

    assert planned(session, tree, "1280") == {}
    assert planned(session, tree, "1281") == {"Grundkurs": (6, "skane")}
    assert planned(session, tree, "0180") == {"Grundkurs": (4, "SE")}


def test_clearing_override_restores_inherited_plan(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    set_plan(session, tree, "SE", basic_course, 4, level="branch")
    set_plan(session, tree, "1280", basic_course, 9)
    set_plan(session, tree, "1280", basic_course, None)
    set_plan(session, tree, "1280", basic_course, None)

    assert planned(session, tree, "1280") == {"Grundkurs": (4, "SE")}


def test_district_can_plan_separately_for_itself_and_branches(session: Session, tree: Tree) -> None:
    own = factories.course(session, tree, title="Skåne möts", unit="skane")
    set_plan(session, tree, "skane", own, 1)
    set_plan(session, tree, "skane", own, 2, level="branch")

    assert planned(session, tree, "skane") == {"Skåne möts": (1, "skane")}
    assert planned(session, tree, "1280") == {"Skåne möts": (2, "skane")}


def test_plan_covers_four_year_term_after_election(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    set_plan(session, tree, "SE", basic_course, 1)

    assert [year for year in range(2019, 2031) if planned(session, tree, "SE", year)] == [
        2023,
        2024,
        2025,
        2026,
    ]


def test_sessions_of_child_units_are_counted_towards_plan(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    set_plan(session, tree, "skane", basic_course, 3)
    for day, unit in (
        (date(2022, 12, 31), "1280"),
        (date(2023, 1, 1), "1280"),
        (date(2026, 6, 1), "1281"),
        (date(2026, 12, 31), "skane"),
        (date(2027, 1, 1), "skane"),
        (date(2026, 5, 1), "0180"),
    ):
        factories.plan_day(session, tree, basic_course, day, unit=unit)
    off = factories.plan_day(session, tree, basic_course, date(2026, 9, 1))
    cancel_session(session, off, "too_few")

    (result,) = plan_of_unit(session, tree, 2026, "skane")
    assert (result.held, result.to_come) == (2, 1)


def test_invalid_plan_raises_field_error(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    elsewhere = factories.course(session, tree, unit="0180")
    for unit, course, more, field in (
        ("1280", basic_course, {"level": "district"}, "level"),
        ("1280", elsewhere, {}, "course_id"),
        ("0181", basic_course, {}, "unit"),
        ("nowhere", basic_course, {}, "unit"),
        ("ssu", basic_course, {}, "unit"),
    ):
        with pytest.raises(Invalid) as refused:
            set_plan(session, tree, unit, course, 1, **more)
        assert list(refused.value.errors) == [field]
    for year in (2018, 2099):
        with pytest.raises(Invalid) as refused:
            term_of(year)
        assert list(refused.value.errors) == ["year"]
    with pytest.raises(NotFound):
        set_planned_sessions(
            session,
            tree,
            2026,
            "1280",
            uuid4(),
            request_of(PlannedCourseRequest, {"sessions": 1, "level": None}),
        )


def test_course_limit_per_plan_is_enforced(
    session: Session, tree: Tree, basic_course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.training.courses.study_plans.MAX_COURSES", 1)
    other = factories.course(session, tree, title="En till")
    set_plan(session, tree, "1280", basic_course, 1)
    set_plan(session, tree, "1280", basic_course, 2)

    with pytest.raises(Conflict):
        set_plan(session, tree, "1280", other, 1)
