"""Reads goals: value, target, status and pace, for any unit, year and day."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from sqlalchemy.orm import Session

from infra.organisation.tree import Node, Tree
from infra.validation.schema import from_attributes
from services.metrics.counters.models import STOCKS
from services.metrics.counters.queries import Measures, changes_after, values_in_year
from services.metrics.counting.panel_answers import latest_answers
from services.metrics.goals import schemas
from services.metrics.goals.board_figures import reported_figures, split_figures, summed_figures
from services.metrics.goals.effective_targets import EffectiveTargets, effective_targets
from services.metrics.programme.goals import GOALS, Goal, Kind, goals_of
from services.metrics.programme.pace import pace_of_goal
from services.metrics.programme.period import Period


class SlowInputs(NamedTuple):
    """The parts of a goal board that are slow to read and rarely change."""

    targets: EffectiveTargets
    panel: Mapping[str, int]
    reported: Mapping[str, float | None]


@dataclass(frozen=True)
class GoalReader:
    """Reads the goals of one period in one transaction.

    Methods with an optional `goal` argument read all goals if it is omitted.
    """

    session: Session
    tree: Tree
    period: Period

    def goals(
        self, units: Sequence[str], goal: Goal | None = None
    ) -> dict[str, list[schemas.GoalResponse]]:
        measures, targets = self.measures(units, goal), self.targets(units, goal)
        responses = {}
        for unit in units:
            goals = goals_of(self.tree.check_known(unit).kind) if goal is None else [goal]
            responses[unit] = [
                self._describe(each, unit, measures[unit], targets) for each in goals
            ]
        return responses

    def board(self, unit: str, inputs: SlowInputs | None = None) -> schemas.Board:
        """Return one unit's goal board. Pass `inputs` to reuse cached values."""
        node = self.tree.check_known(unit)
        targets, panel, reported = inputs or self.slow_inputs(unit)
        measures = {**self._counted([unit])[unit], **panel}
        above = [self.tree.get(code) for code in reversed(self.tree.path(unit)[1:])]
        return schemas.Board(
            unit=unit,
            name=node.name,
            above=[schemas.UnitResponse(unit=each.code, name=each.name) for each in above if each],
            year=self.period.year,
            as_of=self.period.as_of,
            goals=[self._describe(goal, unit, measures, targets) for goal in goals_of(node.kind)],
            counters={**summed_figures(measures), **reported},
            counter_splits=split_figures(measures),
        )

    def slow_inputs(self, unit: str) -> SlowInputs:
        node = self.tree.check_known(unit)
        return SlowInputs(
            self.targets([unit]),
            latest_answers(self.session, [unit], self.period.as_of)[unit],
            reported_figures(self.session, node, self.period),
        )

    def breakdown(
        self, goal: Goal, unit: str, level: str | None = None
    ) -> schemas.BreakdownResponse:
        """Return the goal's results for each child unit.

        If `level` is given, all descendants of that unit kind are listed instead. The response's
        `remainder` field holds the unit's value and target minus those of the listed units.
        """
        nodes = [n for n in self.units_below(unit, level) if goal.is_followed_in(n.kind)]
        codes = [node.code for node in nodes]
        measures = self.measures([unit, *codes], goal)
        targets = self.targets([unit, *codes], goal)
        members = self.members(codes)
        rest = {
            name: count - sum(measures[code].get(name, 0) for code in codes)
            for name, count in measures[unit].items()
        }
        return schemas.BreakdownResponse(
            key=goal.key,
            unit=unit,
            year=self.period.year,
            children=[
                from_attributes(
                    schemas.ChildResponse,
                    self._describe(goal, node.code, measures[node.code], targets),
                    unit=node.code,
                    name=node.name,
                    parent=node.parent,
                    members=members[node.code],
                )
                for node in nodes
            ],
            remainder=schemas.RemainderResponse(
                value=goal.value(rest), target=targets.remainder(goal, unit, codes)
            ),
        )

    def units_below(self, unit: str, kind: str | None) -> list[Node]:
        """Return the unit's children, or all its descendants of `kind` if that is given."""
        self.tree.check_known(unit)
        below = self.tree.children(unit) if kind is None else sorted(self.tree.subtree(unit)[1:])
        nodes = [self.tree.check_known(code) for code in below]
        return [node for node in nodes if kind in (None, node.kind)]

    def measures(self, units: Sequence[str], goal: Goal | None = None) -> dict[str, Measures]:
        """Return each unit's counter values for the reporting period, by measure."""
        measures = self._counted(units, goal)
        if goal is None or goal.kind is Kind.PANEL:
            answers = latest_answers(self.session, units, self.period.as_of)
            for unit, counts in answers.items():
                measures[unit] |= counts
        return measures

    def members(self, units: Sequence[str]) -> dict[str, int]:
        """Return each unit's number of members at the end of the period."""
        measures = self._counted(units, GOALS["members_total"])
        return {unit: max(0, measures[unit].get("members", 0)) for unit in units}

    def targets(self, units: Sequence[str], goal: Goal | None = None) -> EffectiveTargets:
        goals = GOALS.values() if goal is None else [goal]
        return effective_targets(self.session, self.tree, units, self.period.year, goals)

    def _counted(self, units: Sequence[str], goal: Goal | None = None) -> dict[str, Measures]:
        year, day, past = self.period
        stocks = {name for name in STOCKS if goal is None or name.startswith(goal.measures)}
        flows = goal is None or not stocks
        measures = values_in_year(self.session, units, year, stocks=stocks, flows=flows)
        later = set(stocks)
        if past:
            later.update(*measures.values())
        if later and year == day.year:
            for unit, measure, count in changes_after(self.session, units, later, day):
                measures[unit][measure] -= count
        return measures

    def _describe(
        self, goal: Goal, unit: str, measures: Mapping[str, int], targets: EffectiveTargets
    ) -> schemas.GoalResponse:
        value, target = goal.value(measures), targets.target(goal, unit)
        kind = self.tree.check_known(unit).kind
        pace = pace_of_goal(goal, value, target, self.period.year, self.period.day)
        return schemas.GoalResponse(
            key=goal.key,
            kind=goal.kind.value,
            value=value,
            target=target or None,
            local_target=targets.local(goal, unit) or None,
            baseline=targets.baseline(goal, unit),
            split=goal.split(measures) if goal.has_split_in(kind) else {},
            **vars(pace),
        )
