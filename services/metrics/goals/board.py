"""Reads a unit's goal board for any year or day: its goals, and its statistics without a target."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from statistics import median

from sqlalchemy.orm import Session

from infra.core.green_threads import cooperative_yield
from infra.programme.counters import SHARES, Kind
from infra.programme.tree import ROOT, Node, Tree
from infra.validation.schema import from_attributes, not_none
from services.metrics.counting.counters import CONFERENCE, FIRST_TASK, STOCKS
from services.metrics.counting.figure_rules import LAPSED
from services.metrics.counting.panel_answers import latest_answers
from services.metrics.counting.queries import (
    DECIDING_KINDS,
    Measures,
    changes_after,
    day_sums,
    first_tasks,
    matches,
    values_in_year,
)
from services.metrics.counting.reported_totals import segment_totals, year_totals
from services.metrics.goals import lapses, schemas
from services.metrics.goals.pace import Pace, Period, as_number, pace_of_goal
from services.metrics.goals.programme import GOALS, MEMBERS, PANEL_UNITS, Goal, goals_of
from services.metrics.goals.targets.models import EffectiveTargets, effective_targets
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
                    parent=not_none(node.parent),
                    members=members[node.code],
                )
                for node in nodes
            ],
            own_part=schemas.RemainderResponse(
                value=goal.value(rest), target=targets.remainder(goal, unit, codes)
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
        """Return each unit's number of members at the end of the reporting period."""
        measures = self._counted(units, MEMBERS)
        return {unit: max(0, measures[unit].get("members", 0)) for unit in units}

    def targets(self, units: Sequence[str], goal: Goal | None = None) -> EffectiveTargets:
        goals = GOALS.values() if goal is None else [goal]
        return effective_targets(self.session, self.tree, units, self.period, goals)

    def _counted(self, units: Sequence[str], goal: Goal | None = None) -> dict[str, Measures]:
        year, day, past = self.period
        stocks = (
            goal.stocks
            if goal
            else STOCKS.union(*(known_goal.stocks for known_goal in GOALS.values()))
        )
        flows = goal is None or not stocks or goal.must_grow
        stocks |= MEMBERS.stocks | {LAPSED}
        measures = values_in_year(self.session, units, year, stocks=stocks, flows=flows)
        cut_off_at_day = set(stocks)
        # Subtract changes dated after `day`: always from stocks, and from flows only if `past`.
        if past:
            cut_off_at_day.update(*measures.values())
        if cut_off_at_day and year == day.year:
            for unit, measure, count in changes_after(self.session, units, cut_off_at_day, day):
                measures[unit][measure] -= count
        first = date(year, 1, 1)
        last = day if past else date(year, 12, 31)
        for kind in WITH_DEADLINE:
            if goal is None or goal.counts == f"obligations.{kind}":
                for unit, count in count_waiting(self.session, kind, units, first, last).items():
                    measures[unit][f"{kind}.waiting"] = count
        return measures

    def _describe(
        self, goal: Goal, unit: str, measures: Mapping[str, int], targets: EffectiveTargets
    ) -> schemas.GoalResponse:
        value = goal.value(measures)
        target = targets.target(goal, unit)
        kind = self.tree.check_known(unit).kind
        pace = pace_of_goal(goal, value, target, self.period.year, self.period.day)
        has_result = bool(value) or goal.kind in SHARES
        members = measures.get("members", 0)
        has_members = members > 1 or (members == 1 and not self._has_only_first_chair)
        if not has_result and not has_members and (target or self._counts_units(goal, unit)):
            pace = replace(pace, status="not_started", rate_needed=None)
        if goal.counter == "conference" and pace.status == "behind" and self._awaits_conference:
            pace = Pace("too_early")
        if goal.kind is Kind.PANEL:
            pace = self._judge_survey(goal, unit, measures, targets, pace)
        if target and self.tree.is_closed_on(unit, self.period.as_of):
            pace = Pace("closed")
        local_target = targets.local(goal, unit) or None
        lapsed = lapses.count_lapsed(goal, measures)
        origin = targets.origin(goal, unit) if target else None
        if lapsed and target and pace.status in ("met", "on_pace"):
            status = lapses.status_without_lapsed(goal, measures, target, origin, self.period)
            pace = replace(pace, status=status)
        return schemas.GoalResponse(
            key=goal.key,
            counts=goal.counts,
            main=goal.main,
            kind=goal.kind.value,
            value=value,
            yes_or_no=self._is_yes_or_no(goal, unit),
            target=target or None,
            target_from=origin,
            carried_from=targets.carried_from(goal, unit) if target else None,
            local_target=local_target,
            local_carried_from=targets.carried_from(goal, unit, local=True)
            if local_target
            else None,
            baseline=targets.baseline(goal, unit),
            split=goal.split(measures) if goal.has_split_in(kind) else {},
            lapsed=lapsed,
            provisional=lapses.is_provisional(goal, measures, self.period),
            **vars(pace),
        )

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
        good, answers = (measures.get(f"{goal.part}.{name}", 0) for name in ("good", "answers"))
        if (
            answers
            and pace.expected
            and targets.is_within_margin_of_error(goal, unit, good, answers)
        ):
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
        """Return whether the goal asks one thing of the unit itself, and nothing of those below."""
        kind = self.tree.check_known(unit).kind
        if goal.counter == "commitments" or kind not in goal.per_unit:
            return False
        return not any(self._counts_units(goal, child) for child in self.tree.children(unit))

    def _counts_units(self, goal: Goal, unit: str) -> bool:
        nodes = map(self.tree.get, self.tree.subtree(unit) if goal.per_unit else ())
        return any(node and node.kind in goal.per_unit for node in nodes)


