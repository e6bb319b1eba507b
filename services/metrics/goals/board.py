"""Reads a unit's goal board for any year or day: its goals, and its figures without a target.

`GoalReader` first reads the units' measures, which are the stored numbers such as `members` and
`conversations.door`, and then their targets. `_describe` combines these into one goal's value and
status. A goal's `counts` says what it is based on, such as `obligations.welcome_call`, and its
`counter` and `part` are the two halves of that name.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property

from sqlalchemy.orm import Session

from infra.core.green_threads import cooperative_yield
from infra.programme.counters import SHARES, Kind
from infra.programme.tree import ROOT, Node, Tree
from infra.validation.schema import from_attributes, not_none
from services.metrics.counting.counters import CONFERENCE, STOCKS
from services.metrics.counting.figure_rules import LAPSED
from services.metrics.counting.panel_answers import latest_answers
from services.metrics.counting.queries import (
    Measures,
    changes_after,
    day_sums,
    values_in_year,
)
from services.metrics.goals import lapses, schemas
from services.metrics.goals.figures import reported_figures, split_figures, summed_figures
from services.metrics.goals.pace import Pace, Period, pace_of_goal
from services.metrics.goals.programme import GOALS, MEMBERS, Goal, goals_of
from services.metrics.goals.targets.effective import EffectiveTargets, effective_targets
from services.metrics.goals.waiting import WITH_DEADLINE, count_waiting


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

    def board(self, unit: str) -> schemas.Board:
        node = self.tree.check_known(unit)
        measures = self.measures([unit])[unit]
        targets = self.targets([unit])
        reported = reported_figures(self.session, node, self.period)
        above = [self.tree.get(code) for code in reversed(self.tree.path(unit)[1:])]
        goals = goals_of(node.kind, self.period.year)
        return schemas.Board(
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
        """Return each unit's counter values for the reporting period, by measure."""
        measures = self._counted(units, goal)
        if goal is None or goal.kind is Kind.PANEL:
            answers = latest_answers(self.session, units, self.period.as_of)
            for unit, counts in answers.items():
                measures[unit] |= counts
        return measures

    def members(self, units: Sequence[str]) -> dict[str, int]:
        """Return each unit's number of members at the end of the reporting period."""
        measures = self._counted(units, MEMBERS)
        return {unit: max(0, measures[unit].get("members", 0)) for unit in units}

    def targets(self, units: Sequence[str], goal: Goal | None = None) -> EffectiveTargets:
        goals = GOALS.values() if goal is None else [goal]
        return effective_targets(self.session, self.tree, units, self.period, goals)

    def _counted(self, units: Sequence[str], goal: Goal | None = None) -> dict[str, Measures]:
        """Return the units' measures for the period, except for the member panel's answers."""
        if goal is None:
            # The goals add the stocks of filled roles, which STOCKS does not list.
            stocks = STOCKS.union(*(known_goal.stocks for known_goal in GOALS.values()))
            with_flows = True
        else:
            stocks = goal.stocks
            is_based_on_flows = not goal.stocks
            # If the number of members must grow, its status also needs the flow `lapsed_in_year`.
            with_flows = is_based_on_flows or goal.must_grow
        # Any goal's status can depend on whether the unit has members.
        stocks |= MEMBERS.stocks | {LAPSED}
        measures = values_in_year(
            self.session, units, self.period.year, stocks=stocks, with_flows=with_flows
        )
        self._subtract_later_changes(units, measures, stocks)
        self._add_waiting(units, measures, goal)
        return measures

    def _subtract_later_changes(
        self, units: Sequence[str], measures: dict[str, Measures], stocks: frozenset[str]
    ) -> None:
        """Turn the values at the end of the year into the values on the period's day.

        This always applies to stocks, so that a member who leaves next month still counts today.
        It applies to flows only if the request asked for a certain day.
        """
        day = self.period.day
        if day.year != self.period.year:
            return  # Another year is shown as it stands on 31 December.
        names = set(stocks)
        if self.period.cut_off_at_day:
            for unit_measures in measures.values():
                names.update(unit_measures.keys())
        for unit, measure, change in changes_after(self.session, units, names, day):
            measures[unit][measure] -= change

    def _add_waiting(
        self, units: Sequence[str], measures: dict[str, Measures], goal: Goal | None
    ) -> None:
        """Add measures such as `welcome_call.waiting`: the members who can still be called in time.

        They depend on today's date, so they are not stored. `Goal.value` leaves these members out.
        """
        first = date(self.period.year, 1, 1)
        last = self.period.day if self.period.cut_off_at_day else date(self.period.year, 12, 31)
        for obligation in WITH_DEADLINE:
            if goal is None or goal.counts == f"obligations.{obligation}":
                waiting = count_waiting(self.session, obligation, units, first, last)
                for unit, count in waiting.items():
                    measures[unit][f"{obligation}.waiting"] = count

    def _describe(
        self, goal: Goal, unit: str, measures: Mapping[str, int], targets: EffectiveTargets
    ) -> schemas.GoalResponse:
        value = goal.value(measures)
        target = targets.target(goal, unit)
        pace = self._judge(goal, unit, value, target, measures, targets)
        # Setting a target of 0 is the way to say that a unit has no target.
        target = target or None
        local_target = targets.local(goal, unit) or None
        local_carried_from = targets.carried_from(goal, unit, local=True)
        unit_kind = self.tree.check_known(unit).kind
        return schemas.GoalResponse(
            key=goal.key,
            counts=goal.counts,
            main=goal.main,
            kind=goal.kind.value,
            value=value,
            yes_or_no=self._is_yes_or_no(goal, unit),
            target=target,
            target_from=targets.origin(goal, unit) if target else None,
            carried_from=targets.carried_from(goal, unit) if target else None,
            local_target=local_target,
            local_carried_from=local_carried_from if local_target else None,
            baseline=targets.baseline(goal, unit),
            split=goal.split(measures) if goal.has_split_in(unit_kind) else {},
            lapsed=lapses.count_lapsed(goal, measures),
            provisional=lapses.is_provisional(goal, measures, self.period),
            **vars(pace),
        )

    def _judge(
        self,
        goal: Goal,
        unit: str,
        value: float | None,
        target: float | None,
        measures: Mapping[str, int],
        targets: EffectiveTargets,
    ) -> Pace:
        """Return the goal's pace, with the status of the first special case that applies."""
        pace = pace_of_goal(goal, value, target, self.period.year, self.period.day)
        if target and self.tree.is_closed_on(unit, self.period.as_of):
            return Pace("closed")
        if goal.kind is Kind.PANEL:
            return self._judge_survey(goal, unit, measures, targets, pace)
        if self._is_not_started(goal, unit, value, target, measures):
            return replace(pace, status="not_started", rate_needed=None)
        if goal.counter == "conference" and pace.status == "behind" and self._awaits_conference:
            return Pace("too_early")
        # A goal must not look good only because nobody has ended the lapsed memberships, so it is
        # judged again as if they had been ended.
        if target and pace.status in ("met", "on_pace") and lapses.count_lapsed(goal, measures):
            origin = targets.origin(goal, unit)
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
        return bool(target) or self._counts_any_unit_in(goal, unit)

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
            is_from_baseline = targets.origin(goal, unit) == "baseline"
            return replace(pace, status="no_clear_change" if is_from_baseline else "too_close")
        return pace

    @cached_property
    def _awaits_conference(self) -> bool:
        """Whether no unit has attended the year's conference yet, so that none has missed it."""
        first = date(self.period.year, 1, 1)
        return not day_sums(self.session, [ROOT], [CONFERENCE], first, self.period.as_of)

    @cached_property
    def _has_only_first_chair(self) -> bool:
        """Whether the whole party has one member, as it has right after `samtal setup`."""
        return self.members([ROOT])[ROOT] == 1

    def _is_yes_or_no(self, goal: Goal, unit: str) -> bool:
        """Return whether the goal asks one thing of the unit itself, and nothing of those below.

        "Every branch has a chair" is a yes or no for a branch, but a number for its district.
        """
        if goal.counter == "commitments":
            return False  # A unit has several commitments.
        if self.tree.check_known(unit).kind not in goal.per_unit:
            return False
        return not any(self._counts_any_unit_in(goal, child) for child in self.tree.children(unit))

    def _counts_any_unit_in(self, goal: Goal, unit: str) -> bool:
        """Return whether the goal counts units, such as branches, and this subtree has any.

        `goal.per_unit` has the kinds of unit that the goal counts, and is empty for other goals.
        """
        if not goal.per_unit:
            return False
        nodes = [self.tree.get(code) for code in self.tree.subtree(unit)]
        return any(node and node.kind in goal.per_unit for node in nodes)
