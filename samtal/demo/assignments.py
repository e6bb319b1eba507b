"""Generates demo role assignments, such as officers, mentors and volunteers."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from random import Random

from infra.organisation.posts import CHAIR
from infra.organisation.tree import ROOT
from samtal.demo.facts import Fact, Request, count_between
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from services.access.demo_roles.schemas import TRIED_BRANCH
from services.metrics.programme.goals import is_election_year

OFFICER_SHARES = {"welcome_officer": 0.26, "programme_officer": 0.15, "union_leader": 0.1}
"""The chance that a branch fills each officer role with an imported member.

Imported members are those who joined before the demo period.
"""

NEW_OFFICER_SHARE = 0.15
"""The chance that a branch fills a vacant officer role with a new member."""

CHAIR_SHARE = 0.75
CHAIR_TITLE = "Ordförande"
DISTRICT_OFFICER_SHARE = 0.85
POST_SPHERES = {CHAIR_TITLE: "party", "Kassör": "party", "Ledamot i fullmäktige": "public"}
BRANCHES_PER_POST = 12
FIRST_TASKS = ("volunteer_campaign", "volunteer_organisation", "activity_leader")
FIRST_TASK_SHARES = {True: 0.18, False: 0.05}
"""The shares of new members, in the tried branch and elsewhere."""

TRIED_ROLES = (
    *OFFICER_SHARES,
    *("study_organiser", "registrar"),
    *POST_SPHERES,
    *("mentor", "mentor", "mentor", "activity_leader", "volunteer_campaign"),
)
"""The roles and elected posts of the tried branch's core members."""

Pool = dict[str, list[Member]]
"""Members without an assignment, by branch."""


@dataclass(frozen=True, slots=True)
class Assignment:
    """A member's role in their branch, their district or the party."""

    id: str
    member: Member
    unit: str
    role: str
    started_on: date
    post: dict[str, str]

    @property
    def path(self) -> tuple[str, ...]:
        """The codes of the unit and its ancestors."""
        path = self.member.branch.path
        return path[path.index(self.unit) :]

    @property
    def ended_on(self) -> date | None:
        """The date on which the member leaves the unit, which ends the assignment."""
        return self.member.leaves_unit_on(self.unit)

    def fact(self) -> Fact:
        body = {
            "id": self.id,
            "member_id": self.member.id,
            "unit": self.unit,
            "role": self.role,
            "started_on": self.started_on,
            **self.post,
        }
        counts = count_between(f"{self.role}s", self.started_on, self.ended_on, self.path)
        if self.role == "welcome_officer" and TRIED_BRANCH in self.path[1:]:
            counts = []  # The goal leaves associations out.
        return Fact(self.started_on, [Request("membership", "/assignments", body)], counts)


def generate(plan: Plan, members: Sequence[Member]) -> list[Assignment]:
    """Return all assignments up to today. Only an elected chair has two."""
    old: Pool = defaultdict(list)
    new: Pool = defaultdict(list)
    for member in members:
        if not member.core:
            (old if member.imported else new)[member.branch.code].append(member)
    for pool in old.values():
        pool.sort(key=lambda member: (member.joined_on, member.id))
    core = [member for member in members if member.core]
    drafts = [
        *_in_tried(plan, [member for member in core if member.branch.is_tried]),
        *_district_chairs(plan, [member for member in core if not member.branch.is_tried]),
        *_in_associations(plan, old),
        *_in_districts(plan, old),
        *_officers(plan, old, new),
        *_posts(plan, old),
        *_invited(plan, new),
        *_first_tasks(plan, new),
    ]
    drafts += _branch_chairs(plan, old, drafts)
    return [
        each
        for each in drafts
        if each.started_on <= plan.today and each.started_on < (each.ended_on or date.max)
    ]


def _in_tried(plan: Plan, core: list[Member]) -> Iterator[Assignment]:
    """Yield the tried branch's roles. It also supplies the holders of the posts above it."""
    above = ((CHAIR, ROOT), ("registrar", ROOT), (CHAIR, plan.tried.district))
    for member, (role, unit) in zip(core, above, strict=False):
        yield _new(plan, plan.random(member.id, role), member, role, unit)
    for member, role in zip(core[len(above) :], TRIED_ROLES, strict=False):
        rng = plan.random(member.id, role)
        if role in POST_SPHERES:
            yield _new(plan, rng, member, "elected_post", plan.tried.code, **_post(plan, role))
        else:
            yield _new(plan, rng, member, role, plan.tried.code)


