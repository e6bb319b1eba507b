"""Generates demo members, including their transfers and departures."""

import random
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import date, timedelta

from infra.clock import add_months
from infra.organisation.apportion import apportion
from samtal.demo import people
from samtal.demo.calendar import joining_weight, spread
from samtal.demo.facts import Count, Fact, Request
from samtal.demo.people import Person
from samtal.demo.plan import JOINS, LEAVES, MEMBERS, TRANSFERS, Branch, Plan

SOURCE_WEIGHTS = {"digital": 46, "recruiter": 22, "conversation": 16, "activity": 9, "union": 7}
REASON_WEIGHTS = {"own_request": 52, "unpaid": 33, "death": 12, "exclusion": 3}
REASONS_COUNTED_AS_LEFT = ("own_request", "unpaid")
MEAN_MEMBERSHIP_YEARS = 9
MAX_MEMBERSHIP_YEARS = 40
MAX_DRAWS = 20
CORE_MEMBERS = 30
MIN_CORE_MEMBERS = 9
"""Enough for one holder of each post that visitors can try."""

DUPLICATES = 3

FEE_DAYS = timedelta(days=45)
PAID_EARLY_SHARE = 0.8
UNPAID_SHARE = 0.12


@dataclass(slots=True)
class Member:
    """A demo member, including any transfer or departure up to today.

    The tried branch has `core` members, who hold its posts, come to its meetings and never leave.
    Each other district has one, who is its chair.
    """

    id: str
    person: Person
    branch: Branch
    joined_on: date
    source: str
    paid_until: date
    moved_on: date | None = None
    moved_to: Branch | None = None
    left_on: date | None = None
    reason: str = ""
    prospect_id: str | None = None
    core: bool = False

    @property
    def imported(self) -> bool:
        """Whether the member joined before the demo period."""
        return self.source == "import"

    @property
    def last_branch(self) -> Branch:
        return self.moved_to or self.branch

    def is_member_on(self, day: date) -> bool:
        return self.joined_on <= day < (self.left_on or date.max)

    def branch_on(self, day: date) -> Branch:
        return self.branch if day < (self.moved_on or date.max) else self.last_branch

    def leaves_unit_on(self, unit: str) -> date | None:
        """Return the day the member leaves `unit`, or None if they stay.

        `unit` is the member's original branch or one of its ancestors.
        """
        return self.left_on if unit in self.last_branch.path else self.moved_on

    def body(self) -> dict[str, object]:
        return {
            "id": self.id,
            "unit": self.branch.code,
            "joined_on": self.joined_on,
            "source": self.source,
            "prospect_id": self.prospect_id,
            "paid_until": self.paid_until,
            **self.person,
        }

    def counts(self) -> Iterator[Count]:
        if not self.imported:
            yield Count("members_recruited", self.joined_on, self.branch.path)
            yield Count("welcome_call.due", self.joined_on, self.branch.path)
        yield Count("members_total", self.joined_on, self.branch.path)
        if self.moved_on is not None:
            yield Count("members_total", self.moved_on, self.branch.path, -1)
            yield Count("members_total", self.moved_on, self.last_branch.path)
        if self.left_on is not None:
            yield Count("members_total", self.left_on, self.last_branch.path, -1)
            if self.reason in REASONS_COUNTED_AS_LEFT:
                yield Count("members_left", self.left_on, self.last_branch.path)

    def departure(self) -> Fact:
        steps = []
        if self.moved_on is not None:
            transfer = {"unit": self.last_branch.code, "on": self.moved_on}
            steps.append(Request("membership", f"/members/{self.id}/transfer", transfer))
        if self.left_on is not None:
            leave = {"left_on": self.left_on, "reason": self.reason}
            steps.append(Request("membership", f"/members/{self.id}/leave", leave))
        return Fact(self.left_on or self.moved_on or self.joined_on, steps)


def generate(plan: Plan) -> list[Member]:
    """Return all current and former members in registration order."""
    members = list(_imported(plan))
    active = list(members)
    for year in plan.years:
        tried, others = (spread(n, year, joining_weight) for n in plan.split(plan.scaled(JOINS)))
        leaves = spread(plan.scaled(LEAVES), year)
        transfers = spread(plan.scaled(TRANSFERS), year)
        for day in plan.days(year):
            rng = plan.random(day, "members")
            _move(plan, rng, active, day, transfers[day])
            _leave(rng, active, day, leaves[day])
            # Add new members last, so that no member leaves on the day they join.
            units = [*plan.draw_in_tried(rng, tried[day]), *plan.draw_others(rng, others[day])]
            joined = list(_join(plan, rng, day, units))
            active.extend(joined)
            members.extend(joined)
    return members


