"""Stored targets and baselines, their history, and which target applies to each unit."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, datetime
from itertools import product
from typing import Any, NamedTuple

from sqlalchemy import Float, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, BigKey, UtcDateTime
from infra.programme.counters import SHARES, Kind
from infra.programme.tree import ROOT, Tree
from services.metrics.counting.panel_answers import first_answers, last_wave_day
from services.metrics.counting.queries import ratio, year_sums
from services.metrics.counting.unit_merges import MergedUnit, unit_merges
from services.metrics.goals.pace import Period, as_number
from services.metrics.goals.programme import (
    FROM_BASELINE,
    GOALS,
    MEMBERS,
    PANEL_UNITS,
    SUMS,
    Goal,
    max_departures,
)
from services.metrics.goals.share_intervals import is_significant_change, share_interval
from services.metrics.goals.targets.year_before import results_to_exceed


class Target(Base):
    """A unit's target from a year onwards. `local` is true if the unit set it for itself.

    `value` is None if an earlier year's target was withdrawn, so that it no longer carries over.
    """

    __tablename__ = "target"

    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    local: Mapped[bool] = mapped_column(primary_key=True)
    value: Mapped[float | None] = mapped_column(Float(53))
    set_by: Mapped[str] = mapped_column(String(200))
    set_at: Mapped[datetime] = mapped_column(UtcDateTime)


class Baseline(Base):
    """A goal's starting value in a unit, from before work on the goal began, and its source."""

    __tablename__ = "baseline"

    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    value: Mapped[float] = mapped_column(Float(53))
    source: Mapped[str] = mapped_column(String(200))
    set_by: Mapped[str] = mapped_column(String(200))
    set_at: Mapped[datetime] = mapped_column(UtcDateTime)


class TargetChange(Base):
    """A recorded change to a target or baseline. `year` is None for a baseline."""

    __tablename__ = "target_change"

    number: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    goal: Mapped[str] = mapped_column(String(60))
    unit: Mapped[str] = mapped_column(String(64))
    year: Mapped[int | None]
    what: Mapped[str] = mapped_column(String(20))
    how: Mapped[str] = mapped_column(String(20))
    previous: Mapped[float | None] = mapped_column(Float(53))
    value: Mapped[float | None] = mapped_column(Float(53))
    source: Mapped[str | None] = mapped_column(String(200))
    changed_by: Mapped[str] = mapped_column(String(200))
    changed_at: Mapped[datetime] = mapped_column(UtcDateTime)


PROGRAMME = "programme"
ORIGINS = ("set", "carried_over", PROGRAMME, "baseline", "units", "year_before")


class StoredTarget(NamedTuple):
    value: float | None
    year: int
    set_at: datetime


class Resolved(NamedTuple):
    """The target that applies to a unit, and which of ORIGINS it has."""

    value: float
    origin: str


ASSIGNED = False
"""The value of `Target.local` for a target that the unit was assigned."""

LOCAL = True
"""The value of `Target.local` for a target that the unit chose for itself."""

StoredTargets = dict[tuple[str, str, bool], StoredTarget]
"""Maps (goal key, unit, ASSIGNED or LOCAL) to the target that applies."""


