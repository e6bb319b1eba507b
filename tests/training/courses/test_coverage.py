"""Tests which course sessions are available to each branch, nearby or remotely."""

from datetime import date
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.domain.tree import Tree
from services.training.courses.coverage import CoverageQuery, find_coverage, municipalities_within
from services.training.courses.models import Course
from services.training.enrolments.use_cases import cancel_session
from tests.support.typed_requests import request_of
from tests.training import factories

pytestmark = pytest.mark.usefixtures("fixed_now")

SOON = date(2026, 6, 10)
LATER = date(2026, 9, 1)


def covered(session: Session, tree: Tree, unit: str = "SE", **more: Any) -> dict[str, Any]:
    """Map each branch to its available course sessions, as (id, km, remote) tuples."""
    page = find_coverage(session, tree, request_of(CoverageQuery, {"unit": unit, **more}))
    return {
        each.unit: [(offer.session_id, offer.km, offer.remote) for offer in each.offers]
        for each in page.items
    }


def test_coverage_lists_sessions_within_distance_limit(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    lund = factories.plan_day(session, tree, basic_course, SOON, unit="1281").id

    # The session in Lund is in range of Malmö (1280) and Lund (1281), but not of Stockholm (0180).
    assert covered(session, tree) == {
        "0180": [],
        "1280": [(lund, 16, False)],
        "1281": [(lund, 0, False)],
    }
    assert covered(session, tree, within=15)["1280"] == []
    assert covered(session, tree, "0180", within=600) == {"0180": [(lund, 497, False)]}


def test_coverage_picks_earliest_session_at_nearest_place(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    factories.plan_day(session, tree, basic_course, LATER, unit="1280")
    first = factories.plan_day(session, tree, basic_course, SOON, unit="1280").id
    factories.plan_day(session, tree, basic_course, SOON, unit="1281")

    assert covered(session, tree, "1280") == {"1280": [(first, 0, False)]}


def test_distance_is_measured_to_venue_instead_of_organiser(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    course_session = factories.plan_day(
        session, tree, basic_course, SOON, unit="skane", place="1281"
    ).id
    factories.plan_day(session, tree, basic_course, SOON, unit="SE")

    assert covered(session, tree, "1281") == {"1281": [(course_session, 0, False)]}


@pytest.mark.parametrize(("mode", "place"), [("remote", False), ("hybrid", True)])
def test_remote_session_covers_every_branch(
    session: Session, tree: Tree, basic_course: Course, mode: str, place: bool
) -> None:
    course_session = factories.plan_day(
        session, tree, basic_course, SOON, unit="0180", mode=mode
    ).id

    there = [(course_session, 0, False)] if place else []
    assert covered(session, tree) == {
        "0180": [*there, (course_session, None, True)],
        "1280": [(course_session, None, True)],
        "1281": [(course_session, None, True)],
    }


def test_cancelled_and_started_sessions_are_excluded(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    cancel_session(session, factories.plan_day(session, tree, basic_course, SOON), "illness")
    factories.plan_day(session, tree, basic_course, date(2026, 6, 1))

    assert covered(session, tree, "1280") == {"1280": []}


def test_coverage_can_be_filtered_by_kind_or_course(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    academy = factories.course(session, tree, kind="academy")
    ids: list[UUID] = [
        factories.plan_day(session, tree, c, SOON).id for c in (academy, basic_course)
    ]

    assert covered(session, tree, "1280")["1280"] == [(each, 0, False) for each in ids]
    assert covered(session, tree, "1280", kind="academy")["1280"] == [(ids[0], 0, False)]
    assert covered(session, tree, "1280", course_id=basic_course.id)["1280"] == [(ids[1], 0, False)]


def test_courses_of_same_kind_are_listed_separately(session: Session, tree: Tree) -> None:
    circles = [factories.course(session, tree, kind="study_circle") for _ in range(2)]
    ids = {factories.plan_day(session, tree, each, SOON).id for each in circles}

    assert {offer[0] for offer in covered(session, tree, "1280")["1280"]} == ids


def test_unknown_municipality_has_no_neighbours() -> None:
    assert municipalities_within("9999", 100) == [(0, "9999")]
    assert len(municipalities_within("0180", 5000)) == 290
