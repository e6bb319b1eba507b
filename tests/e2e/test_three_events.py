"""Follows the three core events from an HTTP request to the goal board."""

from collections import Counter

import pytest

from infra.localisation import clock
from tests.conftest import System
from tests.e2e.retries import post_twice
from tests.support.branches import unused_branch


def counters(system: System, unit: str) -> Counter[str]:
    board = system.call("GET", "metrics", f"/goals?unit={unit}").json()
    goals = {goal["key"]: goal["value"] for goal in board["goals"]}
    return Counter(
        recruited=goals["members_recruited"],
        conversations=goals["conversations"],
        courses=goals["courses_completed"],
    )


@pytest.mark.parametrize(
    "system", [pytest.param("embedded", marks=pytest.mark.quick), "real"], indirect=True
)
def test_three_core_events_count_once_for_branch_district_and_party(system: System) -> None:
    branch = unused_branch()
    today = str(clock.today())
    district = system.call("GET", "membership", f"/units/{branch}").json()["parent"]
    system.settle()
    before = {unit: counters(system, unit) for unit in (branch, district, "SE")}

    member = {"unit": branch, "joined_on": today, "source": "digital", "name": "Kim Öst"}
    member_id = post_twice(system, "membership", "/members", member)
    report = {"unit": branch, "arena": "door", "held_on": today, "count": 3}
    post_twice(system, "campaign", "/conversations", report)
    course = {"kind": "member_education", "title": "Grundkurs"}
    course_id = post_twice(system, "training", "/courses", course)
    plan = {"course_id": course_id, "unit": branch, "starts_on": today, "mode": "physical"}
    session_id = post_twice(system, "training", "/sessions", plan | {"municipality": branch})
    system.settle()
    completion = {"member_id": member_id, "completed_on": today}
    post_twice(system, "training", f"/sessions/{session_id}/completions", completion)
    system.settle()

    added = Counter(recruited=1, conversations=3, courses=1)
    for unit, earlier in before.items():
        assert counters(system, unit) == earlier + added, unit
