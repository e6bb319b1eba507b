"""Adjusts goals for lapsed members, who have stopped paying but are not yet recorded as left."""

from collections.abc import Mapping

from infra.programme.counters import Kind
from services.metrics.counting.figure_rules import LAPSED, LAPSED_IN_YEAR, UNRENEWED
from services.metrics.goals.pace import Period, pace_of_goal
from services.metrics.goals.programme import Goal


def count_lapsed(goal: Goal, measures: Mapping[str, int]) -> int:
    """Return by how much the goal's value would change if the lapsed memberships were ended."""
    name = {"members": LAPSED, "left": LAPSED_IN_YEAR}.get(goal.counter)
    return max(0, measures.get(name, 0)) if name else 0


def is_provisional(goal: Goal, measures: Mapping[str, int], period: Period) -> bool:
    """Return whether the goal counts departures, and the year's lapses are not settled yet."""
    has_backlog = period.year == period.day.year and measures.get(LAPSED, 0) > 0
    return goal.counter == "left" and (measures.get(UNRENEWED, 0) > 0 or has_backlog)


def status_without_lapsed(
    goal: Goal, measures: Mapping[str, int], target: float, origin: str | None, period: Period
) -> str:
    """Return the status that the goal would have if the lapsed memberships were ended.

    If the target's `origin` is last year's member count, earlier years' lapses lower it too.
    """
    value = goal.value(measures) or 0
    lapsed = count_lapsed(goal, measures)
    if goal.kind is Kind.CEILING:
        value += lapsed
    else:
        value -= lapsed
        if origin == "year_before":
            # A target of zero would mean that the goal has none.
            target = max(1, target - lapsed + measures.get(LAPSED_IN_YEAR, 0))
    return pace_of_goal(goal, value, target, period.year, period.day).status
