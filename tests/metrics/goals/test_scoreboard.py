"""Tests reading the goal board and setting targets through the HTTP API."""

from collections import Counter
from typing import Any
from uuid import uuid4

import pytest

from tests.conftest import System
from tests.metrics.factories import fetch_goal
from tests.support.branches import unused_branch
from tests.support.course_sessions import plan_session
from tests.support.process import eventually


def test_conversation_is_counted_at_all_four_unit_levels(system: System) -> None:
    association = {"code": "2480-teg", "name": "Teg", "kind": "association", "parent": "2480"}
    assert system.call("POST", "membership", "/units", association).status_code in (200, 201)
    system.settle()
    district = system.call("GET", "membership", "/units/2480").json()["parent"]
    units = ("2480-teg", "2480", district, "SE")
    before = {unit: fetch_goal(system, "conversations", unit, 2019)["value"] for unit in units}
    split_before = Counter(fetch_goal(system, "conversations", "2480-teg", 2019)["split"])
    for arena, count in (("door", 5), ("phone", 3), ("online", 2)):
        report = {
            "id": str(uuid4()),
            "unit": "2480-teg",
            "arena": arena,
            "held_on": "2019-04-01",
            "count": count,
        }
        response = system.call("POST", "campaign", "/conversations", report)
        assert response.status_code == 201, response.text
    system.settle()
    for unit in units:
        result = fetch_goal(system, "conversations", unit, 2019)
        assert result["value"] == before[unit] + 10
        assert result["unit"] == unit
    split = fetch_goal(system, "conversations", "2480-teg", 2019)["split"]
    assert Counter(split) - split_before == {"door": 5, "phone": 3, "online": 2, "in_person": 5}


def test_voided_conversations_are_subtracted_from_their_original_year(system: System) -> None:
    before = fetch_goal(system, "conversations", "0180", 2017)["value"]
    report = {"id": str(uuid4()), "unit": "0180", "arena": "door", "held_on": "2017-05-01"}
    system.call("POST", "campaign", "/conversations", {**report, "count": 9})
    path = f"/conversations/{report['id']}/void"
    for _ in range(2):
        response = system.call("POST", "campaign", path, {"reason": "mistake"})
        assert response.status_code == 200
    assert system.call("POST", "campaign", path, {"reason": "duplicate"}).status_code == 409
    system.settle()
    assert fetch_goal(system, "conversations", "0180", 2017)["value"] == before


def test_counters_are_updated_when_members_join_leave_or_transfer(system: System) -> None:
    units = ("1480", "1481")
    system.settle()
    before = [fetch_goal(system, "members_total", unit, 2026)["value"] for unit in units]
    left_before = fetch_goal(system, "members_left", "1481", 2026)["value"]
    ids = [str(uuid4()) for _ in range(3)]
    for member in ids:
        body = {"id": member, "unit": "1480", "joined_on": "2026-02-03", "source": "union"}
        response = system.call("POST", "membership", "/members", {**body, "name": "Ali Öz"})
        assert response.status_code == 201, response.text
    for member in ids[:2]:
        body = {"unit": "1481", "on": "2026-03-03"}
        assert system.call("POST", "membership", f"/members/{member}/transfer", body).ok
    body = {"left_on": "2026-04-04", "reason": "own_request"}
    assert system.call("POST", "membership", f"/members/{ids[0]}/leave", body).ok
    system.settle()
    after = [fetch_goal(system, "members_total", unit, 2026)["value"] for unit in units]
    assert after == [before[0] + 1, before[1] + 1]
    assert fetch_goal(system, "members_left", "1481", 2026)["value"] == left_before + 1


def test_training_offer_is_counted_in_year_of_its_deadline(system: System) -> None:
    unit = unused_branch()
    member = str(uuid4())
    body = {"id": member, "unit": unit, "joined_on": "2021-08-31", "source": "digital"}
    assert system.call("POST", "membership", "/members", {**body, "name": "Bo"}).status_code == 201
    system.settle()
    session_id = plan_session(system, unit, "member_education")
    offer = {"member_id": member, "session_id": session_id, "offered_on": "2022-02-28"}
    response = system.call("POST", "training", "/offers", {"offers": [offer]})
    assert response.status_code == 200, response.text
    system.settle()
    assert fetch_goal(system, "member_education_offered", unit, 2022)["value"] == 1.0
    assert fetch_goal(system, "digital_introduction_offered", unit, 2021)["value"] == 0.0