def add_duplicates(members: list[Member]) -> None:
    """Give a few old members of the tried branch the name and birth date of an earlier one."""
    old = [each for each in members if each.imported and each.branch.is_tried and not each.core]
    old.sort(key=lambda each: each.joined_on)
    count = min(DUPLICATES, len(old) // 2)
    for earlier, later in zip(old[:count], reversed(old), strict=False):
        later.person |= {name: earlier.person[name] for name in ("name", "birth_date")}


def _imported(plan: Plan) -> Iterator[Member]:
    tried, others = plan.split(plan.scaled(MEMBERS))
    core = max(MIN_CORE_MEMBERS, round(CORE_MEMBERS * plan.tried_size))
    missing = max(0, core + 1 - tried)
    tried, others = tried + missing, others - missing
    rng = plan.random("imported", plan.tried.code)
    for number, unit in enumerate(plan.draw_in_tried(rng, tried)):
        member = _old_member(plan, rng, unit, number)
        member.core = number < core
        yield member
    counts = apportion(others, {branch.code: branch.population for branch in plan.others})
    seats = {
        max(branches, key=lambda branch: branch.population)
        for district, branches in plan.districts.items()
        if district != plan.tried.district
    }
    for branch in plan.others:
        rng = plan.random("imported", branch.code)
        for number in range(counts[branch.code]):
            member = _old_member(plan, rng, branch, number)
            member.core = number == 0 and branch in seats
            yield member


def _old_member(plan: Plan, rng: random.Random, unit: Branch, number: int) -> Member:
    years = min(MAX_MEMBERSHIP_YEARS, rng.expovariate(1 / MEAN_MEMBERSHIP_YEARS))
    joined_on = date(plan.first_year, 1, 1) - timedelta(days=1 + int(years * 365))
    person, paid_until = people.draw(rng, joined_on), _paid_until(plan, rng, joined_on)
    member_id = plan.id("imported", unit.code, number)
    return Member(member_id, person, unit, joined_on, "import", paid_until)


def _join(plan: Plan, rng: random.Random, day: date, units: list[Branch]) -> Iterator[Member]:
    sources = rng.choices(list(SOURCE_WEIGHTS), list(SOURCE_WEIGHTS.values()), k=len(units))
    for number, (unit, source) in enumerate(zip(units, sources, strict=True)):
        member_id = plan.id("joined", day, number)
        person, paid_until = people.draw(rng, day, new=True), _paid_until(plan, rng, day)
        yield Member(member_id, person, unit, day, source, paid_until)


def _paid_until(plan: Plan, rng: random.Random, joined_on: date) -> date:
    """Return the date on which the member's paid period ends, as seen from the first demo run.

    The fee is due on each anniversary of joining. Most members pay some weeks before, and a few are
    some weeks late.
    """
    chance, horizon = rng.random(), plan.imported_on
    if chance < UNPAID_SHARE:
        horizon -= FEE_DAYS
    elif chance > 1 - PAID_EARLY_SHARE:
        horizon += FEE_DAYS
    paid_until = add_months(joined_on, 12 * max(1, horizon.year - joined_on.year))
    return paid_until if paid_until > horizon else add_months(paid_until, 12)


def _move(plan: Plan, rng: random.Random, active: list[Member], day: date, count: int) -> None:
    """Transfer up to `count` random members to random branches.

    Members who have already been transferred are skipped.
    """
    for _ in range(count):
        index = _pick(rng, active, lambda member: member.moved_on is None)
        (branch,) = plan.draw_others(rng, 1)
        if index is not None and branch != active[index].branch:
            active[index].moved_on, active[index].moved_to = day, branch


def _leave(rng: random.Random, active: list[Member], day: date, count: int) -> None:
    """End up to `count` random memberships.

    Members who were transferred on the same day are skipped.
    """
    for _ in range(count):
        (reason,) = rng.choices(list(REASON_WEIGHTS), list(REASON_WEIGHTS.values()))
        index = _pick(rng, active, lambda member: member.moved_on != day)
        if index is not None:
            active[index].left_on, active[index].reason = day, reason
            active[index] = active[-1]
            active.pop()


def _pick(
    rng: random.Random, active: list[Member], matches: Callable[[Member], bool]
) -> int | None:
    for _ in range(MAX_DRAWS if active else 0):
        index = rng.randrange(len(active))
        if not active[index].core and matches(active[index]):
            return index
    return None
