"""Generates demo data for the reform commitments that units have fulfilled."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import date, timedelta

from infra.organisation.commitments import CATALOGUE
from infra.organisation.tree import ROOT
from samtal.demo.assignments import FIRST_TASKS, Assignment
from samtal.demo.facts import Count, Fact, Request, count_between
from samtal.demo.plan import Plan
from services.metrics.counters.intervals import Interval, interval_steps

FULFILLED_SHARES = {"party": 0.9, "district": 0.35, "branch": 0.6}
BRANCHES_REPORTING_ALL = 12

LEVEL_OF_PATH = {1: "party", 2: "district", 3: "branch", 4: "branch"}
"""Maps the length of a unit's path to the unit's level. Associations have a branch's."""

KEYS_OF_COUNTS = {
    "conversations": ("campaign.run", "digital.use"),
    "local_activities": ("planning.open_activity", "planning.conference"),
    "conference_attendance": ("planning.attend_conference",),
    "union_meetings": ("union.activity",),
    "follow_ups": ("organise.weak_areas",),
}
"""Maps each counter to the commitments that a unit fulfils by increasing that counter."""

KEY_OF_ROLE = {
    "programme_officer": "planning.programme_officer",
    "union_leader": "union.appoint_leaders",
    **dict.fromkeys(("mentor", *FIRST_TASKS), "organise.delegate_roles"),
}


def generate(plan: Plan) -> Iterator[Fact]:
    """Yield demo events for the commitments that units mark as fulfilled by hand."""
    paths: dict[str, list[tuple[str, ...]]] = {
        "party": [(ROOT,)],
        "district": [(district, ROOT) for district in plan.districts],
        "branch": [branch.path for branch in plan.largest(BRANCHES_REPORTING_ALL)],
    }
    for kind in CATALOGUE.values():
        if kind.fact is None:
            for level in kind.levels:
                for path in paths[level]:
                    size = plan.tried_size if path[0] in plan.tried.path else plan.unit_share
                    yield from _draw(plan, kind.key, FULFILLED_SHARES[level] * size, path)


def fulfilled_by_facts(
    plan: Plan, assignments: Iterable[Assignment], counts: Iterable[Count]
) -> Iterator[Count]:
    """Yield the expected changes to the `commitments_fulfilled` counter.

    This covers only commitments that are fulfilled automatically, for example by assigning a role
    or holding an activity.
    """
    intervals: dict[tuple[tuple[str, ...], str], list[Interval]] = defaultdict(list)
    for count in counts:
        for key in KEYS_OF_COUNTS.get(count.name, ()):
            intervals[count.path, key].append((count.on, _expiry(key, count.on)))
    for each in assignments:
        if each.role in KEY_OF_ROLE:
            interval = (each.started_on, each.ended_on)
            intervals[each.path, KEY_OF_ROLE[each.role]].append(interval)
    for year in plan.years:
        interval = (date(year, 1, 1), date(year + 1, 1, 1))
        intervals[(ROOT,), "campaign.break_down"].append(interval)
    for (path, key), fulfilled in intervals.items():
        if LEVEL_OF_PATH[len(path)] in CATALOGUE[key].levels:
            for day, change in interval_steps(fulfilled):
                yield Count("commitments_fulfilled", day, path, change)


def _draw(plan: Plan, key: str, share: float, path: tuple[str, ...]) -> Iterator[Fact]:
    yearly = CATALOGUE[key].yearly
    for year in plan.years if yearly else plan.years[:1]:
        rng = plan.random(path[0], key, year)
        day = date(year, 1, 10) + timedelta(days=rng.randrange(330 if yearly else 660))
        if rng.random() < share and day <= plan.today:
            yield _fulfil(path, key, day)


def _fulfil(path: tuple[str, ...], key: str, day: date) -> Fact:
    url_path = f"/units/{path[0]}/commitments/{key}"
    request = Request("membership", url_path, {"fulfilled_on": day})
    return Fact(
        day, [request], count_between("commitments_fulfilled", day, _expiry(key, day), path)
    )


def _expiry(key: str, day: date) -> date | None:
    """Return the next 1 January for a yearly commitment, or None if it never expires."""
    return date(day.year + 1, 1, 1) if CATALOGUE[key].yearly else None