SUMMED_MEASURES = {
    "participants": ("participants.",),
    "guests": ("guests.",),
    "signatures": ("signatures",),
    "decision_meetings": tuple(f"activities.{kind}" for kind in DECIDING_KINDS),
    "prospects": ("prospects.",),
    "prospects_asked": ("prospects_asked",),
    "prospects_joined": ("prospects_joined",),
    "mentorships": ("mentorships",),
    "courses_completed": ("courses.",),
    "proposals_received": ("proposals.",),
    "proposals_answered": ("proposals_answered.",),
}
"""Maps each figure without a target to the counters it sums. `name.` means all `name.*`."""

SPLIT_FIGURES = (
    "prospects",
    "courses_completed",
    "proposals_received",
    "proposals_answered",
)

DAYS_OF_A_RECRUIT = 365

UNITS_WITH_YEAR_TOTALS = ("party", "district", "branch")


def summed_figures(measures: Mapping[str, int]) -> dict[str, float | None]:
    return {
        name: sum(count for measure, count in measures.items() if matches(measure, summed))
        for name, summed in SUMMED_MEASURES.items()
        if summed
    }


def split_figures(measures: Mapping[str, int]) -> dict[str, dict[str, int]]:
    return {
        name: {
            measure.removeprefix(prefix): count
            for measure, count in sorted(measures.items())
            if measure.startswith(prefix) and count
        }
        for name in SPLIT_FIGURES
        for prefix in SUMMED_MEASURES[name]
    }


def reported_figures(session: Session, node: Node, period: Period) -> dict[str, float | None]:
    """Return the goal board statistics that are not simple counter sums.

    Suppressed or unknown values are None.
    """
    unit = node.code
    year = period.year
    day = period.day
    figures = {"days_to_first_task": days_to_first_task(session, unit, period)}
    if node.kind in UNITS_WITH_YEAR_TOTALS:
        figures |= year_totals(session, unit, year, day)
    if node.kind in PANEL_UNITS:
        figures |= segment_totals(session, unit, year, day)
    return figures


def days_to_first_task(session: Session, unit: str, period: Period) -> float | None:
    """Return the median number of days from joining the party to a first volunteer task.

    Only first tasks started in the period count. Waits longer than a year are excluded, because
    those members joined before the system recorded tasks.
    """
    counts = Counter(first_tasks(session, unit, period.year))
    if period.past:
        for _, measure, count in changes_after(session, [unit], counts, period.day):
            counts[measure] -= count
    days = [int(measure.removeprefix(FIRST_TASK)) for measure in counts.elements()]
    recent = [days_waited for days_waited in days if days_waited <= DAYS_OF_A_RECRUIT]
    return as_number(median(recent)) if recent else None
