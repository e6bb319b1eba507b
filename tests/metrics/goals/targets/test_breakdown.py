"""Tests dividing a target among child units, and assigning targets manually."""

from datetime import date
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.programme.tree import Node, Tree
from infra.validation.schema import UNSET
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS, Goal
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.assigning import change_targets, give_target, withdraw_target
from services.metrics.goals.targets.breakdown import break_target_down, set_parts
from services.metrics.goals.targets.queries import describe_register, list_changes, list_targets
from services.metrics.goals.targets.schemas import (
    BaselineRequest,
    BreakDownRequest,
    ChangesQuery,
    GoalChange,
    PartChange,
    PartRequest,
    PartsRequest,
    TargetRequest,
    TargetsChange,
)
from services.metrics.goals.targets.use_cases import set_baseline, set_target
from tests.metrics.factories import increment
from tests.support.concurrency import run_overlapping

RECRUITED = GOALS["members_recruited"]
TODAY = date(2026, 6, 1)
YEAR = 2026


def node(code: str, kind: str, above: str | None, people: int | None, is_open: bool = True) -> Node:
    return Node(code, code, kind, above, people, is_open, date(1900, 1, 1))


TREE = Tree(
    [
        node("SE", "party", None, 1000),
        node("north", "district", "SE", 600),
        node("south", "district", "SE", 300),
        node("west", "district", "SE", 100),
        node("closed", "district", "SE", 100, is_open=False),
        node("ssu", "side_organisation", "SE", None),
        node("1001", "branch", "north", 600),
        node("1001-a", "association", "1001", None),
    ]
)


def reader(session: Session) -> GoalReader:
    return GoalReader(session, TREE, Period(YEAR, TODAY))


def assign_target(
    database: Database, unit: str, value: float, *, force: bool = False, by: str = "anna"
) -> None:
    with database.transaction() as session:
        give_target(
            reader(session), RECRUITED, unit, TargetRequest(target=value, force=force), author=by
        )


def break_down(
    database: Database, unit: str, key: str, *, goal: Goal = RECRUITED, preview: bool = False
) -> dict[str, float]:
    request = BreakDownRequest(by=key, preview=preview)
    with database.transaction() as session:
        result = break_target_down(reader(session), goal, unit, request, author="bo")
    return {child.unit: child.target for child in result.children if child.target is not None}


def remainder(database: Database, unit: str) -> float | None:
    with database.read_only() as session:
        result = {target.key: target for target in list_targets(reader(session), unit)}
    return result["members_recruited"].remainder


def add_members(database: Database, unit: str, members: int) -> None:
    with database.transaction() as session:
        increment(session, unit, "members", TODAY, members)


def history(
    database: Database, unit: str
) -> list[tuple[str, str, float | None, float | None, str]]:
    query = ChangesQuery(unit=unit, goal="members_recruited", limit=100, cursor=None)
    with database.read_only() as session:
        result = list_changes(reader(session), query).items
    return [(c.what, c.how, c.previous, c.value, c.changed_by) for c in result]


def test_target_can_be_divided_evenly_or_by_population_or_membership(
    any_database: Database,
) -> None:
    assert break_down(any_database, "SE", "population") == {
        "north": 6000,
        "south": 3000,
        "west": 1000,
    }
    assert break_down(any_database, "SE", "even") == {"north": 3334, "south": 3333, "west": 3333}
    add_members(any_database, "south", 3)
    add_members(any_database, "west", 1)
    assert break_down(any_database, "SE", "members") == {"north": 0, "south": 7500, "west": 2500}
    assert remainder(any_database, "SE") == 0


def test_previewing_breakdown_does_not_replace_child_targets(
    any_database: Database,
) -> None:
    with any_database.transaction() as session:
        set_target(session, RECRUITED, YEAR, "closed", 5, local=False, author="anna")
    assert remainder(any_database, "SE") == 9995
    assert break_down(any_database, "SE", "even", preview=True)["north"] == 3334
    assert remainder(any_database, "SE") == 9995
    break_down(any_database, "SE", "even")
    assert remainder(any_database, "SE") == 0
    assert history(any_database, "closed")[0] == ("target", "broken_down", 5, None, "bo")


