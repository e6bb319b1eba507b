"""Targets carry over, follow merged units, and are asked for again when the year turns."""

from datetime import date, timedelta
from typing import NamedTuple

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.assigning import withdraw_target
from services.metrics.goals.targets.breakdown import set_parts
from services.metrics.goals.targets.models import TargetChange
from services.metrics.goals.targets.queries import (
    has_divided_targets,
    has_targets,
    year_to_set_targets,
)
from services.metrics.goals.targets.schemas import PartChange, PartsRequest
from services.metrics.goals.targets.use_cases import set_target
from services.metrics.reports.years import default_year, has_last_report
from tests.metrics.factories import (
    added_goals,
    deliver,
    increment,
    new_goal,
    registered,
    scoreboard,
    unit_data,
)
from tests.metrics.feeds import Metrics

pytestmark = pytest.mark.slow

RECRUITED = "members_recruited"
NEW_YEAR = date(2027, 1, 2)
SUMMER = date(2027, 7, 1)
MORE_MEMBERS = new_goal("members", "more_members", must_grow=True)


def give(metrics: Metrics, key: str, year: int, unit: str, value: float, *, local=False) -> None:
    with metrics.database.transaction() as session:
        set_target(session, GOALS[key], year, unit, value, local=local, author="a")


def count(metrics: Metrics, measure: str, day: date, **amounts: int) -> None:
    """Add to the counters of units, whose codes are given after a `u`."""
    with metrics.database.transaction() as session:
        for name, amount in amounts.items():
            increment(session, name.removeprefix("u"), measure, day, amount)


class ShownTarget(NamedTuple):
    value: float | None
    carried_from: int | None


def target(metrics: Metrics, key: str, year: int, unit: str) -> ShownTarget:
    goal = scoreboard(metrics, unit, year, date(year, 8, 1))[key]
    return ShownTarget(goal.target, goal.carried_from)


def reader_on(session: Session, today: date) -> GoalReader:
    return GoalReader(session, load_tree(session), Period(today.year, today))


def merge(metrics: Metrics, code: str, into: str, members: int, day: date = SUMMER) -> None:
    count(metrics, "members", day, **{f"u{code}": -members, f"u{into}": members})
    closed = unit_data(code, "north", 2, str(day)) | {"open": False}
    metrics.feeds["membership"].time = clock.rfc3339(clock.now() + timedelta(seconds=1))
    merged = {"code": code, "into": into, "merged_on": str(day)}
    deliver(metrics, ("unit_merged", merged), ("unit_changed", closed))


@pytest.mark.parametrize(
    ("key", "unit", "value"),
    [(RECRUITED, "1001", 23), (RECRUITED, "SE", 200), ("members_welcomed", "SE", 0.75)],
)
def test_target_carries_over_until_a_new_one_is_set(
    metrics: Metrics, key: str, unit: str, value: float
) -> None:
    give(metrics, key, 2026, unit, value)
    give(metrics, key, 2029, unit, 1)
    targets = [target(metrics, key, year, unit) for year in range(2026, 2031)]
    assert targets == [(value, None), (value, 2026), (value, 2026), (1, None), (1, 2029)]


def test_local_target_carries_over_by_itself(metrics: Metrics) -> None:
    give(metrics, RECRUITED, 2026, "1001", 30, local=True)
    goal = scoreboard(metrics, "1001", 2027, NEW_YEAR)[RECRUITED]
    assert goal.target == 30
    assert goal.carried_from == 2026
    assert goal.local_target == 30
    assert goal.local_carried_from == 2026


def test_target_carries_neither_to_nor_from_an_exempt_year(metrics: Metrics) -> None:
    give(metrics, "conversations", 2025, "1001", 500)
    give(metrics, "conversations", 2026, "1001", 4000)
    targets = [target(metrics, "conversations", year, "1001") for year in (2026, 2027, 2030, 2031)]
    assert targets == [(4000, None), (500, 2025), (None, None), (500, 2025)]


def test_withdrawing_a_carried_target_restores_the_default_for_good(metrics: Metrics) -> None:
    give(metrics, RECRUITED, 2026, "SE", 200)
    for _ in range(2):
        with metrics.database.transaction() as session:
            reader = reader_on(session, NEW_YEAR)
            left = withdraw_target(reader, GOALS[RECRUITED], "SE", local=False, author="a")
        assert left.target == 10_000
    targets = [target(metrics, RECRUITED, year, "SE").value for year in (2026, 2027, 2028)]
    assert targets == [200, 10_000, 10_000]