def _invited(plan: Plan, new: Pool) -> Iterator[Assignment]:
    """Yield a post that began just before the first run, so that its invitation is open."""
    day, pool = plan.imported_on - timedelta(days=2), new[plan.tried.code]
    for member in pool:
        is_recent = 14 <= (day - member.joined_on).days <= 120
        if is_recent and member.is_member_on(day) and "email" in member.person:
            pool.remove(member)
            post = _new(plan, plan.random(member.id), member, "study_organiser", plan.tried.code)
            yield replace(post, started_on=day)
            return


def _district_chairs(plan: Plan, core: list[Member]) -> Iterator[Assignment]:
    for member in core:
        yield _new(plan, plan.random(member.id, CHAIR), member, CHAIR, member.branch.district)


def _branch_chairs(plan: Plan, old: Pool, drafts: list[Assignment]) -> list[Assignment]:
    """Return the chairs of most branches. An elected chair holds the post, if there is one."""
    chairs = {
        each.unit: replace(each, id=plan.id(CHAIR, each.id), role=CHAIR, post={})
        for each in drafts
        if each.post.get("title") == CHAIR_TITLE
    }
    for branch in plan.others:
        rng = plan.random(branch.code, CHAIR)
        is_filled = rng.random() < CHAIR_SHARE * plan.tried_size
        if is_filled and branch.code not in chairs and old[branch.code]:
            chairs[branch.code] = _new(plan, rng, old[branch.code].pop(), CHAIR, branch.code)
    return list(chairs.values())


def _in_associations(plan: Plan, old: Pool) -> Iterator[Assignment]:
    """Yield the associations' welcome officers. The smallest association has none."""
    for association in plan.associations[:-1]:
        if pool := old[association.code]:
            rng = plan.random(association.code, "welcome_officer")
            yield _new(plan, rng, pool.pop(), "welcome_officer", association.code)


def _in_districts(plan: Plan, old: Pool) -> Iterator[Assignment]:
    """Yield the district-level assignments of mentors and welcome officers.

    The members come from each district's largest branch.
    """
    for district, branches in plan.districts.items():
        largest = max(branches, key=lambda branch: branch.population)
        rng = plan.random(district, "assignments")
        has_officer = rng.random() < DISTRICT_OFFICER_SHARE * plan.unit_share
        has_officer |= district == plan.tried.district
        for role in ("welcome_officer", "mentor") if has_officer else ("mentor",):
            if old[largest.code]:
                yield _new(plan, rng, old[largest.code].pop(), role, district)


def _officers(plan: Plan, old: Pool, new: Pool) -> Iterator[Assignment]:
    for branch in plan.others:
        for role, share in OFFICER_SHARES.items():
            rng = plan.random(branch.code, role)
            chance = rng.random() / plan.unit_share
            if chance < share and old[branch.code]:
                yield _new(plan, rng, old[branch.code].pop(), role, branch.code)
            elif share <= chance < share + (1 - share) * NEW_OFFICER_SHARE and new[branch.code]:
                yield _new(plan, rng, new[branch.code].pop(0), role, branch.code)


def _posts(plan: Plan, old: Pool) -> Iterator[Assignment]:
    for number, title in enumerate(POST_SPHERES):
        for branch in plan.largest(BRANCHES_PER_POST * (len(POST_SPHERES) - number)):
            rng = plan.random(branch.code, title)
            if old[branch.code] and not branch.is_tried:
                member = old[branch.code].pop()
                yield _new(plan, rng, member, "elected_post", branch.code, **_post(plan, title))


def _post(plan: Plan, title: str) -> dict[str, str]:
    election = next(year for year in range(plan.imported_on.year, 9999) if is_election_year(year))
    mandates = {"party": f"{plan.first_year + 2}-03-31", "public": f"{election}-12-31"}
    sphere = POST_SPHERES[title]
    return {"title": title, "sphere": sphere, "mandate_until": mandates[sphere]}


def _first_tasks(plan: Plan, new: Pool) -> Iterator[Assignment]:
    for code, members in new.items():
        for member in members:
            rng = plan.random(member.id, "first task")
            if rng.random() < FIRST_TASK_SHARES[member.branch.is_tried]:
                yield _new(plan, rng, member, rng.choice(FIRST_TASKS), code)


def _new(plan: Plan, rng: Random, member: Member, role: str, unit: str, **post: str) -> Assignment:
    """Return an assignment that starts 14 to 120 days after the member joined.

    The goal board shows the median time from joining to an assignment. Members of long standing
    were appointed at one of the two last annual meetings before the demo period.
    """
    started_on = member.joined_on + timedelta(days=rng.randint(14, 120))
    annual_meeting = date(plan.first_year - 1 - started_on.month % 2, 3, started_on.day)
    started_on = max(started_on, annual_meeting)
    return Assignment(plan.id(role, unit, member.id), member, unit, role, started_on, post)