def test_total_equals_sum_of_child_units_plus_remainder(system: System) -> None:
    report = {"id": str(uuid4()), "unit": "SE", "arena": "online", "held_on": "2016-01-01"}
    system.call("POST", "campaign", "/conversations", {**report, "count": 4})
    system.settle()
    path = "/goals/conversations/breakdown?unit=SE&year=2016"
    result = system.call("GET", "metrics", path).json()
    assert len(result["children"]) == 26
    total = fetch_goal(system, "conversations", "SE", 2016)["value"]
    assert sum(c["value"] for c in result["children"]) + result["own_part"]["value"] == total
    assert result["own_part"]["value"] >= 4
    expected_fields = {"unit", "parent", "name", "value", "target", "local_target", "status"}
    expected_fields |= {"target_from", "carried_from", "lapsed", "provisional"}
    assert set(result["children"][0]) == {*expected_fields, "members", "baseline", "yes_or_no"}


def test_unit_can_have_both_assigned_and_local_target(system: System) -> None:
    path = "/targets/conversations/2029/1280"
    for body in ({"target": 120}, {"target": 150, "local": True}):
        response = system.call("PUT", "metrics", path, body)
        assert response.status_code == 200, response.text
    result = fetch_goal(system, "conversations", "1280", 2029)
    assert result["target"] == 120
    assert result["local_target"] == 150
    listed = system.call("GET", "metrics", "/targets?unit=1280&year=2029").json()["items"]
    (item,) = [item for item in listed if item["key"] == "conversations"]
    assert item["target"] == 120
    assert item["local_target"] == 150


def test_target_for_departures_is_derived_from_baseline(system: System) -> None:
    member = {"unit": "0114", "joined_on": "2020-02-03", "source": "import", "name": "Ali Öz"}
    assert system.call("POST", "membership", "/members", member).ok
    system.settle()
    assert fetch_goal(system, "members_left", "0114", 2024)["status"] == "no_baseline"
    goal = {"key": "members_left", "baseline": {"value": 50, "source": "the branch's own count"}}
    assert system.call("PATCH", "metrics", "/targets/2024/0114", {"goals": [goal]}).ok
    result = fetch_goal(system, "members_left", "0114", 2024)
    assert result["baseline"] == 50
    assert result["target"] == 40
    assert result["status"] == "met"


def test_default_party_targets_are_taken_from_programme(system: System) -> None:
    targets = {
        goal["key"]: (goal["target"], goal["baseline"])
        for goal in system.call("GET", "metrics", "/goals?year=2023").json()["goals"]
    }
    expected = {
        "members_recruited": (10_000, 9_237),
        "members_total": (100_001, 95_000),
        "members_left": (None, None),
        "conversations": (200_000, None),
        "members_welcomed": (None, None),
        "member_education_offered": (1, None),
        "digital_introduction_offered": (1, None),
        "leader_education_offered": (1, None),
    }
    assert {key: targets[key] for key in expected} == expected
    assert fetch_goal(system, "conversations", "SE", 2026)["status"] == "no_target"


@pytest.mark.parametrize(
    ("path", "body", "field"),
    [
        ("/targets/conversations/2027/SE", {"target": -1}, "target"),
        ("/targets/members_recruited/2027/SE", {"target": 1.5}, "target"),
        ("/targets/conversations/2027/SE", {"target": 10**30}, "target"),
        ("/targets/member_education_offered/2027/SE", {"target": 1.1}, "target"),
        ("/targets/conversations/2027/SE", {"target": True}, "target"),
        ("/targets/conversations/1899/SE", {"target": 1}, "year"),
        ("/targets/conversations/3000/SE", {"target": 1}, "year"),
    ],
)
def test_invalid_target_returns_422_with_field_name(
    system: System, path: str, body: dict[str, Any], field: str
) -> None:
    response = system.call("PUT", "metrics", path, body)
    assert response.status_code == 422
    assert field in response.json()["errors"]


def test_unknown_units_goals_and_years_are_refused(system: System) -> None:
    for path in ("/goals/nothing", "/goals/nothing/breakdown"):
        assert system.call("GET", "metrics", path).status_code == 404
    for field, query in (("year", "1899"), ("year", "3000"), ("unit", "a%20b"), ("unit", "no")):
        response = system.call("GET", "metrics", f"/goals?{field}={query}")
        assert response.status_code == 422
        assert field in response.json()["errors"]
    response = system.call("PUT", "metrics", "/targets/conversations/2027/nowhere", {"target": 1})
    assert response.status_code == 422
    assert "unit" in response.json()["errors"]


def test_goal_board_is_current_once_all_events_are_handled(
    system: System,
) -> None:
    for path in ("/goals", "/goals/conversations"):

        def is_current(path: str = path) -> bool:
            result = system.call("GET", "metrics", path).json()
            return bool(result["current"] and result["behind_seconds"] == 0)

        eventually(is_current, "the scoreboard is current")
