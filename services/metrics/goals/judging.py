"""Decides a goal's status, in the cases where comparing its value with its target would mislead.

`pace_of_goal` makes that comparison, and returns a `Pace` with a status such as "on_pace" or
"behind". `GoalJudge` replaces the status if, for example, the unit is closed or has no members.

A target of None or 0 means that the unit has no target. A membership is *lapsed* if its fee is long
overdue, but the person counts as a member until an officer ends it.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property

from sqlalchemy.orm import Session

from infra.programme.counters import SHARES, Kind
from infra.programme.tree import ROOT, Tree
from services.metrics.counting.counters import CONFERENCE
from services.metrics.counting.queries import (
    day_sums,
)
from services.metrics.goals import lapses
from services.metrics.goals.first_year import first_year
from services.metrics.goals.pace import Pace, Period, pace_of_goal
from services.metrics.goals.period_measures import count_members
from services.metrics.goals.programme import Goal
from services.metrics.goals.targets.effective import EffectiveTargets


@dataclass(frozen=True)
class GoalJudge:
    """Judges the goals of one period in one transaction."""

    session: Session
    tree: Tree
    period: Period

    def judge(
        self,
        goal: Goal,
        unit: str,
        value: float | None,
        measures: Mapping[str, int],
        targets: EffectiveTargets,
    ) -> Pace:
        """Return the goal's pace, with the status of the first special case that applies."""
        if self.tree.is_closed_on(unit, self.period.as_of):
            return Pace("closed")
        target, origin = targets.judged_target(goal, unit) or (None, None)
        pace = pace_of_goal(goal, value, target, self.period.year, self.period.day)
        if goal.kind is Kind.PANEL:
            return self._judge_survey(goal, unit, measures, targets, pace)
        if self._is_not_started(goal, unit, value, target, measures):
            return replace(pace, status="not_started", rate_needed=None)
        if pace.status in ("met", "missed") and self._is_before_first_year:
            return Pace("not_measured")
        if goal.counter == "conference" and pace.status == "behind" and self._awaits_conference:
            return Pace("too_early")
        # A goal must not look good only because nobody has ended the lapsed memberships, so it is
        # judged again as if they had been ended.
        if target and pace.status in ("met", "on_pace") and lapses.count_lapsed(goal, measures):
            status = lapses.status_without_lapsed(goal, measures, target, origin, self.period)
            return replace(pace, status=status)
        return pace

    def _is_not_started(
        self,
        goal: Goal,
        unit: str,
        value: float | None,
        target: float | None,
        measures: Mapping[str, int],
    ) -> bool:
        """Return whether something is expected of a unit that has neither members nor a result.

        For example, a branch whose register has not been imported yet is not called behind.
        """
        has_result = bool(value) or goal.kind in SHARES
        if self._has_members(measures) or has_result:
            return False
        # A goal such as "every branch has a chair" gets its target only once there are members.
        return bool(target) or _counts_any_unit_in(self.tree, goal, unit)

    def _has_members(self, measures: Mapping[str, int]) -> bool:
        """Return whether a unit has members, apart from the chair whom `samtal setup` creates."""
        members = measures.get("members", 0)
        if members == 1:
            return not self._has_only_first_chair
        return members > 1

    def _judge_survey(
        self,
        goal: Goal,
        unit: str,
        measures: Mapping[str, int],
        targets: EffectiveTargets,
        pace: Pace,
    ) -> Pace:
        """Replace the status if the year has no survey, or if chance could explain the result."""
        if targets.last_wave_on and targets.last_wave_on.year < self.period.year:
            return replace(pace, status="not_measured")
        good = measures.get(f"{goal.part}.good", 0)
        answers = measures.get(f"{goal.part}.answers", 0)
        has_result_and_target = bool(answers) and bool(pace.expected)
        if has_result_and_target and targets.is_within_margin_of_error(goal, unit, good, answers):
            is_from_baseline = targets.target_origin(goal, unit) == "baseline"
            return replace(pace, status="no_clear_change" if is_from_baseline else "too_close")
        return pace

    @cached_property
    def _is_before_first_year(self) -> bool:
        year = self.period.year
        return year < self.period.day.year and year < first_year(self.session)

    @cached_property
    def _awaits_conference(self) -> bool:
        """Whether no unit has attended the year's conference yet, so that none has missed it."""
        first = date(self.period.year, 1, 1)
        return not day_sums(self.session, [ROOT], [CONFERENCE], first, self.period.as_of)

    @cached_property
    def _has_only_first_chair(self) -> bool:
        """Whether the whole party has one member, as it has right after `samtal setup`."""
        return count_members(self.session, self.period, [ROOT])[ROOT] == 1


def is_yes_or_no(tree: Tree, goal: Goal, unit: str) -> bool:
    """Return whether the goal asks one thing of the unit itself, and nothing of those below.

    "Every branch has a chair" is a yes or no for a branch, but a number for its district.
    """
    if goal.counter == "commitments":
        return False  # A unit has several commitments.
    if tree.check_known(unit).kind not in goal.per_unit:
        return False
    return not any(_counts_any_unit_in(tree, goal, child) for child in tree.children(unit))


def _counts_any_unit_in(tree: Tree, goal: Goal, unit: str) -> bool:
    """Return whether the goal counts units, such as branches, and this subtree has any.

    `goal.per_unit` has the kinds of unit that the goal counts, and is empty for other goals.
    """
    if not goal.per_unit:
        return False
    nodes = [tree.get(code) for code in tree.subtree(unit)]
    return any(node and node.kind in goal.per_unit for node in nodes)
