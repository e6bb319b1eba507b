"""The demo's baselines and targets, and how the targets are divided among districts and branches.

The figures below are for the whole party, and are scaled down to the size of the demo. The "demo
branch" is the one that visitors sign in to, and `plan.demo.path` is that branch, its district and
the party.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from datetime import date
from itertools import product
from math import ceil

from infra.domain.organisation.apportion import apportion
from infra.programme.tree import ROOT
from samtal.demo import activity_calendar
from samtal.demo.check import Expected
from samtal.demo.members import YEARLY_NEW_MEMBERS
from samtal.demo.plan import MEMBERS, Plan, is_election_year
from samtal.demo.story_events import Request, StoryEvent

TARGETS = {"members_recruited": 10_000, "members_total": 100_001, "conversations": 200_000}
ELECTION_YEAR_TARGETS = TARGETS | {"conversations": 1_500_000}
"""The targets of an election year. The conversation target is invented for the demo."""

BASELINES = {
    "members_recruited": YEARLY_NEW_MEMBERS,
    "members_total": MEMBERS,
    "members_left": 3_900,
}
"""The starting value that each goal's progress is measured from. `members_left` is invented."""

WELCOMED_TARGET = 0.75

DEMO_BRANCH_GROWTH = 1.05
"""The demo branch's targets are at least this many times its results of the year before."""


def party_targets(plan: Plan, year: int) -> dict[str, int]:
    targets = ELECTION_YEAR_TARGETS if is_election_year(year) else TARGETS
    return {key: plan.scaled(figure) for key, figure in targets.items()}


def targets(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the demo events that set each goal's starting value (baseline) and yearly targets."""
    yield from _baselines(plan)
    yield from _yearly_targets(plan)
    yield from _first_activity_targets(plan)


def _baselines(plan: Plan) -> Iterator[StoryEvent]:
    """Scale the party's BASELINES to the size of the demo branch, its district and the party."""
    for (key, figure), unit in product(BASELINES.items(), plan.demo.path):
        members = sum(branch.size for branch in plan.branches if unit in branch.path)
        value = max(1, round(figure * members / MEMBERS))
        baseline = {"value": value, "source": "Programmet, i demons skala"}
        path = f"/targets/{plan.first_day.year}/{unit}"
        body = {"key": key, "baseline": baseline}
        yield StoryEvent(plan.first_day, [Request("metrics", path, {"goals": [body]}, "PATCH")])


def _yearly_targets(plan: Plan) -> Iterator[StoryEvent]:
    for year in (*plan.years, plan.today.year + 1):
        target_by_goal = party_targets(plan, year)
        steps = [_target(goal, year, ROOT, target) for goal, target in target_by_goal.items()]
        steps += [
            _target("members_welcomed", year, unit, WELCOMED_TARGET) for unit in plan.demo.path
        ]
        yield StoryEvent(date(year - 1, 1, 1), steps)


def _first_activity_targets(plan: Plan) -> Iterator[StoryEvent]:
    """Set the targets for local activities in the demo's first two years.

    By default, a unit's target is its result from the year before, plus one. The demo has complete
    results only from its second year, so until then it sets what that rule would have given.
    """
    first_year, second_year = plan.years[:2]
    for year in (first_year, second_year):
        held_year_before: Counter[str] = Counter()
        for branch in activity_calendar.yearly_counts(plan, year):
            held = activity_calendar.usual_count(plan, branch, year - 1)
            for unit in branch.path:
                held_year_before[unit] += held
        for unit, held in held_year_before.items():
            target = held + 1 if held else 0
            steps = [_target("local_activities", year, unit, target)]
            if year == second_year:
                # A target that was set carries over to later years. None restores the default.
                change = {"key": "local_activities", "target": None}
                path = f"/targets/{year + 1}/{unit}"
                steps.append(Request("metrics", path, {"goals": [change]}, "PATCH"))
            yield StoryEvent(plan.first_day, steps)


def breakdowns(plan: Plan, result_events: Iterable[StoryEvent]) -> Iterator[StoryEvent]:
    """Divide each year's targets among the districts and their branches.

    `result_events` must include the demo branch's new members, departures and conversations.
    The target for members in all is divided only from the year of the demo's first run.
    """
    results = Expected(count for event in result_events for count in event.counts)
    for year in plan.years:
        day = date(year, 1, 1)
        for key, target in party_targets(plan, year).items():
            if key == "members_total" and year < plan.started_on.year:
                continue
            branch_targets = _divide(plan, target, _least_demo_target(plan, results, key, year))
            parts_by_district = {
                district: {branch.code: branch_targets[branch.code] for branch in branches}
                for district, branches in plan.districts.items()
            }
            district_targets = {
                district: sum(parts.values()) for district, parts in parts_by_district.items()
            }
            parts_by_unit = {ROOT: district_targets, **parts_by_district}
            steps = [_division(key, year, unit, parts) for unit, parts in parts_by_unit.items()]
            yield StoryEvent(day, steps)


def _least_demo_target(plan: Plan, results: Expected, key: str, year: int) -> int:
    """Return a target somewhat above the demo branch's result of the year before `year`."""
    if key == "conversations" and is_election_year(year - 1):
        return 0  # Nobody expects as many conversations in the year after an election.
    last_result = results.value(key, plan.demo.code, year - 1) or 0
    return ceil(last_result * DEMO_BRANCH_GROWTH)


def _divide(plan: Plan, target: int, least_demo_target: int) -> dict[str, int]:
    """Divide a target among the branches by size, but give the demo branch at least its minimum.

    For example, its share of 200 recruits is 23. If it recruited 31 last year, it gets 33, and the
    other branches divide 167.
    """
    sizes = {branch.code: branch.size for branch in plan.branches}
    demo_share = apportion(target, sizes)[plan.demo.code]
    demo_target = min(target, max(demo_share, least_demo_target))
    other_sizes = {branch.code: branch.size for branch in plan.branches if not branch.is_demo}
    return {plan.demo.code: demo_target} | apportion(target - demo_target, other_sizes)


def _target(key: str, year: int, unit: str, target: float) -> Request:
    return Request("metrics", f"/targets/{key}/{year}/{unit}", {"target": target}, "PUT")


def _division(key: str, year: int, unit: str, parts: Mapping[str, int]) -> Request:
    body = {"parts": [{"unit": code, "target": target} for code, target in parts.items()]}
    return Request("metrics", f"/targets/{key}/{year}/{unit}/break-down", body, "PATCH")
