"""Demo data for volunteers' reports of voter conversations, and for workplaces."""

import random
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date

from samtal.demo.calendar import conversation_weight, spread
from samtal.demo.campaigns import campaign_of_report
from samtal.demo.facts import Count, Fact, Request
from samtal.demo.members import Member
from samtal.demo.plan import Branch, Plan
from services.metrics.programme.goals import is_election_year

ARENAS = ("door", "phone", "online", "workplace", "neighbourhood", "own_network", "member_activity")
ELECTION_YEAR_WEIGHTS = (42, 18, 10, 8, 14, 5, 3)
OTHER_YEAR_WEIGHTS = (16, 20, 24, 16, 10, 9, 5)
TOPICS = {
    "vård": 28,
    "skola": 22,
    "trygghet": 17,
    "bostad": 11,
    "jobb": 9,
    "pension": 7,
    "klimat": 6,
}
"""How often voters bring up each topic."""

MEAN_REPORT_SIZE = {True: 40.0, False: 10.0}
MAX_REPORT_SIZE = 150
VOLUNTEERS = 12
VOIDED_SHARE = 0.002
VOID_REASONS = ("mistake", "duplicate", "withdrawn")
WORKPLACES = ("Sjukhuset", "Bussdepån", "Centrallagret")
BRANCHES_WITH_WORKPLACES = 12


@dataclass(frozen=True, slots=True)
class Report:
    """One volunteer's report for one day. `void_reason` is empty unless it is voided."""

    branch: Branch
    held_on: date
    arena: str
    count: int
    body: dict[str, object]
    void_reason: str

    def counts(self) -> Iterator[Count]:
        if not self.void_reason:
            for counter in ("conversations", self.arena):
                yield Count(counter, self.held_on, self.branch.path, self.count)

    def void(self) -> Fact:
        path = f"/conversations/{self.body['id']}/void"
        return Fact(self.held_on, [Request("campaign", path, {"reason": self.void_reason})])


def workplaces(plan: Plan) -> Iterator[Fact]:
    for branch in plan.largest(BRANCHES_WITH_WORKPLACES):
        for name in _workplace_names(branch):
            body = {"id": plan.id("workplace", name), "unit": branch.code, "name": name}
            yield Fact(plan.imported_on, [Request("campaign", "/workplaces", body)])


def generate(plan: Plan, members: Iterable[Member]) -> Iterator[Report]:
    """Yield all reports. In the tried branch, the core members report as themselves."""
    core = [each.id for each in members if each.core and each.imported and each.branch.is_tried]
    yield from _reports(plan, core, tried=True)
    yield from _reports(plan, [], tried=False)


def draw_topics(rng: random.Random) -> list[str]:
    return sorted(set(rng.choices(list(TOPICS), list(TOPICS.values()), k=rng.choice((0, 1, 1, 2)))))


def _reports(plan: Plan, reporters: Sequence[str], *, tried: bool) -> Iterator[Report]:
    """Yield the reports of the tried branch, or those of all the others."""
    with_workplaces = plan.largest(BRANCHES_WITH_WORKPLACES)
    for day, sizes in _report_sizes(plan, tried=tried):
        rng = plan.random(day, "conversations", tried)
        weights = ELECTION_YEAR_WEIGHTS if is_election_year(day.year) else OTHER_YEAR_WEIGHTS
        arenas = rng.choices(ARENAS, weights, k=len(sizes))
        branches = [plan.tried] * len(sizes) if tried else plan.draw_others(rng, len(sizes))
        for number, (size, arena, branch) in enumerate(zip(sizes, arenas, branches, strict=True)):
            at_workplace = arena == "workplace" and branch in with_workplaces
            body = {
                "id": plan.id("conversation", day, tried, number),
                "unit": branch.code,
                "arena": arena,
                "held_on": day,
                "count": size,
                "logged_by": _volunteer(plan, branch, reporters, rng.randrange(VOLUNTEERS)),
                "topics": draw_topics(rng),
                "workplace": rng.choice(_workplace_names(branch)) if at_workplace else None,
                "campaign_id": campaign_of_report(plan, arena, day),
            }
            void_reason = rng.choice(VOID_REASONS) if rng.random() < VOIDED_SHARE else ""
            yield Report(branch, day, arena, size, body, void_reason)


def _volunteer(plan: Plan, branch: Branch, members: Sequence[str], number: int) -> str:
    return members[number] if number < len(members) else plan.id("volunteer", branch.code, number)


def _report_sizes(plan: Plan, *, tried: bool) -> Iterator[tuple[date, list[int]]]:
    """Yield (day, report sizes) for each day up to today.

    A report's size is its number of conversations. The sizes of a full year add up to the yearly
    total.
    """
    for year in plan.years:
        rng = plan.random(year, "sizes", tried)
        mean = MEAN_REPORT_SIZE[is_election_year(year)]
        unreported, size = 0, _draw_size(rng, mean)
        total = plan.split(plan.conversations(year))[0 if tried else 1]
        for day, count in spread(total, year, conversation_weight).items():
            unreported += count
            sizes = []
            while unreported >= size:
                sizes.append(size)
                unreported -= size
                size = _draw_size(rng, mean)
            if day == date(year, 12, 31) and unreported:
                sizes.append(unreported)
            if day <= plan.today:
                yield day, sizes


def _draw_size(rng: random.Random, mean: float) -> int:
    return min(MAX_REPORT_SIZE, 1 + int(rng.expovariate(1 / (mean - 0.5))))


def _workplace_names(branch: Branch) -> list[str]:
    return [f"{kind}, {branch.name}" for kind in WORKPLACES]