def test_remainder_is_negative_after_parent_target_is_lowered(
    any_database: Database,
) -> None:
    assert remainder(any_database, "SE") == 10_000
    break_down(any_database, "SE", "population")
    assign_target(any_database, "SE", 9_000)
    assert remainder(any_database, "SE") == -1_000


def parts_of(*pairs: tuple[str, float]) -> list[PartRequest]:
    return [PartRequest(unit=unit, target=target) for unit, target in pairs]


def save_parts(
    database: Database, *pairs: tuple[str, float | None], force: bool = False, **earlier: float
) -> float | None:
    parts = [
        PartChange(unit=unit, target=target, earlier=earlier.get(unit, UNSET))
        for unit, target in pairs
    ]
    request = PartsRequest(parts=parts, force=force)
    with database.transaction() as session:
        return set_parts(reader(session), RECRUITED, "SE", request, author="bo").remainder


def test_fixed_part_is_kept_and_rest_is_divided(session: Session) -> None:
    request = BreakDownRequest(by="population", fixed=parts_of(("north", 2_000)))
    result = break_target_down(reader(session), RECRUITED, "SE", request, author="bo")
    targets = {child.unit: child.target for child in result.children}
    assert targets == {"north": 2_000, "south": 6_000, "west": 2_000}
    assert result.remainder == 0


def test_parts_change_only_the_units_that_they_name(any_database: Database) -> None:
    assert save_parts(any_database, ("north", 7_000), ("south", 2_000)) == 1_000
    assert save_parts(any_database, ("west", 400)) == 600
    with pytest.raises(Conflict):
        save_parts(any_database, ("west", 1_001))
    assert save_parts(any_database, ("west", 1_001), force=True) == -1
    assert save_parts(any_database, ("north", None), ("closed", None)) == 6_999


def test_part_that_somebody_else_has_changed_is_not_overwritten(database: Database) -> None:
    save_parts(database, ("north", 33))
    for _ in range(2):
        save_parts(database, ("north", 20), north=33)

    with pytest.raises(Conflict) as refused:
        save_parts(database, ("south", 5), ("north", 17), north=33)

    assert refused.value.code == "stale_revision"
    assert remainder(database, "SE") == 10_000 - 20


@pytest.mark.parametrize(
    ("part", "error"),
    [
        (("south", 4_001), Conflict),
        (("south", 0.5), Invalid),
        (("north", 1), Invalid),
        (("1001", 1), Invalid),
        (("closed", 1), Invalid),
    ],
)
def test_refused_parts_store_nothing(
    database: Database, part: tuple[str, float], error: type[Conflict | Invalid]
) -> None:
    with pytest.raises(error) as refused:
        save_parts(database, ("north", 6_000), part)
    assert [name.split(".")[0] for name in refused.value.errors] == ["parts"]
    assert remainder(database, "SE") == 10_000


def test_register_counts_branches_without_members(session: Session) -> None:
    assert describe_register(reader(session), "SE").branches_without_members == 1
    increment(session, "1001", "members", TODAY, 3)
    register = describe_register(reader(session), "1001")
    assert register.members == 3
    assert register.branches == 1
    assert register.branches_without_members == 0


def test_withdrawing_baseline_restores_programme_figure(database: Database) -> None:
    with database.transaction() as session:
        set_baseline(
            session, RECRUITED, "SE", BaselineRequest(value=90, source="årsmötet"), author="dan"
        )
    for _ in range(2):
        with database.transaction() as session:
            set_baseline(session, RECRUITED, "SE", None, author="eva")
    with database.read_only() as session:
        assert list_targets(reader(session), "SE")[0].baseline == 9_237
    assert history(database, "SE")[:-1] == [("baseline", "withdrawn", 90, None, "eva")]