class EffectiveTargets:
    """The targets and baselines of a set of units in one year.

    `year_before` holds last year's values, for goals that must grow each year. `first_waves` holds
    the first survey's positive answers and all its answers, which give the default baselines of
    survey goals. `started` holds the open units that have members; a goal that counts units expects
    nothing of the others. `last_wave_on` is the day on which the latest survey closed.
    """

    def __init__(
        self,
        tree: Tree,
        year: int,
        targets: StoredTargets,
        baselines: Iterable[Any],
        year_before: Mapping[str, Mapping[str, int]],
        first_waves: Mapping[tuple[str, str], tuple[int, int]],
        started: Collection[str] = (),
        last_wave_on: date | None = None,
    ) -> None:
        self.last_wave_on = last_wave_on
        self._started = started
        self._tree = tree
        self._year = year
        self._year_before = year_before
        self._first_waves = first_waves
        self._targets = {key: target for key, target in targets.items() if target.value is not None}
        self._baselines = {(b.goal, b.unit): b for b in baselines}

    def assigned(self, goal: Goal, unit: str) -> float | None:
        """Return the target that was assigned to the unit for this year, or that carried over."""
        stored = self._targets.get((goal.key, unit, ASSIGNED))
        return stored.value if stored else None

    def carried_from(self, goal: Goal, unit: str, *, local: bool = False) -> int | None:
        """Return the earlier year for which the target was set, or None unless it carried over."""
        stored = self._targets.get((goal.key, unit, local))
        return stored.year if stored and stored.year < self._year else None

    def local(self, goal: Goal, unit: str) -> float | None:
        """Return the target that the unit set for itself, or None.

        This local target is separate from the target assigned to the unit.
        """
        stored = self._targets.get((goal.key, unit, LOCAL))
        return stored.value if stored else None

    def target(self, goal: Goal, unit: str) -> float | None:
        """Return the unit's assigned target, or the goal's default if none is assigned."""
        resolved = self._resolve(goal, unit)
        return resolved.value if resolved else None

    def origin(self, goal: Goal, unit: str) -> str | None:
        """Return the target's origin (one of ORIGINS), or None if there is no target."""
        resolved = self._resolve(goal, unit)
        return resolved.origin if resolved else None

    def _resolve(self, goal: Goal, unit: str) -> Resolved | None:
        if not goal.applies_in(self._year):
            return None
        if (assigned := self.assigned(goal, unit)) is not None:
            return Resolved(assigned, "carried_over" if self.carried_from(goal, unit) else "set")
        is_exempt = self._year in goal.years_without_target
        if is_exempt or self._tree.is_closed_on(unit, date(self._year, 12, 31)):
            return None
        return self._default(goal, unit)

    def _default(self, goal: Goal, unit: str) -> Resolved | None:
        # A percentage in the programme applies to every unit, but a count only to the whole party.
        if goal.share_target is not None:
            return Resolved(as_number(goal.share_target), PROGRAMME)
        if unit == ROOT and goal.target is not None:
            return Resolved(as_number(goal.target), PROGRAMME)
        if goal.kind in FROM_BASELINE:
            if (baseline := self.baseline(goal, unit)) is None:
                return None
            value = baseline if goal.kind is Kind.PANEL else max_departures(baseline)
            return Resolved(value, "baseline")
        if goal.per_unit:
            started = (code for code in self._tree.subtree(unit) if code in self._started)
            total = sum(goal.per_unit.get(self._tree.check_known(code).kind, 0) for code in started)
            return Resolved(total, "units") if total else None
        last_result = self._year_before.get(goal.key, {}).get(unit)
        # After 27 activities, the target is 28. A zero may only mean that nothing was recorded.
        return Resolved(last_result + 1, "year_before") if last_result else None

    def baseline(self, goal: Goal, unit: str) -> float | None:
        """Return the goal's baseline: its value before the party began to work on the goal.

        For goals measured by the member survey, the default is the first survey's result.
        """
        return self._baseline(goal, unit)[0]

    def source(self, goal: Goal, unit: str) -> str | None:
        return self._baseline(goal, unit)[1]

    def _baseline(self, goal: Goal, unit: str) -> tuple[float | None, str | None]:
        row = self._baselines.get((goal.key, unit))
        if row is not None:
            return as_number(row.value), row.source
        if unit == ROOT and goal.baseline is not None:
            return as_number(goal.baseline), PROGRAMME
        first = self._first_waves.get((unit, goal.part)) if goal.kind is Kind.PANEL else None
        share = ratio(*first) if first else None
        return (None, None) if share is None else (as_number(share), "first_wave")

    def is_within_margin_of_error(self, goal: Goal, unit: str, good: int, answers: int) -> bool:
        """Return whether a survey result differs from its target by no more than chance explains.

        A target that is the first wave's result has a margin of error too.
        """
        target = self._resolve(goal, unit)
        result = share_interval(good, answers)
        if target and target.origin == "baseline" and (goal.key, unit) not in self._baselines:
            first = self._first_waves.get((unit, goal.part))
            if first and (unit != ROOT or goal.baseline is None):
                return not is_significant_change(share_interval(*first), result)
        return target is not None and result.low <= target.value <= result.high

    def remainder(self, goal: Goal, unit: str, below: Iterable[str]) -> float | None:
        """Return the unit's target minus the targets of the given sub-units.

        Returns None if the unit has no target. Also returns None for percentage goals, whose
        targets cannot be summed.
        """
        target = self.target(goal, unit)
        if target is None or goal.kind in SHARES:
            return None
        return target - sum(self.target(goal, child) or 0 for child in below)


