"""Demo data for open tasks in branches and for members willing to take on tasks."""

from collections.abc import Iterable, Iterator
from datetime import date

from samtal.demo.facts import Fact, Request
from samtal.demo.members import Member
from samtal.demo.people import INTERESTS
from samtal.demo.plan import Plan

TITLES = ("Samordna dörrknackningen", "Sköta kommunens sida", "Leda en studiecirkel")
BRANCHES = 9
WILLING_PER_BRANCH = 4


def generate(plan: Plan, members: Iterable[Member]) -> Iterator[Fact]:
    day = plan.imported_on
    present = [each for each in members if each.joined_on < day < (each.left_on or date.max)]
    for number, branch in enumerate(plan.largest(BRANCHES)):
        for place in range(len(TITLES)) if branch == plan.tried else [number]:
            body = {
                "id": plan.id("task", branch.code, TITLES[place % len(TITLES)]),
                "unit": branch.code,
                "title": TITLES[place % len(TITLES)],
                "interests": [INTERESTS[place % len(INTERESTS)]],
            }
            yield Fact(day, [Request("membership", "/tasks", body)])
        willing = [each for each in present if each.branch == branch and each.person["interests"]]
        for member in willing[:WILLING_PER_BRANCH]:
            consent = {"tasks": True, "posts": True, "consent_at": f"{member.joined_on}T08:00:00Z"}
            path = f"/members/{member.id}/willingness"
            yield Fact(day, [Request("membership", path, consent, "PUT")])
