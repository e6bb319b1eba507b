"""Generates the demo's officers, its small volunteer tasks and its mentorships."""

from collections.abc import Iterator
from datetime import date, timedelta
from typing import NamedTuple

from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT
from samtal.demo.members import ASSOCIATIONS, Member
from samtal.demo.people import INTERESTS
from samtal.demo.plan import Branch, Path, Plan
from samtal.demo.profiles import CHAIR, THRIVING
from samtal.demo.story_events import Count, Request, StoryEvent

ELECTED = "elected_office"
FIRST_TASKS = ("volunteer_campaign", "volunteer_organisation", "activity_leader")
MORE_IN_DEMO = (
    "study_organiser", "registrar", "mentor", "mentor", "mentor", "activity_leader",
    "secretary", "treasurer", "nominating_committee",
)  # fmt: skip
AUDITOR = "Revisor"
ELECTED_IN_DEMO = {AUDITOR: "off_board", "Ledamot i fullmäktige": "public"}
COUNTS_OF_ROLE = {
    "welcome_officer": ("welcome_officers",),
    "programme_officer": ("programme_officers", "planning.programme_officer"),
    "union_leader": ("union_leaders", "union.appoint_leaders"),
    **dict.fromkeys(("mentor", *FIRST_TASKS), ("organise.delegate_roles",)),
}
"""The counters that an appointment raises, and (with a dot) the commitments that it fulfils."""
OPEN_TASKS = (
    ("Samordna dörrknackningen", "Välj område och samla gänget en kväll i månaden."),
    ("Sköta kommunens sida", "Lägg ut våra möten och en bild då och då. En halvtimme i veckan."),
    (
        "Leda en studiecirkel",
        "Fem kvällar i vår. Du får material, och hjälp första gången.",
    ),
)
WILLING = 3
UNION_CONTACTS = 6


class HeldRole(NamedTuple):
    """A demo member's role in the unit `path[0]`. Role holders never leave the demo's party."""

    member: Member
    role: str
    path: Path
    started_on: date
    title: str = ""

    @property
    def is_elected(self) -> bool:
        role = PROGRAMME.roles.get(self.role)
        return role.elected if role else self.role == ELECTED

    def id_in(self, plan: Plan) -> str:
        return plan.id("role", self.member.id, self.role, self.path[0])


def generate(plan: Plan, members: dict[Branch, list[Member]]) -> list[HeldRole]:
    roles: list[HeldRole] = []
    for branch, own in members.items():
        roles += _of_active(plan, branch, [member for member in own if member.is_active])
        rng = plan.random("first tasks", branch.code)
        if not branch.profile.welcomes:
            continue  # Nobody there asks new members to take on a task.
        share = 0.25 if branch.is_demo else 0.07
        for member in own:
            if member.is_recruit and not member.left_on and rng.random() < share:
                day = member.joined_on + timedelta(days=rng.randint(14, 120))
                roles.append(HeldRole(member, rng.choice(FIRST_TASKS), member.path, day))
    return roles


def _of_active(plan: Plan, branch: Branch, active: list[Member]) -> Iterator[HeldRole]:
    """Give a branch's active members one role each, for as long as there are roles to fill."""
    annual_meeting = date(plan.years[0] - 1, 3, 15)
    for member, (role, path) in zip(active, _roles_to_fill(plan, branch), strict=False):
        started_on = annual_meeting
        # An ordinary branch got its welcome officer only a year ago, when its welcome calls began.
        if role == "welcome_officer" and path == branch.path and branch not in plan.featured:
            started_on = plan.welcomes_from(branch)
        yield HeldRole(member, role, path, started_on)
    if branch.is_demo:
        yield from _special_roles_in_demo(plan, active, annual_meeting)


def _roles_to_fill(plan: Plan, branch: Branch) -> list[tuple[str, Path]]:
    """Return the roles that a branch's members hold, each with the path of the role's unit."""
    roles: list[tuple[str, Path]] = [(role, branch.path) for role in branch.profile.roles]
    district_path = (branch.district, ROOT)
    supplies_district_officers = branch is plan.districts[branch.district][0]
    if supplies_district_officers:
        roles.append((CHAIR, district_path))
        if branch.is_demo or branch.profile is THRIVING:
            roles.append(("welcome_officer", district_path))
    if branch.is_demo:
        roles += [(role, branch.path) for role in MORE_IN_DEMO]
        roles += [(CHAIR, (ROOT,)), ("registrar", (ROOT,))]
    return roles