def test_history_records_confirming_and_withdrawing_a_carried_target(metrics: Metrics) -> None:
    give(metrics, RECRUITED, 2026, "north", 60)
    give(metrics, RECRUITED, 2026, "south", 40)

    give(metrics, RECRUITED, 2027, "north", 60)
    with metrics.database.transaction() as session:
        reader = reader_on(session, NEW_YEAR)
        withdraw_target(reader, GOALS[RECRUITED], "south", local=False, author="a")

    query = select(TargetChange.unit, TargetChange.previous, TargetChange.value)
    with metrics.database.read_only() as session:
        changes = session.execute(query.where(TargetChange.year == 2027)).all()
    assert set(changes) == {("north", None, 60), ("south", 40, None)}


@pytest.mark.parametrize("parts", [{"north": 60, "south": 40}, {"north": 60, "south": None}])
def test_saving_a_breakdown_confirms_or_ends_each_carried_part(
    metrics: Metrics, parts: dict[str, int | None]
) -> None:
    give(metrics, RECRUITED, 2026, "north", 60)
    give(metrics, RECRUITED, 2026, "south", 40)
    request = PartsRequest(parts=[PartChange(unit=u, target=n) for u, n in parts.items()])
    with metrics.database.transaction() as session:
        saved = set_parts(reader_on(session, NEW_YEAR), GOALS[RECRUITED], "SE", request, author="a")
    assert {child.unit: child.target for child in saved.children} == parts
    assert not any(child.carried_from for child in saved.children)


def test_closed_unit_gets_no_target_in_later_years(metrics: Metrics) -> None:
    give(metrics, RECRUITED, 2026, "1002", 5)
    deliver(metrics, registered("1002", 2, open=False, valid_from=str(SUMMER)))
    assert [target(metrics, RECRUITED, year, "1002").value for year in (2027, 2028)] == [5, None]


@pytest.mark.parametrize(
    ("year", "seen_on", "status"),
    [
        pytest.param(2027, SUMMER - timedelta(days=1), "behind", id="day before it closed"),
        pytest.param(2027, SUMMER, "closed", id="day on which it closed"),
        pytest.param(2027, date(2028, 1, 3), "closed", id="after the year"),
        pytest.param(2026, SUMMER, "missed", id="year before it closed"),
    ],
)
def test_closed_unit_is_judged_only_for_the_time_before_it_closed(
    metrics: Metrics, year: int, seen_on: date, status: str
) -> None:
    give(metrics, "local_activities", year, "1002", 100)
    count(metrics, "activities.social", date(year, 2, 1), u1002=30)
    deliver(metrics, registered("1002", 2, open=False, valid_from=str(SUMMER)))
    assert scoreboard(metrics, "1002", year, seen_on)["local_activities"].status == status


def test_all_goals_of_a_merged_unit_are_closed(metrics: Metrics) -> None:
    count(metrics, "members", date(2020, 1, 1), u1001=5, u1002=5)
    merge(metrics, "1002", "1001", 5)
    goals = scoreboard(metrics, "1002", 2027, SUMMER).values()
    assert {goal.status for goal in goals} == {"closed"}


def test_merge_does_not_lower_an_earlier_years_number_of_officers_needed(metrics: Metrics) -> None:
    count(metrics, "members", date(2020, 1, 1), u1001=5, u1002=5)
    merge(metrics, "1002", "1001", 5)
    assert target(metrics, "union_leaders", 2026, "north").value == 2
    assert target(metrics, "union_leaders", 2027, "north").value == 1


def test_merged_units_members_are_not_growth(metrics: Metrics) -> None:
    count(metrics, "members", date(2020, 1, 1), u1001=5, u1002=5)
    merge(metrics, "1002", "1001", 5)
    with added_goals(MORE_MEMBERS):
        goal = scoreboard(metrics, "1001", 2027, SUMMER)[MORE_MEMBERS.key]
        assert goal.value == 10
        assert goal.target == 11
        assert goal.status == "behind"
        of_branch = target(metrics, MORE_MEMBERS.key, 2028, "1001")
        assert of_branch.value == 11
        assert of_branch.carried_from is None
        of_district = target(metrics, MORE_MEMBERS.key, 2027, "north")
        assert of_district.value == 11
        assert of_district.carried_from is None


def test_growth_target_from_before_a_merge_is_not_met_by_the_merge(metrics: Metrics) -> None:
    count(metrics, "members", date(2020, 1, 1), u1001=5, u1002=5)
    with added_goals(MORE_MEMBERS):
        give(metrics, MORE_MEMBERS.key, 2026, "1001", 6)
        merge(metrics, "1002", "1001", 5)
        targets = [target(metrics, MORE_MEMBERS.key, year, "1001") for year in (2026, 2027)]
    assert targets == [(6, None), (11, None)]


