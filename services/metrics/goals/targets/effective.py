"""Works out which target and which baseline apply to a unit in a year.

The target is the first of these that exists, and the name is its "origin":

    set             Somebody assigned it to the unit for this year.
    carried_over    Somebody assigned it for an earlier year.
    programme       The programme states it, such as 10,000 recruits for the whole party.
    baseline        It follows from the baseline, such as 800 departures after 1,000.
    units           It follows from the number of units, such as one chair per branch.
    year_before     It is last year's result plus one, for a goal that must grow.

A unit can also set a target for itself, which has the origin "local". The unit is judged by its
local target only if it has none of the targets above. A local target is never divided, and is no
part of the target of the unit above.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.revisions import hash_revision
from infra.programme.counters import SHARES, Kind
from infra.programme.tree import ROOT, Tree
from services.metrics.counting.panel_answers import first_answers, last_wave_day
from services.metrics.counting.queries import ratio, year_sums
from services.metrics.counting.unit_merges import unit_merges
from services.metrics.goals.pace import Period, as_number
from services.metrics.goals.programme import (
    FROM_BASELINE,
    GOALS,
    LARGE_UNIT_KINDS,
    MEMBERS,
    Goal,
    max_departures,
)
from services.metrics.goals.share_intervals import is_significant_change, share_interval
from services.metrics.goals.targets.carry_over import (
    ASSIGNED,
    LOCAL,
    StoredTargets,
    targets_in_force,
)
from services.metrics.goals.targets.models import LOCAL_ORIGIN, Baseline
from services.metrics.goals.targets.year_before import results_to_exceed

FIRST_WAVE = "first_wave"
"""The source of a baseline that is the result of the member panel's first survey."""


class TargetWithOrigin(NamedTuple):
    """The target that applies to a unit, and its origin."""

    value: float
    origin: str


class SourcedBaseline(NamedTuple):
    value: float
    source: str
    """The text that an officer entered with the value, or else "programme" or FIRST_WAVE."""


