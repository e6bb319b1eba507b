"""Tests that counters, rules and readers agree on the measures, so that no goal is stuck at 0."""

import inspect
import re
import runpy
from collections.abc import Callable
from datetime import date

import pytest

from infra.programme.counters import COUNTERS, Kind, available_counts
from infra.programme.current import PROGRAMME
from services.metrics.counting import entrypoints, figure_rules, goal_rules, measures
from services.metrics.counting.measures import DECLARED, MeasureFamily, claim_measure
from services.metrics.goals.figures import SUMMED_MEASURES
from tests.metrics.factories import TODAY, added_goals, increment, new_goal, scoreboard
from tests.metrics.feeds import Metrics
from tests.support.process import PROJECT

GOALS = [
    new_goal(count_name, levels=["branch"] if count_name.startswith("roles.") else [])
    for count_name in available_counts(PROGRAMME)
]


@pytest.mark.parametrize(
    ("claim", "name"),
    [
        (claim_measure, "signature"),
        (claim_measure, "conversations"),
        (claim_measure, "conversations."),
        (MeasureFamily, "conversation."),
        (MeasureFamily, "signatures"),
        (MeasureFamily, "signatures."),
        (MeasureFamily, ".overdue"),
    ],
)
def test_rule_cannot_claim_unknown_measure(claim: Callable[[str], object], name: str) -> None:
    with pytest.raises(LookupError, match="is unknown"):
        claim(name)


def test_counter_without_rule_fails_at_import(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(measures, "DECLARED", DECLARED | {"leaflets"})
    with pytest.raises(LookupError, match=r"No rule writes \['leaflets'\]"):
        runpy.run_path(entrypoints.__file__)


def test_every_claimed_measure_is_used() -> None:
    for path in (PROJECT / "services/metrics/counting").glob("*.py"):
        code = path.read_text(encoding="utf-8")
        for name in re.findall(r"^(\w+) = (?:claim_measure|MeasureFamily)\(", code, re.MULTILINE):
            assert len(re.findall(rf"\b{name}\b", code)) > 1, f"No rule in {path.name} uses {name}."


def test_every_rule_is_subscribed() -> None:
    rules = {
        rule
        for module in (goal_rules, figure_rules)
        for name, rule in inspect.getmembers(module, inspect.isgeneratorfunction)
        if not name.startswith("_")
    }
    # The handler of merges calls `member_merged` itself.
    rules -= {
        *goal_rules.RULES.values(),
        *figure_rules.ALL_RULES.values(),
        goal_rules.member_merged,
    }
    assert not rules, f"Add these to RULES: {[rule.__name__ for rule in rules]}"


def test_goals_and_figures_read_only_declared_measures() -> None:
    read = {
        name for goal in GOALS if goal.kind in (Kind.FLOW, Kind.STOCK) for name in goal.measures
    }
    read |= {name for names in SUMMED_MEASURES.values() for name in names}
    assert {name for name in read - DECLARED if name.split(".")[0] + "." not in DECLARED} == set()


def test_stocks_include_earlier_years_and_flows_do_not(metrics: Metrics) -> None:
    """A stock that declares a prefix in place of its full measures would fail here."""
    goals = {goal.counter: goal for goal in GOALS if goal.kind in (Kind.FLOW, Kind.STOCK)}
    with metrics.database.transaction() as session:
        for goal in goals.values():
            measure = re.sub(r"\.$", ".part", goal.measures[0])
            increment(session, "1001", measure, date(TODAY.year - 1, 1, 1), 2)
            increment(session, "1001", measure, TODAY, 1)
    with added_goals(*goals.values()):
        shown = scoreboard(metrics, "SE", TODAY.year)
    assert {name: shown[goal.key].value for name, goal in goals.items()} == {
        name: 3 if COUNTERS[name].kind is Kind.STOCK else 1 for name in goals
    }
