"""Finds the stored targets that are in force in a year, after carrying over, merges and closures.

A target that was set for one year carries over to later years, until another is set. A merged
unit's target passes to its successor. For example, two branches have a target of 100 conversations
each for 2025, and A merges into B in March 2026:

    year    A      B
    2025    100    100    as set
    2026    100    100    carried over; A keeps its target, as it keeps that year's conversations
    2027    none   200    carried over, with A's target added to B's

For a goal that is not summed over the year, such as the number of members, B gets A's target on the
day of the merge instead.
"""

from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from services.metrics.counting.unit_merges import MergedUnit
from services.metrics.goals.pace import Period, as_number
from services.metrics.goals.programme import (
    SUMS,
    Goal,
)
from services.metrics.goals.targets.models import Target

ASSIGNED = False
"""The value of `Target.local` for a target that the unit was assigned."""

LOCAL = True
"""The value of `Target.local` for a target that the unit chose for itself."""


class StoredTarget(NamedTuple):
    value: float | None
    """None if the target was withdrawn."""
    year: int
    """The year for which it was set."""
    set_at: datetime


StoredTargets = dict[tuple[str, str, bool], StoredTarget]
"""Maps (goal key, unit, ASSIGNED or LOCAL) to the target that applies."""


def targets_in_force(
    session: Session,
    tree: Tree,
    goals: Collection[Goal],
    units: Sequence[str],
    period: Period,
    merges: Sequence[MergedUnit],
) -> StoredTargets:
    merged_units = {code for merge in merges for code in (merge.unit, merge.successor)}
    targets = latest_targets(session, goals, {*units, *merged_units}, period.year)
    new_year = date(period.year, 1, 1)
    for goal in goals:
        # Merges and closures take effect if they happened by this day.
        cut_off = new_year if goal.kind in SUMS else max(period.as_of, new_year)
        earlier_merges = [merge for merge in merges if merge.merged_on <= cut_off]
        if goal.is_divisible:
            _add_to_successors(targets, goal, earlier_merges)
        elif goal.must_grow:
            _drop_targets_from_before_merges(targets, goal, earlier_merges)
        for unit in units:
            if tree.is_closed_on(unit, cut_off):
                _drop_carried_targets(targets, goal, unit, period.year)
    return targets


def latest_targets(
    session: Session,
    goals: Collection[Goal],
    units: Collection[str],
    year: int,
    *,
    only_earlier: bool = False,
) -> StoredTargets:
    """Return the targets that were set for `year`, and otherwise those that carry over to it.

    A target carries over neither to nor from a year that the programme exempts, because such years
    are unusual. With `only_earlier`, the targets that were set for `year` itself are ignored.
    """
    exempt_years = {goal.key: goal.years_without_target for goal in goals if goal.applies_in(year)}
    goal_keys = list(exempt_years)
    query = select(Target.goal, Target.unit, Target.local, Target.value, Target.year, Target.set_at)
    query = query.where(Target.unit.in_(units), Target.goal.in_(goal_keys)).order_by(Target.year)
    year_condition = Target.year < year if only_earlier else Target.year <= year
    targets: StoredTargets = {}
    # The rows come in order of year, so a later target replaces an earlier one.
    for key, unit, local, value, set_for, set_at in session.execute(query.where(year_condition)):
        carries_over = set_for not in exempt_years[key] and year not in exempt_years[key]
        if set_for == year or carries_over:
            number = None if value is None else as_number(value)
            targets[key, unit, local] = StoredTarget(number, set_for, set_at)
    return targets


def _add_to_successors(targets: StoredTargets, goal: Goal, merges: Sequence[MergedUnit]) -> None:
    """Move each merged unit's target to its successor.

    Only targets from before the merge are combined. If the successor's target was set later, it is
    taken to cover both units already.
    """
    for merge in merges:
        merged = targets.pop((goal.key, merge.unit, ASSIGNED), None)
        if merged is None or not merged.value:
            continue
        key = (goal.key, merge.successor, ASSIGNED)
        successor = targets.get(key)
        if successor is None:
            if merged.set_at <= merge.merged_at:
                targets[key] = merged
        elif successor.set_at <= merge.merged_at:
            total = (successor.value or 0) + merged.value
            targets[key] = StoredTarget(total, max(successor.year, merged.year), successor.set_at)


def _drop_targets_from_before_merges(
    targets: StoredTargets, goal: Goal, merges: Sequence[MergedUnit]
) -> None:
    """Drop a successor's old target for a goal that must grow, which the merge alone could meet.

    For example, a branch with 300 members and a target of 310 takes over 100 members. Without the
    310, it gets the default target, which is last year's result of both branches plus one: 401.
    """
    for merge in merges:
        key = (goal.key, merge.successor, ASSIGNED)
        if key in targets and targets[key].set_at <= merge.merged_at:
            del targets[key]


def _drop_carried_targets(targets: StoredTargets, goal: Goal, unit: str, year: int) -> None:
    for local in (ASSIGNED, LOCAL):
        key = (goal.key, unit, local)
        if key in targets and targets[key].year < year:
            del targets[key]