def _special_roles_in_demo(
    plan: Plan, active: list[Member], annual_meeting: date
) -> Iterator[HeldRole]:
    """Yield the demo branch's elected offices, a new appointment, and an association's officer.

    The holders are taken from the end of `active`, since the ordinary roles went to its beginning.
    """
    candidates = list(active)
    for title in ELECTED_IN_DEMO:
        yield HeldRole(candidates.pop(), ELECTED, plan.demo.path, annual_meeting, title)
    # One role is so new that its invitation is still valid.
    yield HeldRole(candidates.pop(), "study_organiser", plan.demo.path, plan.day(-2))
    # Only the first association gets a welcome officer, so that the other is shown as needing help.
    first_association = next(iter(ASSOCIATIONS))
    in_association = [member for member in candidates if member.path[0] == first_association]
    if in_association:
        officer = in_association[-1]
        yield HeldRole(officer, "welcome_officer", officer.path, annual_meeting)


def last_day_of_terms(plan: Plan) -> date:
    """Return the 31 March on which all elected terms end, at least a month after the first run.

    Electing new boards is left to the visitor.
    """
    year = plan.started_on.year
    return date(year if plan.started_on.month <= 2 else year + 1, 3, 31)


def appointment(plan: Plan, held_role: HeldRole) -> StoryEvent:
    member, role, path, day, title = held_role
    body = {
        "id": held_role.id_in(plan),
        "member_id": member.id,
        "unit": path[0],
        "role": role,
        "started_on": day,
    }
    if title:
        body |= {"title": title, "sphere": ELECTED_IN_DEMO[title]}
    if held_role.is_elected:
        body["mandate_until"] = last_day_of_terms(plan)
    counts = [Count(name, day, path) for name in COUNTS_OF_ROLE.get(role, ())]
    if role == "welcome_officer" and path[0] in ASSOCIATIONS:
        counts = []  # The goal leaves associations out.
    return StoryEvent(day, [Request("membership", "/roles", body)], counts)


def mentorships(plan: Plan, members: list[Member], roles: list[HeldRole]) -> Iterator[StoryEvent]:
    """Give some of the demo branch's new members a mentor."""
    mentors = [
        held_role
        for held_role in roles
        if held_role.role == "mentor" and held_role.path == plan.demo.path
    ]
    rng = plan.random("mentorships")
    for mentee in members:
        if mentee.is_recruit and not mentee.left_on and rng.random() < 0.15:
            day = mentee.joined_on + timedelta(days=rng.randint(8, 30))
            body = {
                "id": plan.id("mentorship", mentee.id),
                "mentor_id": rng.choice(mentors).member.id,
                "mentee_id": mentee.id,
                "unit": mentee.path[0],
                "started_on": day,
            }
            request = Request("membership", "/mentorships", body)
            yield StoryEvent(day, [request], [Count("mentorships", day, mentee.path)])


def tasks(plan: Plan, members: dict[Branch, list[Member]]) -> Iterator[StoryEvent]:
    """Yield vacant volunteer tasks, and members' consent to be asked about tasks or union work."""
    requests = []
    for branch in plan.featured:
        for (title, description), interest in zip(
            OPEN_TASKS[: 3 if branch.is_demo else 1], INTERESTS, strict=False
        ):
            task = {"id": plan.id("task", branch.code, title), "unit": branch.code, "title": title}
            details = {"description": description, "interests": [interest]}
            requests.append(Request("membership", "/tasks", {**task, **details}))
        staying = [
            member for member in members[branch] if not member.is_recruit and not member.left_on
        ]
        consent = {"tasks": True, "offices": True, "consent_at": f"{plan.day(-20)}T08:00:00Z"}
        for member in staying[-WILLING:] if branch.is_demo else staying[-1:]:
            path = f"/members/{member.id}/willingness"
            requests.append(Request("membership", path, consent, "PATCH"))
        in_unions = [member for member in staying if member.person["union"] and branch.is_demo]
        for member in in_unions[:UNION_CONTACTS]:
            path = f"/members/{member.id}/union-contact"
            requests.append(Request("membership", path, {"agreed": True}, "PUT"))
    return (StoryEvent(plan.started_on, [request]) for request in requests)
