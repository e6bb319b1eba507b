"""Generates demo data for training obligations, training offers and course sessions."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date, timedelta

from infra.clock import add_months
from samtal.demo.assignments import Assignment
from samtal.demo.facts import Count, Fact, Request, count_between
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from services.training.courses.models import INTRODUCTION_ID

INTRODUCTION, EDUCATION = "digital_introduction", "member_education"
LEADERS = "leader_education"
DEADLINE_MONTHS = {INTRODUCTION: 1, EDUCATION: 6}
ON_TIME_SHARES = {INTRODUCTION: 0.86, EDUCATION: 0.80}
LATE_SHARE = 0.08
MAX_DAYS_LATE = 60
LEADERS_OFFERED_SHARE = 0.85
LEADERS_OFFERED_WITHIN_DAYS = 600
COMPLETED_SHARES = {EDUCATION: 0.1, INTRODUCTION: 0.0}
COMPLETED_SHARES_IN_TRIED = {EDUCATION: 0.45, INTRODUCTION: 0.7}
SESSION_DAY = 15
WELCOMED_FOR = timedelta(days=31)
"""No member who joined longer ago gets a welcome mail."""


@dataclass(frozen=True, slots=True)
class Obligation:
    """The party's obligation to offer one kind of training to one member.

    `offered_on` is None until the training is offered.

    An obligation for leader education has no deadline. It lasts as long as the member's elected
    position, which is stored in `post`.
    """

    id: str
    member: Member
    kind: str
    due_on: date | None
    offered_on: date | None
    post: Assignment | None = None

    @property
    def cancelled(self) -> bool:
        """Whether the member left the party before being offered the training."""
        return self.offered_on is None and self.member.left_on is not None

    @property
    def on_time(self) -> bool:
        return self.offered_on is not None and self.offered_on <= (self.due_on or date.max)

    def body(self, plan: Plan) -> dict[str, object]:
        """Return the training offer as an item for `POST /offers/batch`."""
        day = session_day(self.offered_on or plan.today)
        return {
            "id": self.id,
            "member_id": self.member.id,
            "session_id": session_id(plan, self.kind, day),
            "offered_on": self.offered_on,
        }

    def counts(self) -> Iterator[Count]:
        due, on_time = f"{self.kind}.due", f"{self.kind}.on_time"
        if self.post is not None:
            post = self.post
            yield from count_between(due, post.started_on, post.ended_on, post.path)
            if self.offered_on is not None:
                yield from count_between(on_time, self.offered_on, post.ended_on, post.path)
        elif self.due_on is not None and not self.cancelled:
            path = self.member.last_branch.path
            yield Count(due, self.due_on, path)
            yield Count(on_time, self.due_on, path, int(self.on_time))


def session_day(offered_on: date) -> date:
    """Return the day of the session that is offered in that month."""
    return add_months(offered_on.replace(day=SESSION_DAY), 1)


def session_id(plan: Plan, kind: str, day: date) -> str:
    return str(INTRODUCTION_ID) if kind == INTRODUCTION else plan.id("session", kind, day)


def generate(
    plan: Plan, members: Iterable[Member], assignments: Iterable[Assignment]
) -> Iterator[Obligation]:
    """Yield the training obligations for all members and elected officials."""
    for member in members:
        if member.imported:
            yield from _of_imported(plan, member)
            continue
        for kind, months in DEADLINE_MONTHS.items():
            due_on = add_months(member.joined_on, months)
            offered_on = _happened(plan, member, _draw_offer(plan, member, kind, due_on))
            yield Obligation(_id(plan, member, kind), member, kind, due_on, offered_on)
    for post in assignments:
        if post.role == "elected_post":
            offered_on = _happened(plan, post.member, _draw_leader_offer(plan, post))
            obligation_id = _id(plan, post.member, LEADERS)
            yield Obligation(obligation_id, post.member, LEADERS, None, offered_on, post)


def _of_imported(plan: Plan, member: Member) -> Iterator[Obligation]:
    """Yield an imported member's training obligations.

    The digital introduction applies only to members who joined shortly before the first demo run.
    On that day, the tried branch offers the education to its other imported members.
    """
    is_new = add_months(member.joined_on, DEADLINE_MONTHS[EDUCATION]) >= plan.imported_on
    for kind in DEADLINE_MONTHS if is_new else (EDUCATION,):
        due_on = add_months(member.joined_on, DEADLINE_MONTHS[kind])
        if due_on < plan.imported_on:
            due_on = add_months(plan.imported_on, DEADLINE_MONTHS[kind])
        is_offered = member.branch.is_tried and not is_new
        offered_on = _happened(plan, member, plan.imported_on) if is_offered else None
        yield Obligation(_id(plan, member, kind), member, kind, due_on, offered_on)


def sessions(plan: Plan, obligations: Iterable[Obligation]) -> Iterator[Fact]:
    """Yield the completed courses up to today, month by month.

    Members attend the education in the month after it is offered. They do the introduction at home,
    on the day of the offer.
    """
    completed: dict[tuple[date, str], dict[str, date]] = defaultdict(dict)
    counts: dict[tuple[date, str], list[Count]] = defaultdict(list)
    for obligation in obligations:
        member, kind, offered_on = obligation.member, obligation.kind, obligation.offered_on
        if kind == LEADERS or offered_on is None or member.imported:
            continue
        day = session_day(offered_on)
        shares = COMPLETED_SHARES_IN_TRIED if member.branch.is_tried else COMPLETED_SHARES
        completes = plan.random(member.id, kind, "completes").random() < shares[kind]
        if completes and day <= plan.today and member.is_member_on(day):
            completed[day, kind][member.id] = day if kind == EDUCATION else offered_on
            due_on, path = obligation.due_on or day, member.last_branch.path
            counts[day, kind].append(Count(f"{kind}.took_part", due_on, path))
    for (day, kind), days in sorted(completed.items()):
        yield Fact(day, list(_session_requests(plan, day, kind, days)), counts[day, kind])


def _session_requests(plan: Plan, day: date, kind: str, days: dict[str, date]) -> Iterator[Request]:
    """Yield the requests for one month's course. `days` has the day of completion by member id."""
    common = {"session_id": session_id(plan, kind, day)}
    path = f"/sessions/{common['session_id']}/enrolments"
    yield Request("training", path, {"member_ids": list(days)})
    items = [
        {"id": plan.id("completion", kind, each), "member_id": each, "completed_on": on, **common}
        for each, on in days.items()
    ]
    yield Request("training", "/completions/batch", {"items": items})


