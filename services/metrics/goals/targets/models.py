"""Stored targets and baselines, their history, and which target applies to each unit."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import Any

from sqlalchemy import Float, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, BigKey, Instant
from infra.domain.programme.counters import SHARES, Kind
from infra.domain.tree import ROOT, Tree
from services.metrics.counting.panel_answers import first_shares
from services.metrics.counting.queries import year_sums
from services.metrics.goals.pace import as_number
from services.metrics.goals.programme import (
    FROM_BASELINE,
    GOALS,
    MEMBERS,
    PANEL_UNITS,
    Goal,
    leaving_ceiling,
)


class Target(Base):
    """A unit's target for a year. `local` is true if the unit set it for itself."""

    __tablename__ = "target"

    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    local: Mapped[bool] = mapped_column(primary_key=True)
    value: Mapped[float] = mapped_column(Float(53))
    set_by: Mapped[str] = mapped_column(String(200))
    set_at: Mapped[datetime] = mapped_column(Instant)


class Baseline(Base):
    """A goal's starting value in a unit, from before work on the goal began, and its source."""

    __tablename__ = "baseline"

    goal: Mapped[str] = mapped_column(String(60), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    value: Mapped[float] = mapped_column(Float(53))
    source: Mapped[str] = mapped_column(String(200))
    set_by: Mapped[str] = mapped_column(String(200))
    set_at: Mapped[datetime] = mapped_column(Instant)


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
    changed_at: Mapped[datetime] = mapped_column(Instant)


PROGRAMME = "programme"
ORIGINS = ("set", PROGRAMME, "baseline", "units", "year_before")


class EffectiveTargets:
    """The targets and baselines of a set of units in one year.

    `year_before` holds last year's values, for goals that must grow each year. `first_shares` holds
    the first survey's results, which are the default baselines of survey goals. `started` holds the
    open units that have members; a goal that counts units expects nothing of the others.
    """

    def __init__(
        self,
        tree: Tree,
        year: int,
        targets: Iterable[Any],
        baselines: Iterable[Any],
        year_before: Mapping[str, Mapping[str, int]],
        first_shares: Mapping[tuple[str, str], float | None],
        started: Collection[str] = (),
    ) -> None:
        self._started = started
        self._tree = tree
        self._year = year
        self._year_before = year_before
        self._first_shares = first_shares
        self._targets = {(t.goal, t.unit, t.local): as_number(t.value) for t in targets}
        self._baselines = {(b.goal, b.unit): b for b in baselines}

    def assigned(self, goal: Goal, unit: str) -> float | None:
        return self._targets.get((goal.key, unit, False))

    def local(self, goal: Goal, unit: str) -> float | None:
        """Return the target that the unit set for itself, or None.

        This local target is separate from the target assigned to the unit.
        """
        return self._targets.get((goal.key, unit, True))

    def target(self, goal: Goal, unit: str) -> float | None:
        """Return the unit's assigned target, or the goal's default if none is assigned."""
        return self._target(goal, unit)[0]

    def origin(self, goal: Goal, unit: str) -> str | None:
        """Return the target's origin (one of ORIGINS), or None if there is no target."""
        target, origin = self._target(goal, unit)
        return None if target is None else origin

    def _target(self, goal: Goal, unit: str) -> tuple[float | None, str]:
        if not goal.applies_in(self._year):
            return None, PROGRAMME
        assigned = self.assigned(goal, unit)
        if assigned is not None or self._year in goal.years_without_target:
            return assigned, "set"
        decided = goal.target if unit == ROOT and goal.kind not in SHARES else goal.unit_target
        if decided is not None:
            return as_number(decided), PROGRAMME
        if goal.kind in FROM_BASELINE:
            baseline = self.baseline(goal, unit)
            if baseline is None or goal.kind is Kind.PANEL:
                return baseline, "baseline"
            return leaving_ceiling(baseline), "baseline"
        if goal.per_unit:
            started = (code for code in self._tree.subtree(unit) if code in self._started)
            kinds = (self._tree.check_known(code).kind for code in started)
            return sum(goal.per_unit.get(kind, 0) for kind in kinds) or None, "units"
        return self._year_before.get(goal.key, {}).get(unit) or None, "year_before"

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
        share = self._first_shares.get((unit, goal.part)) if goal.kind is Kind.PANEL else None
        return (None, None) if share is None else (as_number(share), "first_wave")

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
    year: int,
    goals: Collection[Goal] = GOALS.values(),
) -> EffectiveTargets:
    keys = [goal.key for goal in goals]
    targets = session.execute(
        select(Target.goal, Target.unit, Target.local, Target.value).where(
            Target.year == year, Target.unit.in_(units), Target.goal.in_(keys)
        )
    )
    baselines = session.execute(
        select(Baseline.goal, Baseline.unit, Baseline.value, Baseline.source).where(
            Baseline.unit.in_(units), Baseline.goal.in_(keys)
        )
    )
    year_before = {
        goal.key: year_sums(session, units, goal.measures, year - 1)
        for goal in goals
        if goal.must_grow
    }
    panel_units = []
    if any(goal.kind is Kind.PANEL for goal in goals):
        panel_units = [unit for unit in units if tree.check_known(unit).kind in PANEL_UNITS]
    shares = {}
    if panel_units:
        shares = first_shares(session, panel_units, date(year, 12, 31))
    started = _started_units(session, tree, units, year) if any(g.per_unit for g in goals) else ()
    return EffectiveTargets(tree, year, targets, baselines, year_before, shares, started)


def _started_units(session: Session, tree: Tree, units: Sequence[str], year: int) -> set[str]:
    below = {code for unit in units for code in tree.subtree(unit)}
    codes = [code for code in below if (node := tree.get(code)) and node.open]
    members = year_sums(session, codes, MEMBERS.measures, year)
    return {code for code, count in members.items() if count > 0}