@dataclass(frozen=True, kw_only=True)
class EffectiveTargets:
    """The targets and baselines of a set of units in one year. `effective_targets` loads them."""

    tree: Tree
    year: int
    stored_targets: StoredTargets = field(default_factory=dict)
    """The targets that were set or have carried over, without those that were withdrawn."""
    stored_baselines: Mapping[tuple[str, str], SourcedBaseline] = field(default_factory=dict)
    """The baselines that officers entered, by goal key and unit."""
    last_results: Mapping[str, Mapping[str, int]] = field(default_factory=dict)
    """Last year's values of the goals that must grow, by goal key and unit."""
    first_waves: Mapping[tuple[str, str], tuple[int, int]] = field(default_factory=dict)
    """The first survey's positive answers and all its answers, by unit and question."""
    started_units: Collection[str] = ()
    """The open units that have members. A goal that counts units expects nothing of the others."""
    last_wave_on: date | None = None
    """The day on which the latest survey closed."""

    def assigned_target(self, goal: Goal, unit: str) -> float | None:
        """Return the target that was assigned to the unit for this year, or that carried over."""
        stored = self.stored_targets.get((goal.key, unit, ASSIGNED))
        return stored.value if stored else None

    def carried_from(self, goal: Goal, unit: str, *, local: bool = False) -> int | None:
        """Return the earlier year for which the target was set, or None unless it carried over."""
        stored = self.stored_targets.get((goal.key, unit, local))
        return stored.year if stored and stored.year < self.year else None

    def local_target(self, goal: Goal, unit: str) -> float | None:
        """Return the target that the unit set for itself, or None.

        This local target is separate from the target assigned to the unit.
        """
        stored = self.stored_targets.get((goal.key, unit, LOCAL))
        return stored.value if stored else None

    def revision(self, goal: Goal, unit: str, *, local: bool = False) -> str:
        """Return the revision of the assigned or local target, or of its absence.

        The hash includes the exact time of setting, so that a caller who may only set targets
        cannot test guesses at the number.
        """
        key = (goal.key, unit, local)
        return hash_revision([*key, self.year, *self.stored_targets.get(key, ())])

    def target(self, goal: Goal, unit: str) -> float | None:
        """Return the unit's assigned target, or the goal's default if none is assigned."""
        resolved = self._resolve(goal, unit)
        return resolved.value if resolved else None

    def target_origin(self, goal: Goal, unit: str) -> str | None:
        """Return the target's origin, or None if there is no target."""
        resolved = self._resolve(goal, unit)
        return resolved.origin if resolved else None

    def judged_target(self, goal: Goal, unit: str) -> TargetWithOrigin | None:
        """Return the target that the unit's result is compared with.

        A target of 0 means that somebody has chosen to have none, so a local target replaces it.
        """
        resolved = self._resolve(goal, unit)
        if resolved and resolved.value:
            return resolved
        local_target = self.local_target(goal, unit)
        return TargetWithOrigin(local_target, LOCAL_ORIGIN) if local_target else resolved

    def _resolve(self, goal: Goal, unit: str) -> TargetWithOrigin | None:
        if not goal.applies_in(self.year):
            return None
        assigned = self.assigned_target(goal, unit)
        if assigned is not None:
            return TargetWithOrigin(
                assigned, "carried_over" if self.carried_from(goal, unit) else "set"
            )
        is_exempt = self.year in goal.years_without_target
        if is_exempt or self.tree.is_closed_on(unit, date(self.year, 12, 31)):
            return None
        return self._default_target(goal, unit)

    def _default_target(self, goal: Goal, unit: str) -> TargetWithOrigin | None:
        # A percentage in the programme applies to every unit, but a count only to the whole party.
        if goal.share_target is not None:
            return TargetWithOrigin(as_number(goal.share_target), "programme")
        if unit == ROOT and goal.target is not None:
            return TargetWithOrigin(as_number(goal.target), "programme")
        if goal.kind in FROM_BASELINE:
            baseline = self.baseline(goal, unit)
            if baseline is None:
                return None
            value = baseline if goal.kind is Kind.PANEL else max_departures(baseline)
            return TargetWithOrigin(value, "baseline")
        if goal.per_unit:
            # `per_unit` is what each kind of unit adds to the target, such as one chair per branch.
            started = (code for code in self.tree.subtree(unit) if code in self.started_units)
            total = sum(goal.per_unit.get(self.tree.check_known(code).kind, 0) for code in started)
            return TargetWithOrigin(total, "units") if total else None
        last_result = self.last_results.get(goal.key, {}).get(unit)
        # After 27 activities, the target is 28. A result of zero gives no target, because it may
        # only mean that nothing was recorded.
        return TargetWithOrigin(last_result + 1, "year_before") if last_result else None

    def baseline(self, goal: Goal, unit: str) -> float | None:
        """Return the goal's baseline: its value before the party began to work on the goal.

        For goals measured by the member survey, the default is the first survey's result.
        """
        baseline = self._find_baseline(goal, unit)
        return baseline.value if baseline else None

    def baseline_source(self, goal: Goal, unit: str) -> str | None:
        """Return where the goal's baseline comes from."""
        baseline = self._find_baseline(goal, unit)
        return baseline.source if baseline else None

    def _find_baseline(self, goal: Goal, unit: str) -> SourcedBaseline | None:
        return self._stated_baseline(goal, unit) or self._first_wave_baseline(goal, unit)

    def _stated_baseline(self, goal: Goal, unit: str) -> SourcedBaseline | None:
        """Return the baseline that an officer entered, or that the programme gives the party."""
        if (goal.key, unit) in self.stored_baselines:
            return self.stored_baselines[goal.key, unit]
        if unit == ROOT and goal.baseline is not None:
            return SourcedBaseline(as_number(goal.baseline), "programme")
        return None

    def _first_wave_baseline(self, goal: Goal, unit: str) -> SourcedBaseline | None:
        if goal.kind is not Kind.PANEL or (unit, goal.part) not in self.first_waves:
            return None
        good, answers = self.first_waves[unit, goal.part]
        share = ratio(good, answers)
        return None if share is None else SourcedBaseline(as_number(share), FIRST_WAVE)

    def is_within_margin_of_error(self, goal: Goal, unit: str, good: int, answers: int) -> bool:
        """Return whether a survey result differs from its target by no more than chance explains.

        `good` is the number of positive answers. If the target is the first survey's result, that
        result's own margin of error is allowed for too.
        """
        target = self.judged_target(goal, unit)
        if target is None:
            return False
        result = share_interval(good, answers)
        is_first_wave = target.origin == "baseline" and self._stated_baseline(goal, unit) is None
        if is_first_wave:
            first_result = share_interval(*self.first_waves[unit, goal.part])
            return not is_significant_change(first_result, result)
        return result.low <= target.value <= result.high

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
    """Load everything that decides these units' targets and baselines for the goals."""
    merges = unit_merges(session, period.as_of)
    targets = targets_in_force(session, tree, goals, units, period, merges)
    baselines = _load_baselines(session, goals, units)
    last_results = {
        goal.key: results_to_exceed(session, goal, units, period, merges)
        for goal in goals
        if goal.must_grow
    }
    panel_units = []
    if any(goal.kind is Kind.PANEL for goal in goals):
        panel_units = [unit for unit in units if tree.check_known(unit).kind in LARGE_UNIT_KINDS]
    first_waves = {}
    last_wave_on = None
    if panel_units:
        first_waves = first_answers(session, panel_units, period.as_of)
        last_wave_on = last_wave_day(session, period.as_of)
    counts_units = any(goal.per_unit for goal in goals)
    started = _started_units(session, tree, units, period) if counts_units else ()
    return EffectiveTargets(
        tree=tree,
        year=period.year,
        stored_targets={key: target for key, target in targets.items() if target.value is not None},
        stored_baselines=baselines,
        last_results=last_results,
        first_waves=first_waves,
        started_units=started,
        last_wave_on=last_wave_on,
    )


def _load_baselines(
    session: Session, goals: Collection[Goal], units: Sequence[str]
) -> dict[tuple[str, str], SourcedBaseline]:
    query = select(Baseline.goal, Baseline.unit, Baseline.value, Baseline.source).where(
        Baseline.unit.in_(units), Baseline.goal.in_([goal.key for goal in goals])
    )
    return {
        (key, unit): SourcedBaseline(as_number(value), source)
        for key, unit, value, source in session.execute(query)
    }


def _started_units(session: Session, tree: Tree, units: Sequence[str], period: Period) -> set[str]:
    """Return those of `units` and their descendants that were open and had members in `period`."""
    below = {code for unit in units for code in tree.subtree(unit)}
    codes = [code for code in below if not tree.is_closed_on(code, period.as_of)]
    members = year_sums(session, codes, MEMBERS.measures, period.year)
    return {code for code, count in members.items() if count > 0}
