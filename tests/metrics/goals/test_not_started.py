"""A unit without members gets no verdict, and a party that is not set up gets no advice."""

from datetime import date

import pytest

from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.queries import is_set_up
from services.metrics.goals.targets.use_cases import set_target
from tests.metrics.factories import TODAY, increment, scoreboard
from tests.metrics.feeds import Metrics

GOAL = GOALS["members_recruited"]
EARLIER = date(2020, 3, 1)


@pytest.mark.parametrize(
    ("measure", "day", "status"),
    [
        ("mentorships", TODAY, "not_started"),
        ("members", EARLIER, "behind"),
        ("recruited.union", TODAY, "behind"),
    ],
)
def test_unit_starts_with_a_member_or_a_result(
    metrics: Metrics, measure: str, day: date, status: str
) -> None:
    with metrics.database.transaction() as session:
        set_target(session, GOAL, TODAY.year, "1001", 100, local=False, author="test")
        increment(session, "south", "members", EARLIER, 1)  # The party's first chair.
        increment(session, "1001", measure, day, 1)
        reader = GoalReader(session, load_tree(session), Period(TODAY.year, TODAY))
        listed = {child.unit: child.status for child in reader.breakdown(GOAL, "north").children}

    goal = scoreboard(metrics, "1001")[GOAL.key]
    assert listed == {"1001": status, "1002": "no_target"}
    assert goal.status == status
    assert (goal.rate_needed is None) == (status == "not_started")


@pytest.mark.parametrize(("members", "has_target"), [(1, True), (2, False), (2, True)])
def test_party_is_set_up_with_members_and_a_target(
    metrics: Metrics, members: int, has_target: bool
) -> None:
    with metrics.database.transaction() as session:
        increment(session, "1001", "members", EARLIER, members)
        if has_target:
            set_target(session, GOAL, 2021, "SE", 100, local=False, author="test")
        reader = GoalReader(session, load_tree(session), Period(TODAY.year, TODAY))
        assert is_set_up(reader) == (members == 2 and has_target)


def test_default_target_counts_only_units_with_members(metrics: Metrics) -> None:
    with metrics.database.transaction() as session:
        increment(session, "1001", "members", EARLIER, 2)

    goals = [scoreboard(metrics, unit)["welcome_officers"] for unit in ("SE", "1001", "1002")]
    assert [goal.target for goal in goals] == [2, 1, None]
    assert goals[-1].status == "not_started"


@pytest.mark.parametrize("unit", ["SE", "north", "1001"])
def test_first_chair_alone_starts_no_unit(metrics: Metrics, unit: str) -> None:
    with metrics.database.transaction() as session:
        increment(session, "1001", "members", EARLIER, 1)

    assert scoreboard(metrics, unit)["welcome_officers"].status == "not_started"


@pytest.mark.parametrize("has_reported_work", [False, True])
def test_year_before_the_installation_is_judged_only_if_work_is_reported_for_it(
    metrics: Metrics, has_reported_work: bool
) -> None:
    today = clock.today()
    last_year = date(today.year - 1, 3, 1)
    with metrics.database.transaction() as session:
        increment(session, "1001", "members", EARLIER, 30)
        if has_reported_work:
            increment(session, "1002", "conversations.door", last_year, 1)

    statuses = {goal.status for goal in scoreboard(metrics, "SE", last_year.year, today).values()}

    assert ("missed" in statuses) == has_reported_work