def _draw_offer(plan: Plan, member: Member, kind: str, due_on: date) -> date | None:
    """Return a random date for the training offer, or None if it is never made."""
    is_welcomed = "email" in member.person and member.joined_on >= plan.imported_on - WELCOMED_FOR
    if kind == INTRODUCTION and is_welcomed:
        # The welcome mail is an offer too. This earlier one keeps the totals independent of when
        # that mail is sent.
        return member.joined_on
    rng = plan.random(member.id, kind)
    chance = rng.random()
    if chance < ON_TIME_SHARES[kind]:
        return member.joined_on + timedelta(days=rng.randint(1, (due_on - member.joined_on).days))
    if chance < ON_TIME_SHARES[kind] + LATE_SHARE:
        return due_on + timedelta(days=rng.randint(1, MAX_DAYS_LATE))
    return None


def _draw_leader_offer(plan: Plan, post: Assignment) -> date | None:
    rng = plan.random(post.member.id, LEADERS)
    first_day = max(post.started_on, date(plan.first_year, 1, 1))
    offered_on = first_day + timedelta(days=rng.randint(7, LEADERS_OFFERED_WITHIN_DAYS))
    if rng.random() > LEADERS_OFFERED_SHARE or offered_on >= (post.ended_on or date.max):
        return None
    return offered_on


def _happened(plan: Plan, member: Member, offered_on: date | None) -> date | None:
    """Return the offer date if the training offer has been made, otherwise None.

    An offer is not made if its date is in the future, or if the member leaves the party first.
    """
    if offered_on is None or offered_on > plan.today:
        return None
    return offered_on if offered_on < (member.left_on or date.max) else None


def _id(plan: Plan, member: Member, kind: str) -> str:
    return plan.id("offer", member.id, kind)