def test_target_cannot_overallocate_parent_unless_forced(any_database: Database) -> None:
    break_down(any_database, "SE", "population")
    assign_target(any_database, "north", 5_000)
    with pytest.raises(Conflict) as refused:
        assign_target(any_database, "south", 4_001)
    assert refused.value.more == {"goal": "members_recruited", "left": 4_000}
    assert list(refused.value.errors) == ["target"]
    assign_target(any_database, "south", 4_000)
    assign_target(any_database, "south", 4_500, force=True)
    assert remainder(any_database, "SE") == -500


def test_target_can_be_lowered_when_parent_is_overallocated(any_database: Database) -> None:
    break_down(any_database, "SE", "population")
    assign_target(any_database, "SE", 100)
    assign_target(any_database, "north", 5_999)
    with pytest.raises(Conflict):
        assign_target(any_database, "north", 6_000)


def test_concurrent_targets_cannot_overallocate_parent(empty_postgresql: Database) -> None:
    def giving(unit: str) -> Any:
        return lambda session: give_target(
            reader(session), RECRUITED, unit, TargetRequest(target=6_000), author="a"
        )

    later = run_overlapping(empty_postgresql, giving("north"), giving("south"))
    assert isinstance(later.exception(), Conflict)
    assert remainder(empty_postgresql, "SE") == 4_000


@pytest.mark.parametrize(
    ("goal", "unit", "key", "error"),
    [
        ("members_recruited", "SE", "members", Invalid),
        ("members_recruited", "north", "even", Conflict),
        ("members_recruited", "1001", "population", Invalid),
        ("members_recruited", "1001-a", "even", Conflict),
        ("conversations", "SE", "even", Conflict),
        ("member_education_offered", "SE", "even", Conflict),
        ("welcome_officers", "SE", "even", Conflict),
        ("local_activities", "SE", "even", Conflict),
    ],
)
def test_impossible_breakdown_is_refused(
    database: Database, goal: str, unit: str, key: str, error: type[Exception]
) -> None:
    """Dividing a target needs a divisible goal, a target, child units and weights.

    The "conversations" case fails because that goal has no target in an election year.
    """
    for code in ("1001", "1001-a"):
        assign_target(database, code, 10)
    with pytest.raises(error):
        break_down(database, unit, key, goal=GOALS[goal])


def test_history_includes_author_and_values_of_each_change(any_database: Database) -> None:
    assign_target(any_database, "north", 100)
    assign_target(any_database, "north", 100, by="nobody")
    assign_target(any_database, "north", 120, by="bo")
    with any_database.transaction() as session:
        set_target(session, RECRUITED, YEAR, "north", 150, local=True, author="cia")
        baseline = BaselineRequest(value=90, source="årsmötet")
        set_baseline(session, RECRUITED, "north", baseline, author="dan")
        left = withdraw_target(reader(session), RECRUITED, "north", local=False, author="eva")
    assert left.target is None
    assert history(any_database, "north") == [
        ("target", "withdrawn", 120, None, "eva"),
        ("baseline", "set", None, 90, "dan"),
        ("local_target", "set", None, 150, "cia"),
        ("target", "set", 100, 120, "bo"),
        ("target", "set", None, 100, "anna"),
    ]


def test_change_sets_withdraws_or_keeps_each_value(database: Database) -> None:
    key = RECRUITED.key
    baseline = BaselineRequest(value=90, source="årsmötet")
    first = GoalChange(key=key, target=20_000, local_target=150, baseline=baseline)
    second = GoalChange(key=key, local_target=None, baseline=BaselineRequest(value=9, source="x"))
    with database.transaction() as session:
        request = TargetsChange(goals=[first, second], force=True)
        change_targets(reader(session), "north", request, author="anna")
        listed = list_targets(reader(session), "north")[0]
    assert listed.target == 20_000
    assert listed.local_target is None
    assert listed.baseline == 9


def test_withdrawing_target_restores_programme_default(any_database: Database) -> None:
    assign_target(any_database, "SE", 12_000)
    with any_database.transaction() as session:
        result = withdraw_target(reader(session), RECRUITED, "SE", local=False, author="a")
    assert result.target == 10_000
