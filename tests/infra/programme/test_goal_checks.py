from dataclasses import replace
from typing import Any

import pytest

from infra.programme.checks import find_faults
from infra.programme.counters import available_counts
from infra.programme.current import PROGRAMME
from infra.programme.model import Features, Goal


def goal(counts: str = "conversations", **decisions: Any) -> Goal:
    return Goal(name={"sv": "Mål", "en": "Goal"}, counts=counts, **decisions)


def faulty_keys(**goals: Goal) -> list[str]:
    return [fault.key for fault in find_faults(replace(PROGRAMME, goals=goals))]


@pytest.mark.parametrize(
    ("counts", "decisions", "key"),
    [
        ("conversations.street", {}, "counts"),
        ("activities.board_meeting", {}, "counts"),
        ("roles.treasurer", {}, "levels"),
        ("members", {"levels": ["branch"]}, "levels"),
        ("roles.treasurer", {"levels": ["branch"], "target": 0}, "target"),
        ("left", {"must_grow": True}, "must_grow"),
        ("panel.voice_matters", {"must_grow": True}, "must_grow"),
        ("activities", {"must_grow": True, "target": 5}, "target"),
        ("obligations.welcome_call", {"target": 90}, "target"),
        ("panel.voice_matters", {"baseline": 50}, "baseline"),
        ("recruited", {"target": 1.5}, "target"),
        ("recruited", {"baseline": -1}, "baseline"),
        ("recruited", {"first_year": 2027, "last_year": 2026}, "last_year"),
    ],
)
def test_faulty_goal_is_refused_with_its_key(
    counts: str, decisions: dict[str, Any], key: str
) -> None:
    assert faulty_keys(new=goal(counts, main=True, **decisions)) == [f"goals.new.{key}"]


def test_goal_cannot_have_a_figures_key() -> None:
    assert faulty_keys(guests=goal("guests", main=True)) == ["goals.guests"]


def test_goal_shares_the_key_of_completed_courses_only_if_it_counts_them_all() -> None:
    assert faulty_keys(courses_completed=goal("courses", main=True)) == []
    some_courses = goal("courses.academy", main=True)
    assert faulty_keys(courses_completed=some_courses) == ["goals.courses_completed"]


def test_each_year_has_at_most_four_main_goals() -> None:
    four = dict.fromkeys("abcd", goal(main=True, last_year=2026))
    assert faulty_keys(**four, e=goal(main=True, first_year=2027)) == []
    assert faulty_keys(**four, e=goal(main=True, first_year=2026)) == ["goals"]


def test_programme_needs_a_main_goal() -> None:
    assert faulty_keys(new=goal()) == ["goals"]


def test_left_out_parts_have_no_counters() -> None:
    plain = replace(PROGRAMME, features=Features(), commitments={})
    missing = set(available_counts(PROGRAMME)) - set(available_counts(plain))
    assert missing == {"recruited.union", "conference", "commitments"}
