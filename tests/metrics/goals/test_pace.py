"""Tests the values at which a goal's status changes, such as from behind to on pace."""

from datetime import date

import pytest

from infra.programme.tree import Tree
from services.metrics.goals.pace import elapsed_days, pace_of_goal
from services.metrics.goals.programme import GOALS, max_departures
from services.metrics.goals.targets.effective import EffectiveTargets

RECRUITED = GOALS["members_recruited"]
TOTAL = GOALS["members_total"]
LEFT = GOALS["members_left"]
OFFERED = GOALS["digital_introduction_offered"]
NEXT_YEAR = date(2026, 1, 1)
MIDDLE = date(2025, 7, 2)
"""Day 183 of 365, on which 5,013.7 of a target of 10,000 are expected, and 182 days remain."""


@pytest.mark.parametrize(
    ("value", "today", "status"),
    [
        (9_999, NEXT_YEAR, "missed"),
        (10_000, NEXT_YEAR, "met"),
        (9_999, date(2025, 12, 31), "behind"),
        (10_000, date(2025, 1, 1), "met"),
    ],
)
def test_recruitment_goal_is_met_when_value_equals_target(
    value: int, today: date, status: str
) -> None:
    assert pace_of_goal(RECRUITED, value, 10_000, 2025, today).status == status


@pytest.mark.parametrize(("value", "status"), [(5_014, "on_pace"), (5_013, "behind")])
def test_recruitment_goal_is_on_pace_from_the_rounded_expected_value(
    value: int, status: str
) -> None:
    assert pace_of_goal(RECRUITED, value, 10_000, 2025, MIDDLE).status == status


@pytest.mark.parametrize(
    ("value", "today", "status"),
    [
        (100_000, MIDDLE, "behind"),
        (100_001, MIDDLE, "met"),
        (100_000, NEXT_YEAR, "missed"),
        (100_001, NEXT_YEAR, "met"),
    ],
)
def test_membership_goal_is_met_at_its_target(value: int, today: date, status: str) -> None:
    assert pace_of_goal(TOTAL, value, 100_001, 2025, today).status == status


@pytest.mark.parametrize(
    ("value", "today", "status"),
    [
        (0, MIDDLE, "on_pace"),
        (402, MIDDLE, "behind"),  # 401.1 of the 800 departures are expected by then.
        (801, MIDDLE, "missed"),
        (800, MIDDLE, "behind"),
        (800, NEXT_YEAR, "met"),
        (801, NEXT_YEAR, "missed"),
    ],
)
def test_goal_with_upper_limit_cannot_be_met_before_year_ends(
    value: int, today: date, status: str
) -> None:
    assert pace_of_goal(LEFT, value, 800, 2025, today).status == status


def test_count_of_zero_is_not_judged_until_something_is_due() -> None:
    assert pace_of_goal(RECRUITED, 0, 150, 2025, date(2025, 1, 2)).status == "too_early"


def test_first_recruit_puts_a_unit_on_pace_before_anything_is_due() -> None:
    assert pace_of_goal(RECRUITED, 1, 150, 2025, date(2025, 1, 2)).status == "on_pace"


def test_target_of_one_becomes_due_during_the_year() -> None:
    assert pace_of_goal(RECRUITED, 0, 1, 2025, date(2025, 4, 1)).status == "too_early"
    assert pace_of_goal(RECRUITED, 0, 1, 2025, date(2025, 12, 1)).status == "behind"


@pytest.mark.parametrize(
    ("key", "value", "target", "early"),
    [
        ("members_recruited", 0, 10_000, "too_early"),
        ("conversations", 0, 200_000, "too_early"),
        ("members_left", 100, 800, "too_early"),
        ("commitments_fulfilled", 3, 20, "too_early"),
        ("welcome_officers", 0, 1, "behind"),
        ("members_welcomed", 0.5, 0.75, "behind"),
    ],
)
def test_nobody_is_behind_merely_because_the_year_has_just_begun(
    key: str, value: float, target: float, early: str
) -> None:
    # The first 28 days are too early for a count, but not for a share or a filled role.
    days = [date(2027, 1, day) for day in (2, 28, 29)]
    statuses = [pace_of_goal(GOALS[key], value, target, 2027, day).status for day in days]
    assert statuses == [early, early, "behind"]


