"""Invents each member's whole story in advance, including the day on which they will leave.

`member_events.py` turns the stories into requests. The "earlier" members joined before the demo's
first year, and count as imported. Those who join later are recruits. "Active" members are the few
in each branch who get its roles and report its conversations.

The "demo branch" is the one that visitors sign in to. `plan.started_on` is the day of the demo's
first run, and `plan.day(-3)` is three days before it.

Keep the order in which random numbers are drawn, or the same seed gives different data.
"""

from dataclasses import dataclass
from datetime import date, timedelta
from random import Random

from samtal.demo import people
from samtal.demo.people import Person
from samtal.demo.plan import Branch, Path, Plan, election_day, is_election_year
from services.access.demo.roles import DEMO_BRANCH

YEARLY_NEW_MEMBERS = 9_237
ASSOCIATIONS = {
    f"{DEMO_BRANCH}-morrum": ("Mörrum förening", 0.18),
    f"{DEMO_BRANCH}-svangsta": ("Svängsta förening", 0.1),
}
"""The demo branch's associations, with their shares of its members."""

ACTIVE = 7
"""The number of active members in an ordinary branch. They never leave."""
ACTIVE_IN_DEMO = 22
"""The number of active members in the demo branch. They never leave."""

SOURCES = {"digital": 36, "recruiter": 20, "conversation": 28, "activity": 10, "union": 6}
SOURCES_WITHOUT_DOORS = {"digital": 85, "recruiter": 15}
REASONS = {"own_request": 53, "unpaid": 35, "death": 12}
LEAVING_HORIZON_YEARS = 6
UNWELCOMED_LEAVING = 0.7
"""New members whom nobody calls leave at this yearly rate."""

LATEST_JOINING_DAYS = (-1, -3, -6)
"""The days on which the demo branch's newest members join, relative to the demo's first run."""

MIN_EARLIER_MEMBERSHIP_DAYS = 500
MEAN_EARLIER_MEMBERSHIP_YEARS = 9
MAX_EARLIER_MEMBERSHIP_YEARS = 40
WITHOUT_EMAIL_EVERY = 12
MEMBERS_MOBILE_NUMBERS = people.MOBILE_NUMBERS[10:80]
"""The members' part of the few numbers that are reserved for fiction. Others get the rest."""

INVOICE_DAYS = 45
"""How long before New Year the fee for a calendar year is invoiced."""
MEAN_PAYING_DAYS = 50
"""How long a member takes to pay, on average."""
UNPAID_SHARE = 0.06
LAPSED_EVERY = 40
"""One in this many of the demo branch's earlier members has stopped paying over a year ago."""


@dataclass(slots=True)
class Member:
    """An invented member. `left_on` can be in the future."""

    id: str
    person: Person
    branch: Branch
    path: Path
    joined_on: date
    source: str
    paid_until: date
    left_on: date | None
    reason: str
    is_active: bool = False
    prospect_id: str | None = None

    @property
    def is_recruit(self) -> bool:
        """Whether the member joined after the demo's first year began."""
        return self.source != "import"

    def is_member_on(self, day: date) -> bool:
        return self.joined_on <= day < (self.left_on or date.max)


def generate(plan: Plan) -> list[Member]:
    """Return all the demo's members, including those who will join later this year.

    The list has the earlier members of each branch in turn, beginning with the demo branch, and
    then the recruits. Within a branch, the active members come first.
    """
    rng = plan.random("members")
    members: list[Member] = []
    for branch in plan.branches:
        for number in range(branch.size):
            member = _draw_member(plan, rng, len(members), branch, _draw_earlier_joining(plan, rng))
            _mark_active_or_lapsed(plan, member, number)
            members.append(member)
    joins = [(plan.day(offset), plan.demo) for offset in LATEST_JOINING_DAYS]
    for year in plan.years:
        days_and_branches = plan.schedule(yearly_new_members(plan, year), year, _joining_weight)
        joins += [(day, branch) for day, branch, _ in days_and_branches]
    for day, branch in joins:
        members.append(_draw_member(plan, rng, len(members), branch, day))
    _give_email_addresses(plan, members)
    _make_duplicates(earlier_in_demo(plan, members))
    return members


def _mark_active_or_lapsed(plan: Plan, member: Member, number_in_branch: int) -> None:
    """Make a branch's first members active, and let a few in the demo branch stop paying."""
    is_in_demo = member.branch.is_demo
    active_count = ACTIVE_IN_DEMO if is_in_demo else ACTIVE
    if number_in_branch < active_count:
        member.is_active = True
        member.left_on = None
        member.paid_until = _end_of_fee_year(plan.started_on)
    elif is_in_demo and number_in_branch % LAPSED_EVERY == 0 and not member.left_on:
        member.paid_until = plan.first_day - timedelta(days=1)


def earlier_in_demo(plan: Plan, members: list[Member]) -> list[Member]:
    """Return the demo branch's earlier members, with whom the list from `generate` begins."""
    return members[: plan.demo.size]


def _draw_earlier_joining(plan: Plan, rng: Random) -> date:
    years = min(MAX_EARLIER_MEMBERSHIP_YEARS, rng.expovariate(1 / MEAN_EARLIER_MEMBERSHIP_YEARS))
    return plan.first_day - timedelta(days=MIN_EARLIER_MEMBERSHIP_DAYS + int(years * 365))


def yearly_new_members(plan: Plan, year: int) -> dict[Branch, int]:
    total = plan.scaled(YEARLY_NEW_MEMBERS)
    return plan.divide_by_size(
        total, seed=("joins", year), factor=lambda profile: profile.recruiting
    )


