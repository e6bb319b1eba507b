"""Tests for finding each branch's nearest and remote course sessions."""

from datetime import UTC, date, datetime
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.organisation.tree import Tree
from services.training.courses.models import Course
from services.training.coverage.distances import municipalities_within
from services.training.coverage.queries import find_coverage
from services.training.coverage.schemas import CoverageQuery
from services.training.enrolments.use_cases import cancel_session
from tests.training import sample_courses
from tests.typed_requests import request_of

SOON = date(2026, 6, 10)
LATER = date(2026, 9, 1)


@pytest.fixture(autouse=True)
def _now(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "now", lambda: datetime(2026, 6, 1, 12, tzinfo=UTC))


@pytest.fixture
def grund(session: Session, tree: Tree) -> Course:
    return sample_courses.course(session, tree)


def covered(session: Session, tree: Tree, unit: str = "SE", **more: Any) -> dict[str, Any]:
    """Return the (session id, km, remote) tuples available to each branch."""
    page = find_coverage(session, tree, request_of(CoverageQuery, {"unit": unit, **more}))
    return {
        each.unit: [(offer.session_id, offer.km, offer.remote) for offer in each.offers]
        for each in page.items
    }


def test_coverage_lists_sessions_within_distance_limit(
    session: Session, tree: Tree, grund: Course
) -> None:
    lund = sample_courses.plan_day(session, tree, grund, SOON, unit="1281").id

    # The session in Lund is in range of Malmö (1280) and Lund (1281), but not of Stockholm (0180).
    assert covered(session, tree) == {
        "0180": [],
        "1280": [(lund, 16, False)],
        "1281": [(lund, 0, False)],
    }
    assert covered(session, tree, within=15)["1280"] == []
    assert covered(session, tree, "0180", within=600) == {"0180": [(lund, 497, False)]}


def test_coverage_picks_earliest_session_at_nearest_place(
    session: Session, tree: Tree, grund: Course
) -> None:
    sample_courses.plan_day(session, tree, grund, LATER, unit="1280")
    first = sample_courses.plan_day(session, tree, grund, SOON, unit="1280").id
    sample_courses.plan_day(session, tree, grund, SOON, unit="1281")

    assert covered(session, tree, "1280") == {"1280": [(first, 0, False)]}


def test_distance_uses_session_place_not_organising_unit(
    session: Session, tree: Tree, grund: Course
) -> None:
    held = sample_courses.plan_day(session, tree, grund, SOON, unit="skane", place="1281").id
    sample_courses.plan_day(session, tree, grund, SOON, unit="SE")

    assert covered(session, tree, "1281") == {"1281": [(held, 0, False)]}


@pytest.mark.parametrize(("mode", "place"), [("remote", False), ("hybrid", True)])
def test_remote_session_covers_every_branch(
    session: Session, tree: Tree, grund: Course, mode: str, place: bool
) -> None:
    held = sample_courses.plan_day(session, tree, grund, SOON, unit="0180", mode=mode).id

    there = [(held, 0, False)] if place else []
    assert covered(session, tree) == {
        "0180": [*there, (held, None, True)],
        "1280": [(held, None, True)],
        "1281": [(held, None, True)],
    }


def test_cancelled_and_started_sessions_are_excluded(
    session: Session, tree: Tree, grund: Course
) -> None:
    cancel_session(session, sample_courses.plan_day(session, tree, grund, SOON), "illness")
    sample_courses.plan_day(session, tree, grund, date(2026, 6, 1))

    assert covered(session, tree, "1280") == {"1280": []}


def test_coverage_filters_by_kind_or_course(session: Session, tree: Tree, grund: Course) -> None:
    academy = sample_courses.course(session, tree, kind="academy")
    ids: list[UUID] = [sample_courses.plan_day(session, tree, c, SOON).id for c in (academy, grund)]

    assert covered(session, tree, "1280")["1280"] == [(each, 0, False) for each in ids]
    assert covered(session, tree, "1280", kind="academy")["1280"] == [(ids[0], 0, False)]
    assert covered(session, tree, "1280", course_id=grund.id)["1280"] == [(ids[1], 0, False)]


def test_courses_of_same_kind_are_listed_separately(session: Session, tree: Tree) -> None:
    circles = [sample_courses.course(session, tree, kind="study_circle") for _ in range(2)]
    ids = {sample_courses.plan_day(session, tree, each, SOON).id for each in circles}

    assert {offer[0] for offer in covered(session, tree, "1280")["1280"]} == ids


def test_unknown_municipality_has_no_neighbours() -> None:
    assert municipalities_within("9999", 100) == [(0, "9999")]
    assert len(municipalities_within("0180", 5000)) == 290
