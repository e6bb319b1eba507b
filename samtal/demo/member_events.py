"""The requests that register the demo's members and prospects, their calls and their departures.

`members.generate` has invented the members. A Count predicts what the services will count, so that
`check.py` can compare the two. For example, `Count("members_total", day, member.path, -1)` expects
one member fewer from that day, in the member's unit and in each unit above it.

The "demo branch" is the one that visitors sign in to. `plan.started_on` is the day of the demo's
first run, and `plan.day(-3)` is three days before it.
"""

from collections.abc import Iterator
from datetime import date, timedelta

from infra.programme.current import PROGRAMME
from samtal.demo import people
from samtal.demo.members import (
    Member,
    earlier_in_demo,
)
from samtal.demo.people import Person
from samtal.demo.plan import Path, Plan
from samtal.demo.story_events import BatchItem, Count, Request, StoryEvent

WELCOME_DAYS = 7
WAITING_FOR_CALL = "welcome_call.waiting"
"""The counter of new members who have not been called, dated by the day on which they joined."""

FEE_CALLS = ((-3, "will_pay"), (-2, "no_reply"))
"""Calls about unpaid fees, as (days from the demo's first run, answer), the earliest first."""
WAITING_PROSPECTS = ((-2, None), (-4, None), (-5, None), (-12, "later"), (-30, "later"))
"""Prospects who have not joined, as (days from the demo's first run, answer when asked to join)."""


def join(member: Member) -> StoryEvent:
    day = member.joined_on
    path = member.path
    body = {
        "id": member.id,
        "unit": path[0],
        "joined_on": day,
        "source": member.source,
        "prospect_id": member.prospect_id,
        "paid_until": member.paid_until,
        **member.person,
    }
    names = ["members_total"]
    if member.is_recruit:
        names += ["members_recruited", "welcome_call.due", WAITING_FOR_CALL]
    if member.prospect_id:
        names.append("prospects_joined")
    counts = [Count(name, day, path) for name in names]
    return StoryEvent(day, [BatchItem("membership", "/members/batch", body)], counts)


def departures(members: list[Member]) -> Iterator[StoryEvent]:
    for member in members:
        day = member.left_on
        if day is not None:
            body = {"left_on": day, "reason": member.reason}
            counts = [
                Count("members_total", day, member.path, -1),
                # The goal for departures leaves out deaths.
                Count("members_left", day, member.path, 0 if member.reason == "death" else 1),
            ]
            yield StoryEvent(
                day, [Request("membership", f"/members/{member.id}/leave", body)], counts
            )


def welcome_calls(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield the calls to new members. The newest members are left for visitors to call."""
    rng = plan.random("calls")
    for member in members:
        is_for_visitors = plan.day(-WELCOME_DAYS) <= member.joined_on <= plan.started_on
        if is_for_visitors or member.joined_on < plan.welcomes_from(member.branch):
            continue
        delay_days = rng.choice((1, 1, 2, 2, 3, 3, 4, 5, 6, 10))
        day = member.joined_on + timedelta(days=delay_days)
        # The counters change for the day of joining, not for the day of the call. A late call
        # changes none, because `check.py` stops counting a member as waiting at the deadline.
        counts = []
        if delay_days <= WELCOME_DAYS:
            counts.append(Count("welcome_call.met", member.joined_on, member.path))
            counts.append(Count(WAITING_FOR_CALL, member.joined_on, member.path, -1))
        yield StoryEvent(day, [_call(plan, member, day, "reached")], counts)


def fee_calls(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield the FEE_CALLS, each to one of the demo branch's members who has not paid."""
    # Call only members whose grace period was already over on the day of the first call.
    first_call_offset, _ = FEE_CALLS[0]
    overdue_on = plan.day(first_call_offset - PROGRAMME.fees.grace_days)
    unpaid = [
        member
        for member in earlier_in_demo(plan, members)
        if member.paid_until < overdue_on and not member.left_on
    ]
    for member, (offset, answer) in zip(unpaid, FEE_CALLS, strict=False):
        yield StoryEvent(plan.started_on, [_call(plan, member, plan.day(offset), answer)])


def _call(plan: Plan, member: Member, day: date, answer: str) -> Request:
    body = {"id": plan.id("call", member.id), "called_on": day, "answer": answer}
    return Request("membership", f"/members/{member.id}/call-notes", {"call": body})


def prospects(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield the demo's prospects: those who later became members, and those who have not joined."""
    for member in members:
        if member.prospect_id is not None:
            day = member.joined_on - timedelta(days=9)
            person = {**member.person, "id": member.prospect_id, "source": member.source}
            event = _prospect(plan, person, member.path, day, "joined")
            # The request says that the prospect has joined, so it is not sent before that day.
            yield event._replace(on=member.joined_on)
    rng = plan.random("prospects")
    phones = reversed(people.MOBILE_NUMBERS)
    for branch in plan.featured:
        waiting = WAITING_PROSPECTS if branch.is_demo else WAITING_PROSPECTS[:1]
        # In a branch that calls nobody, the prospect has waited a month longer.
        neglected_days = 0 if branch.profile.welcomes else 30
        for offset, answer in waiting:
            day = plan.day(offset - neglected_days)
            person = people.draw(rng, day, new=True) | {"phone": next(phones)}
            person |= {"id": plan.id("prospect", branch.code, offset), "source": "conversation"}
            yield _prospect(plan, person, branch.path, day, answer)


def _prospect(plan: Plan, person: Person, path: Path, day: date, answer: str | None) -> StoryEvent:
    consent = {"consent_at": f"{day}T08:00:00Z"}
    body = {key: person.get(key) for key in ("id", "source", "name", "phone", "interests")}
    body |= {"unit": path[0], "birth_year": {"year": person["birth_date"].year, **consent}}
    steps = [Request("membership", "/prospects", body | consent)]
    counter_names = ["prospects"]
    was_asked_to_join = answer is not None
    if was_asked_to_join:
        ask = {"id": plan.id("ask", person["id"]), "by": plan.id("volunteer"), "answer": answer}
        url = f"/prospects/{person['id']}/asks"
        steps.append(Request("membership", url, {**ask, "asked_on": day}))
        counter_names.append("prospects_asked")
    return StoryEvent(day, steps, [Count(name, day, path) for name in counter_names])