def test_limit_on_departures_is_not_rated_without_a_baseline() -> None:
    assert pace_of_goal(LEFT, 5, None, 2025, MIDDLE).status == "no_baseline"


def test_goal_without_target_is_not_rated() -> None:
    assert pace_of_goal(GOALS["conversations"], 5, None, 2026, MIDDLE).status == "no_target"


def test_percentage_goal_is_behind_until_it_is_met() -> None:
    assert pace_of_goal(OFFERED, 0.99, 1.0, 2025, MIDDLE).status == "behind"
    assert pace_of_goal(OFFERED, 1.0, 1.0, 2025, MIDDLE).status == "met"


def test_percentage_goal_below_target_is_missed_once_year_ends() -> None:
    assert pace_of_goal(OFFERED, 0.99, 1.0, 2025, NEXT_YEAR).status == "missed"


def test_percentage_goal_without_value_is_not_rated() -> None:
    for today in (MIDDLE, NEXT_YEAR):
        pace = pace_of_goal(OFFERED, None, 1.0, 2025, today)
        assert pace.status == "no_target"
        assert pace.gap is None


def test_goal_value_includes_only_its_own_measures() -> None:
    measures = {"members": 5, "members_young": 3, "left.unpaid": 2, "left.unpaid_twice": 1}
    assert TOTAL.value(measures) == 5
    assert LEFT.value(measures) == 2
    assert RECRUITED.value({"recruited.union": 1, "recruited.digital": 2, "recruit": 9}) == 3


def test_pace_calculation_includes_gap_and_rate_needed() -> None:
    pace = pace_of_goal(RECRUITED, 4_000, 10_000, 2025, MIDDLE)
    assert pace.expected == 5_013.7
    assert pace.gap == 1_013.7
    assert pace.rate_needed == round(6_000 / 182, 2)


@pytest.mark.parametrize(
    ("year", "today", "days"),
    [
        (2024, date(2024, 12, 31), (366, 366)),
        (2025, date(2025, 1, 1), (1, 365)),
        (2025, date(2024, 12, 31), (0, 365)),
        (2025, date(2027, 1, 1), (365, 365)),
    ],
)
def test_elapsed_days_includes_today(year: int, today: date, days: tuple[int, int]) -> None:
    assert elapsed_days(year, today) == days


def default_targets(year: int) -> EffectiveTargets:
    """Return the targets and baselines of the Swedish programme, when nobody has set any."""
    return EffectiveTargets(tree=Tree(()), year=year)


def test_election_year_has_no_conversation_target() -> None:
    assert default_targets(2025).target(GOALS["conversations"], "SE") == 200_000
    assert default_targets(2026).target(GOALS["conversations"], "SE") is None


def test_programmes_recruitment_target_applies_only_to_the_party() -> None:
    assert default_targets(2025).target(RECRUITED, "SE") == 10_000
    assert default_targets(2025).target(RECRUITED, "skane") is None


def test_programmes_percentage_target_applies_to_a_branch_too() -> None:
    assert default_targets(2025).target(OFFERED, "1280") == 1.0


def test_party_gets_its_baselines_from_the_programme() -> None:
    assert default_targets(2025).baseline(RECRUITED, "SE") == 9_237
    assert default_targets(2025).baseline(TOTAL, "SE") == 95_000


def test_departures_have_no_limit_without_a_baseline() -> None:
    assert default_targets(2025).target(LEFT, "SE") is None


def test_limit_on_departures_is_20_percent_below_baseline() -> None:
    assert max_departures(1_000) == 800
    assert max_departures(1_001) == 800


@pytest.mark.parametrize("key", GOALS)
def test_goal_with_zero_target_is_not_rated(key: str) -> None:
    for value, today in ((0, MIDDLE), (1, MIDDLE), (0, NEXT_YEAR), (1, NEXT_YEAR)):
        pace = pace_of_goal(GOALS[key], value, 0, 2025, today)
        assert pace.status == "no_target"
        assert pace.expected is None
        assert pace.gap is None
