"""Tests the ranking of units behind target, and peer comparisons."""

from datetime import date

import pytest
from sqlalchemy.orm import Session

from infra.domain.tree import Node, Tree
from infra.errors import Invalid
from infra.validation.schema import load
from services.metrics.goals.board import GoalReader
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.targets.use_cases import set_target
from services.metrics.trends.schemas import (
    WeakUnitResponse,
    WeakUnitsQuery,
)
from services.metrics.trends.units_behind import UnitNumbers, split_by_size, units_behind_target
from tests.metrics.factories import increment

DAY = date(2000, 1, 1)
TODAY = date(2025, 7, 2)
BRANCHES = [f"10{n:02}" for n in range(1, 9)]
EMPTY = [f"20{n:02}" for n in range(1, 9)]
"""Branches without members. In a peer group, they would push the others together."""

TREE = Tree(
    [
        Node("SE", "Partiet", "party", None, None, True, DAY),
        Node("ssu", "SSU", "side_organisation", "SE", None, True, DAY),
        Node("north", "Norr", "district", "SE", None, True, DAY),
        *(Node(code, f"Nr {code}", "branch", "north", None, True, DAY) for code in BRANCHES),
        *(Node(code, "Tom", "branch", "north", None, True, DAY) for code in EMPTY),
        Node("1099", "Stängd", "branch", "north", None, False, DAY),
    ]
)


@pytest.fixture(autouse=True)
def _members(session: Session) -> None:
    """Give the branches 100, 200, 300 … members."""
    for n, code in enumerate(BRANCHES, 1):
        increment(session, code, "members", date(2020, 1, 1), 100 * n)


def goal_reader(session: Session, year: int = 2025, today: date = TODAY) -> GoalReader:
    return GoalReader(session, TREE, Period(year, today))


def set_goal_target(session: Session, key: str, unit: str, value: float) -> None:
    """Set the unit's 2025 target for a goal."""
    set_target(session, GOALS[key], 2025, unit, value, local=False, by="a")


def units_behind(session: Session, key: str, **parameters: str) -> list[WeakUnitResponse]:
    """Return the units behind target. The keyword arguments are query parameters."""
    query = load(WeakUnitsQuery, {"goal": key, "unit": "north", **parameters})
    return units_behind_target(goal_reader(session), GOALS[key], query).units


def test_units_are_ranked_by_relative_shortfall(session: Session) -> None:
    for code, target, value in (("1001", 365, 90), ("1002", 3650, 1700), ("1003", 365, 200)):
        set_goal_target(session, "members_recruited", code, target)
        increment(session, code, "recruited.union", TODAY, value)
    result = [row for row in units_behind(session, "members_recruited") if row.target is not None]
    assert [(r.unit, r.expected, r.share_of_expected, r.status) for r in result] == [
        ("1001", 183, 0.4918, "behind"),
        ("1002", 1830, 0.929, "behind"),
    ]
    assert {row.compared_with for row in result} == {"target"}


def test_unit_without_target_is_compared_with_peer_median(session: Session) -> None:
    increment(session, "1001", "conversations.door", TODAY, 10)
    increment(session, "1002", "conversations.door", TODAY, 40)
    (result,) = units_behind(session, "conversations", limit="1")
    # The two peers have 100 and 200 conversations per 1,000 members, so the median is 150.
    assert (result.unit, result.expected, result.behind_by) == ("1001", 15, 0.3333)
    assert (result.compared_with, result.status) == ("like", "no_target")


def test_unit_is_behind_when_too_many_members_leave(session: Session) -> None:
    for code, value in (("1001", 30), ("1002", 6), ("1003", 5)):
        set_goal_target(session, "members_left", code, 10)
        increment(session, code, "left.unpaid", TODAY, value)
    result = units_behind(session, "members_left")
    assert [(row.unit, row.status) for row in result] == [
        ("1001", "missed"),
        ("1002", "behind"),
    ]


def test_filtering_by_level_includes_units_in_whole_subtree(session: Session) -> None:
    for code in BRANCHES:
        set_goal_target(session, "members_recruited", code, 100)
    assert [row.unit for row in units_behind(session, "members_recruited", unit="SE")] == []
    result = units_behind(session, "members_recruited", unit="SE", level="branch", limit="3")
    assert [row.unit for row in result] == BRANCHES[:3]


def test_total_counts_only_branches_with_members(session: Session) -> None:
    for code in (*BRANCHES[:2], *EMPTY):
        set_goal_target(session, "members_recruited", code, 100)
    query = load(WeakUnitsQuery, {"goal": "members_recruited", "unit": "north", "limit": "1"})
    ranking = units_behind_target(goal_reader(session), GOALS["members_recruited"], query)
    assert ([row.unit for row in ranking.units], ranking.total) == (["1001"], 2)


def test_breakdown_gives_each_branch_its_members(session: Session) -> None:
    children = goal_reader(session).breakdown(GOALS["conversations"], "north").children
    members = {child.unit: child.members for child in children}
    assert (members["1002"], members["2001"]) == (200, 0)


def test_unknown_unit_is_refused(session: Session) -> None:
    with pytest.raises(Invalid):
        units_behind(session, "conversations", unit="nowhere")


def test_units_are_split_evenly_into_size_classes() -> None:
    units = {str(n): UnitNumbers(n, None, None) for n in range(6)}
    assert [list(result) for result in split_by_size(units)] == [
        ["0", "1"],
        ["2"],
        ["3", "4"],
        ["5"],
    ]
