"""Reads a unit's scoreboard for any year or day.

A scoreboard is the data behind the screen that users know as the goal board: a unit's goals, and
its figures, which are the numbers that have no target.

`GoalReader` first reads the units' measures, which are the stored numbers such as `members` and
`conversations.door`, and then their targets. `_describe` combines these into one goal's response,
with the status that `GoalJudge` decides.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from sqlalchemy.orm import Session

from infra.core.green_threads import cooperative_yield
from infra.programme.tree import Node, Tree
from infra.validation.schema import from_attributes, not_none
from services.metrics.counting.queries import (
    Measures,
)
from services.metrics.goals import lapses, period_measures, schemas
from services.metrics.goals.figures import reported_figures, split_figures, summed_figures
from services.metrics.goals.judging import GoalJudge, is_yes_or_no
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS, MEMBERS, Goal, goals_of
from services.metrics.goals.targets.effective import EffectiveTargets, effective_targets
from services.metrics.goals.targets.models import LOCAL_ORIGIN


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
        measures = self.measures(units, goal)
        targets = self.targets(units, goal)
        responses = {}
        for unit in units:
            cooperative_yield()
            kind = self.tree.check_known(unit).kind
            goals = goals_of(kind, self.period.year) if goal is None else [goal]
            responses[unit] = [
                self._describe(unit_goal, unit, measures[unit], targets) for unit_goal in goals
            ]
        return responses

    def scoreboard(self, unit: str) -> schemas.Scoreboard:
        node = self.tree.check_known(unit)
        measures = self.measures([unit])[unit]
        targets = self.targets([unit])
        reported = reported_figures(self.session, node, self.period)
        above = [self.tree.get(code) for code in reversed(self.tree.path(unit)[1:])]
        goals = goals_of(node.kind, self.period.year)
        return schemas.Scoreboard(
            unit=unit,
            name=node.name,
            above=[
                schemas.UnitResponse(unit=ancestor.code, name=ancestor.name)
                for ancestor in above
                if ancestor
            ],
            year=self.period.year,
            as_of=self.period.as_of,
            goals=[self._describe(goal, unit, measures, targets) for goal in goals],
            lapsed=lapses.count_lapsed(MEMBERS, measures),
            counters={**summed_figures(measures), **reported},
            counter_splits=split_figures(measures),
        )

    def breakdown(
        self, goal: Goal, unit: str, level: str | None = None
    ) -> schemas.BreakdownResponse:
        """Return the goal's results for each child unit.

        If `level` is given, all descendants of that unit kind are listed instead. The response's
        `own_part` field holds the unit's value and target minus those of the listed units.
        """
        nodes = [node for node in self.units_below(unit, level) if goal.is_followed_in(node.kind)]
        codes = [node.code for node in nodes]
        measures = self.measures([unit, *codes], goal)
        targets = self.targets([unit, *codes], goal)
        members = self.members(codes)
        own_measures = {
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
                    parent=not_none(node.parent),
                    members=members[node.code],
                )
                for node in nodes
            ],
            own_part=schemas.RemainderResponse(
                value=goal.value(own_measures), target=targets.remainder(goal, unit, codes)
            ),
        )

    def member_counts(self, unit: str, level: str | None) -> schemas.MemberCountsResponse:
        nodes = self.units_below(unit, level)
        members = self.members([node.code for node in nodes])
        return schemas.MemberCountsResponse(
            children=[
                schemas.MemberCount(
                    unit=node.code,
                    name=node.name,
                    parent=node.parent or unit,
                    members=members[node.code],
                )
                for node in nodes
            ]
        )

    def units_below(self, unit: str, kind: str | None) -> list[Node]:
        """Return the unit's children, or all its descendants of `kind` if that is given."""
        self.tree.check_known(unit)
        if kind is None:
            return [self.tree.check_known(code) for code in self.tree.children(unit)]
        descendants = sorted(self.tree.subtree(unit)[1:])
        nodes = [self.tree.check_known(code) for code in descendants]
        return [node for node in nodes if node.kind == kind]

    def measures(self, units: Sequence[str], goal: Goal | None = None) -> dict[str, Measures]:
        return period_measures.read_measures(self.session, self.period, units, goal)

    def members(self, units: Sequence[str]) -> dict[str, int]:
        return period_measures.count_members(self.session, self.period, units)

    def targets(self, units: Sequence[str], goal: Goal | None = None) -> EffectiveTargets:
        goals = GOALS.values() if goal is None else [goal]
        return effective_targets(self.session, self.tree, units, self.period, goals)

    @cached_property
    def _judge(self) -> GoalJudge:
        return GoalJudge(self.session, self.tree, self.period)

    def _describe(
        self, goal: Goal, unit: str, measures: Mapping[str, int], targets: EffectiveTargets
    ) -> schemas.GoalResponse:
        value = goal.value(measures)
        target, origin = targets.judged_target(goal, unit) or (None, None)
        pace = self._judge.judge(goal, unit, value, measures, targets)
        carried_from = targets.carried_from(goal, unit, local=origin == LOCAL_ORIGIN)
        # Setting a target of 0 is the way to say that a unit has no target.
        target = target or None
        local_target = targets.local_target(goal, unit) or None
        local_carried_from = targets.carried_from(goal, unit, local=True)
        unit_kind = self.tree.check_known(unit).kind
        return schemas.GoalResponse(
            key=goal.key,
            counts=goal.counts,
            main=goal.main,
            chapter=goal.chapter,
            kind=goal.kind.value,
            value=value,
            yes_or_no=is_yes_or_no(self.tree, goal, unit),
            target=target,
            target_from=origin if target else None,
            carried_from=carried_from if target else None,
            local_target=local_target,
            local_carried_from=local_carried_from if local_target else None,
            baseline=targets.baseline(goal, unit),
            split=goal.split(measures) if goal.has_split_in(unit_kind) else {},
            lapsed=lapses.count_lapsed(goal, measures),
            provisional=lapses.is_provisional(goal, measures, self.period),
            **vars(pace),
        )