def test_new_unit_must_exceed_the_three_that_it_replaces(metrics: Metrics) -> None:
    deliver(metrics, *(("unit_registered", unit_data(code, "north")) for code in "abcd"))
    count(metrics, "members", date(2020, 1, 1), ua=5, ub=5, uc=5)
    merge(metrics, "a", "b", 5, date(2027, 3, 1))
    merge(metrics, "b", "d", 10)
    merge(metrics, "c", "d", 5)
    with added_goals(MORE_MEMBERS):
        new, closed = (scoreboard(metrics, unit, 2027, SUMMER)[MORE_MEMBERS.key] for unit in "dc")
    assert new.value == 15
    assert new.target == 16
    assert closed.target is None
    assert closed.status == "closed"


def test_branch_that_changes_district_is_not_growth(metrics: Metrics) -> None:
    count(metrics, "members", date(2020, 1, 1), u1001=7, u1002=5, usouth=3)
    deliver(metrics, registered("1001", 2, parent="south", valid_from=str(SUMMER)))
    with added_goals(MORE_MEMBERS):
        targets = [
            target(metrics, MORE_MEMBERS.key, 2027, u).value for u in ("north", "south", "SE")
        ]
    assert targets == [6, 11, 16]


def test_yearly_sum_is_compared_for_both_merged_units(metrics: Metrics) -> None:
    count(metrics, "activities.social", date(2026, 3, 1), u1001=10, u1002=8)
    count(metrics, "activities.social", date(2027, 3, 1), u1001=11, u1002=3)
    merge(metrics, "1002", "1001", 0)
    targets = [target(metrics, "local_activities", year, "1001").value for year in (2027, 2028)]
    assert targets == [(10 + 8 - 3) + 1, (11 + 3) + 1]


def test_successor_takes_over_assigned_targets_until_it_gets_new_ones(
    metrics: Metrics, monkeypatch: pytest.MonkeyPatch
) -> None:
    for key in ("members_total", RECRUITED):
        give(metrics, key, 2027, "1001", 6)
        give(metrics, key, 2027, "1002", 7)
    merge(metrics, "1002", "1001", 0)

    def both(key: str, year: int) -> list[float | None]:
        return [target(metrics, key, year, unit).value for unit in ("1001", "1002")]

    assert both("members_total", 2027) == both(RECRUITED, 2028) == [13, None]
    assert both(RECRUITED, 2027) == [6, 7]
    later = clock.now() + timedelta(minutes=1)
    monkeypatch.setattr(clock, "now", lambda: later)
    give(metrics, "members_total", 2027, "1001", 6)
    assert both("members_total", 2027) == [6, None]


def test_party_and_then_districts_are_asked_for_targets_from_november(metrics: Metrics) -> None:
    def asked(today: date) -> list[int | None]:
        with metrics.database.read_only() as session:
            reader = reader_on(session, today)
            return [year_to_set_targets(reader, unit) for unit in ("SE", "north", "1001")]

    november = date(2026, 11, 1)
    nobody = [None] * 3
    for unit in ("SE", "north", "1001"):
        give(metrics, RECRUITED, 2026, unit, 20)
    assert asked(date(2026, 10, 31)) == asked(date(2027, 2, 1)) == nobody
    assert asked(november) == asked(NEW_YEAR) == [2027, None, None]
    for unit, expected in (("north", [None, 2027, None]), ("1001", nobody)):
        for key in (RECRUITED, "conversations"):
            give(metrics, key, 2027, unit, 20)
        assert asked(november) == expected
    with metrics.database.read_only() as session:
        reader = reader_on(session, date(2027, 3, 1))
        divided = [has_divided_targets(reader, unit, 2027) for unit in ("SE", "north", "1001")]
    assert divided == [True, True, None]


def test_report_opens_on_last_year_in_january_if_that_year_has_data(metrics: Metrics) -> None:
    count(metrics, "conversations.door", date(2026, 3, 1), u1001=1)
    with metrics.database.read_only() as session:
        tree = load_tree(session)
        assert default_year(session, tree, "1001", NEW_YEAR) == 2026
        assert default_year(session, tree, "1002", NEW_YEAR) == 2027
        assert default_year(session, tree, "1001", date(2027, 2, 1)) == 2027


def test_year_of_installation_has_a_report_even_if_only_members_joined(metrics: Metrics) -> None:
    count(metrics, "members_recruited", date(2026, 3, 1), u1001=1)
    with metrics.database.read_only() as session:
        assert has_last_report(session, load_tree(session), "1001", date(2027, 3, 1))


def test_unit_has_targets_once_one_is_assigned_to_it_for_any_year(metrics: Metrics) -> None:
    give(metrics, RECRUITED, 2022, "SE", 100)
    give(metrics, RECRUITED, 2027, "1280", 10, local=True)
    with metrics.database.read_only() as session:
        assert [unit for unit in ("SE", "skane", "1280") if has_targets(session, unit)] == ["SE"]