def effective_targets(
    session: Session,
    tree: Tree,
    units: Sequence[str],
    period: Period,
    goals: Collection[Goal] = GOALS.values(),
) -> EffectiveTargets:
    year = period.year
    merges = unit_merges(session, period.as_of)
    merged = {code for merge in merges for code in (merge.unit, merge.successor)}
    targets = latest_targets(session, goals, {*units, *merged}, year)
    for goal in goals:
        # A unit's yearly sums stay with it when it closes, so it keeps that year's target too.
        day = date(year, 1, 1) if goal.kind in SUMS else max(period.as_of, date(year, 1, 1))
        earlier_merges = [merge for merge in merges if merge.merged_on <= day]
        if goal.is_divisible:
            _hand_over(targets, goal, earlier_merges)
        elif goal.must_grow:
            _drop_outgrown(targets, goal, earlier_merges)
        for key in product([goal.key], units, (ASSIGNED, LOCAL)):
            if key in targets and targets[key].year < year and tree.is_closed_on(key[1], day):
                del targets[key]
    baselines = session.execute(
        select(Baseline.goal, Baseline.unit, Baseline.value, Baseline.source).where(
            Baseline.unit.in_(units), Baseline.goal.in_([goal.key for goal in goals])
        )
    )
    year_before = {
        goal.key: results_to_exceed(session, goal, units, period, merges)
        for goal in goals
        if goal.must_grow
    }
    panel_units = []
    if any(goal.kind is Kind.PANEL for goal in goals):
        panel_units = [unit for unit in units if tree.check_known(unit).kind in PANEL_UNITS]
    first_waves = {}
    last_wave_on = None
    if panel_units:
        first_waves = first_answers(session, panel_units, period.as_of)
        last_wave_on = last_wave_day(session, period.as_of)
    counts_units = any(goal.per_unit for goal in goals)
    started = _started_units(session, tree, units, period) if counts_units else ()
    return EffectiveTargets(
        tree, year, targets, baselines, year_before, first_waves, started, last_wave_on
    )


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
    exempt = {goal.key: goal.years_without_target for goal in goals if goal.applies_in(year)}
    query = select(Target.goal, Target.unit, Target.local, Target.value, Target.year, Target.set_at)
    query = query.where(Target.unit.in_(units), Target.goal.in_(exempt)).order_by(Target.year)
    year_condition = Target.year < year if only_earlier else Target.year <= year
    targets: StoredTargets = {}
    for key, unit, local, value, set_for, set_at in session.execute(query.where(year_condition)):
        if set_for == year or not (year in exempt[key] or set_for in exempt[key]):
            number = None if value is None else as_number(value)
            targets[key, unit, local] = StoredTarget(number, set_for, set_at)
    return targets


def _hand_over(targets: StoredTargets, goal: Goal, merges: Sequence[MergedUnit]) -> None:
    """Add each merged unit's target to its successor's, unless that was set after the merge."""
    for merge in merges:
        merged = targets.pop((goal.key, merge.unit, ASSIGNED), None)
        if merged and merged.value:
            key = (goal.key, merge.successor, ASSIGNED)
            successor = targets.get(key, merged._replace(value=0))
            if successor.set_at <= merge.merged_at:
                total = (successor.value or 0) + merged.value
                targets[key] = StoredTarget(
                    total, max(successor.year, merged.year), successor.set_at
                )


def _drop_outgrown(targets: StoredTargets, goal: Goal, merges: Sequence[MergedUnit]) -> None:
    """Drop a successor's target from before a merge, so that both units' results set the target."""
    for merge in merges:
        key = (goal.key, merge.successor, ASSIGNED)
        if key in targets and targets[key].set_at <= merge.merged_at:
            del targets[key]


def _started_units(session: Session, tree: Tree, units: Sequence[str], period: Period) -> set[str]:
    """Return those of `units` and their descendants that were open and had members in `period`."""
    below = {code for unit in units for code in tree.subtree(unit)}
    codes = [code for code in below if not tree.is_closed_on(code, period.as_of)]
    members = year_sums(session, codes, MEMBERS.measures, period.year)
    return {code for code, count in members.items() if count > 0}