def _joining_weight(day: date) -> float:
    """Return a day's relative number of new members: high at New Year and around an election."""
    days_to_election = (election_day(day.year) - day).days
    is_campaign = is_election_year(day.year) and -14 <= days_to_election <= 60
    is_new_year = day < date(day.year, 1, 15)
    return 1.6 if is_campaign or is_new_year else 1.0


def _draw_member(plan: Plan, rng: Random, number: int, branch: Branch, joined_on: date) -> Member:
    is_recruit = joined_on >= plan.first_day
    source = _draw_source(rng, branch) if is_recruit else "import"
    left_on = _draw_departure(plan, rng, branch, joined_on)
    path = _draw_unit(rng, branch)
    person = people.draw(rng, joined_on, new=is_recruit)
    paid_until = _draw_paid_until(plan, rng, joined_on)
    (reason,) = rng.choices(list(REASONS), list(REASONS.values()))
    if left_on is not None:
        # Everybody pays for their first year, and so cannot leave in it for an unpaid fee.
        if reason == "unpaid" and left_on.year <= _end_of_fee_year(joined_on).year:
            reason = "own_request"
        last_paid_year = left_on.year - 1 if reason == "unpaid" else left_on.year
        paid_until = min(paid_until, date(last_paid_year, 12, 31))
    member_id = plan.id("member", number)
    member = Member(member_id, person, branch, path, joined_on, source, paid_until, left_on, reason)
    share_who_were_prospects = 0.7 if branch.is_demo else 0.1
    if source in ("conversation", "activity") and rng.random() < share_who_were_prospects:
        member.prospect_id = plan.id("prospect", number)
    return member


def _draw_source(rng: Random, branch: Branch) -> str:
    sources = SOURCES if branch.profile.knocks_doors else SOURCES_WITHOUT_DOORS
    return rng.choices(list(sources), list(sources.values()))[0]


def _draw_departure(plan: Plan, rng: Random, branch: Branch, joined_on: date) -> date | None:
    """Return the day on which a member leaves, or None if that is too far ahead to matter."""
    is_recruit = joined_on >= plan.first_day
    is_unwelcomed = is_recruit and not branch.profile.welcomes
    years = rng.expovariate(UNWELCOMED_LEAVING if is_unwelcomed else branch.profile.leaving)
    if years >= LEAVING_HORIZON_YEARS:
        return None
    earliest = joined_on + timedelta(days=40) if is_recruit else plan.first_day
    return earliest + timedelta(days=3 + int(years * 365))


def _draw_unit(rng: Random, branch: Branch) -> Path:
    """Return the path of a member's unit. Only the demo branch has associations."""
    path = branch.path
    if branch.is_demo:
        for code, (_, share) in ASSOCIATIONS.items():
            if rng.random() < share:
                path = (code, *branch.path)
    return path


def _draw_paid_until(plan: Plan, rng: Random, joined_on: date) -> date:
    """Return the end of the last calendar year that a member has paid for at the first run."""
    delay = timedelta(days=min(300, int(rng.expovariate(1 / MEAN_PAYING_DAYS))))
    paid_until = _end_of_fee_year(plan.started_on - delay)
    if rng.random() < UNPAID_SHARE:
        paid_until = date(plan.years[0], 12, 31)
    return max(paid_until, _end_of_fee_year(joined_on))


def _end_of_fee_year(paid_on: date) -> date:
    """Return the last day that a payment covers. Late in the year, it pays for the next year."""
    return date((paid_on + timedelta(days=INVOICE_DAYS)).year, 12, 31)


def _give_email_addresses(plan: Plan, members: list[Member]) -> None:
    """Give an address to most members, and to all whom a visitor to the demo could sign in as."""
    for number, member in enumerate(members):
        is_established_in_demo = member.branch.is_demo and member.joined_on < plan.day(-180)
        can_be_signed_in_as = member.is_active or is_established_in_demo
        if can_be_signed_in_as or number % WITHOUT_EMAIL_EVERY != 0:
            member.person["email"] = people.address_of(member.person["name"], number)


def give_phone_numbers(plan: Plan, members: list[Member], officer_ids: set[str]) -> None:
    """Give a number to those whom a visitor may want to call, for as long as the numbers last.

    The demo branch's newest members get the mobile numbers. The landlines go first to its other
    members, then to the officers everywhere, and last to new members. No number is used twice,
    because members who share one are listed as possible duplicates.
    """
    in_demo = [
        member
        for member in members
        if member.branch.is_demo and member.joined_on <= plan.started_on
    ]
    newest_first = sorted(in_demo, key=lambda member: member.joined_on, reverse=True)
    officers = [member for member in members if member.id in officer_ids]
    new_members = [member for member in members if member.joined_on > plan.day(-45)]
    by_priority = {member.id: member for member in (*newest_first, *officers, *new_members)}
    numbers = (*MEMBERS_MOBILE_NUMBERS, *people.FIXED_NUMBERS)
    for member, phone in zip(by_priority.values(), numbers, strict=False):
        member.person["phone"] = phone


def _make_duplicates(members: list[Member]) -> None:
    """Give two pairs of members the same name and date of birth, for the screen of duplicates."""
    ordinary = [member.person for member in members if not member.is_active and not member.left_on]
    for original, duplicate in zip(ordinary[:2], ordinary[2:4], strict=False):
        duplicate["name"] = original["name"]
        duplicate["birth_date"] = original["birth_date"]
