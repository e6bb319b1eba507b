"""The demo's offers of training to new and elected members, and their course completions.

The goals for training are shares: the obligations `met` with an offer, out of those `due`.
A Count predicts a change in such a counter, so that `check.py` can compare it with what the
services count. The code here therefore repeats the rules in `docs/goals.md`.
"""

from collections.abc import Iterator
from datetime import date, timedelta
from typing import NamedTuple

from infra.localisation.clock import add_months
from infra.programme.tree import ROOT
from samtal.demo.education import (
    EDUCATION,
    INTRODUCTION,
    LEADERS,
    next_session_day,
)
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from samtal.demo.roles import AUDITOR, HeldRole, last_day_of_terms
from samtal.demo.story_events import BatchItem, Count, StoryEvent
from services.training.courses.models import INTRODUCTION_ID

MAILED_OFFER_DAYS = 27
"""For this many days after joining, the offer of the introduction is left to the mail service.

That service welcomes those who joined in the last 30 days, and its mail counts as an offer on the
day it is sent. After 27 days that is still within the deadline of a month, even in February, and
even if the demo runs past midnight.
"""


class Obligation(NamedTuple):
    """Training that a new member must be offered. `offered_on` is None if no offer is made."""

    kind: str
    due_on: date
    offered_on: date | None


def offers(plan: Plan, members: list[Member], roles: list[HeldRole]) -> Iterator[StoryEvent]:
    yield from _offers_to_new_members(plan, members)
    yield from _offers_to_leaders(plan, roles)


def _offers_to_new_members(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield the offers to new members. They count in the year of their deadline.

    For example, Anna joins in October 2026, and is offered member education in November. Her
    deadline is in April 2027, so she counts as both due and on time in 2027.
    """
    for member in members:
        for kind, due_on, offered_on in _obligations(plan, member):
            due = Count(f"{kind}.due", due_on, member.path)
            yield _count_without_request(member.joined_on, due)
            if offered_on is not None:
                is_on_time = offered_on <= due_on
                met = Count(f"{kind}.met", due_on, member.path, int(is_on_time))
                if kind == INTRODUCTION and (plan.today - offered_on).days <= MAILED_OFFER_DAYS:
                    yield _count_without_request(offered_on, met)
                else:
                    yield StoryEvent(offered_on, [_offer(plan, member, kind, offered_on)], [met])
            elif member.left_on is not None:
                # A member who leaves without an offer is no longer due one.
                yield _count_without_request(member.left_on, due._replace(change=-1))


def _obligations(plan: Plan, member: Member) -> list[Obligation]:
    """Return what a recruit is owed: the introduction in one month, and member education in six."""
    if not member.is_recruit:
        return []
    joined_on = member.joined_on
    # The welcome mail offers the introduction, so a member without an address gets no offer.
    mailed_on = joined_on if "email" in member.person else None
    return [
        Obligation(INTRODUCTION, add_months(joined_on, 1), mailed_on),
        Obligation(EDUCATION, add_months(joined_on, 6), _day_of_education_offer(plan, member)),
    ]


def _day_of_education_offer(plan: Plan, member: Member) -> date | None:
    """Return the day of the offer, or None if the branch makes none or the member leaves first."""
    day = member.joined_on + timedelta(days=plan.random(member.id).randint(10, 60))
    if member.branch.profile.welcomes and member.is_member_on(day):
        return day
    return None


def _offers_to_leaders(plan: Plan, roles: list[HeldRole]) -> Iterator[StoryEvent]:
    """Yield the offers of leader education to elected members.

    An elected member counts as due after six months in office, or from their offer if that comes
    sooner. When their term expires, they are subtracted from both counters.
    """
    expired_on = last_day_of_terms(plan) + timedelta(days=1)
    for held_role in _first_elected_roles(plan, roles):
        due_from = add_months(held_role.started_on, 6) + timedelta(days=1)
        offered_on = _day_of_leader_offer(plan, held_role)
        if offered_on is not None:
            due_from = min(due_from, offered_on)
            offer = _offer(plan, held_role.member, LEADERS, offered_on)
            met = Count(f"{LEADERS}.met", offered_on, held_role.path)
            yield StoryEvent(offered_on, [offer], [met])
            yield _count_without_request(expired_on, met._replace(on=expired_on, change=-1))
        if due_from < expired_on:
            due = Count(f"{LEADERS}.due", due_from, held_role.path)
            yield _count_without_request(due_from, due)
            yield _count_without_request(expired_on, due._replace(on=expired_on, change=-1))


def _first_elected_roles(plan: Plan, roles: list[HeldRole]) -> list[HeldRole]:
    """Return each member's earliest elected role. The member counts only in that role's unit."""
    latest_first = sorted(roles, key=lambda role: (role.started_on, role.id_in(plan)), reverse=True)
    earliest_by_member = {}
    for held_role in latest_first:
        if held_role.is_elected:
            earliest_by_member[held_role.member.id] = held_role  # Replaces any later role.
    return list(earliest_by_member.values())


def _day_of_leader_offer(plan: Plan, held_role: HeldRole) -> date | None:
    """Return the day of an officer's offer, if any. The visitor is left to invite the auditor."""
    is_recent = held_role.started_on >= plan.first_day
    # The branches that knock no doors are the demo's weak ones, which also neglect training.
    is_in_weak_branch = not held_role.member.branch.profile.knocks_doors
    if is_recent or is_in_weak_branch or held_role.title == AUDITOR:
        return None
    return plan.first_day + timedelta(days=plan.random(held_role.member.id).randrange(360))


def _offer(plan: Plan, member: Member, kind: str, day: date) -> BatchItem:
    body = {"id": plan.id("offer", member.id, kind), "offered_on": day}
    return BatchItem(
        "training", "/offers/batch", body | _member_and_session(plan, member, kind, day)
    )


def completions(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield the members' course completions, including the self-study introduction."""
    yield from _completions_by_new_members(plan, members)
    yield from _recent_completions(plan, members)


def _completions_by_new_members(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Let some of the members whose branch has welcomed them take the training that it offered."""
    rng = plan.random("completions")
    for member in members:
        if member.joined_on < plan.welcomes_from(member.branch):
            continue
        share = 0.5 if member.branch.is_demo else 0.15
        for kind, due_on, offered_on in _obligations(plan, member):
            if offered_on is None or rng.random() >= share:
                continue
            # Member education waits for a course session, whereas the introduction is self-study.
            day = (
                next_session_day(offered_on)
                if kind == EDUCATION
                else offered_on + timedelta(days=4)
            )
            if member.is_member_on(day):
                yield _completion(plan, member, kind, offered_on, day)
                yield _count_without_request(day, Count(f"{kind}.took_part", due_on, member.path))


def _recent_completions(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Let one active member in each of several districts complete the introduction just now.

    New members alone are too few for visitors to find recent completions in many districts.
    """
    last_active_by_branch = {member.branch: member for member in members if member.is_active}
    for year in plan.years:
        for branch, day in plan.busy_days(year).items():
            member = last_active_by_branch[branch]
            yield _completion(plan, member, INTRODUCTION, offered_on=day, day=day)


def _completion(plan: Plan, member: Member, kind: str, offered_on: date, day: date) -> StoryEvent:
    """Return a completion, which counts for the party, because the party held the course session.

    Nobody holds the self-study introduction, so that counts for the member's own unit.
    """
    body = {"id": plan.id("completion", member.id, kind, day), "completed_on": day}
    item = BatchItem(
        "training", "/completions/batch", body | _member_and_session(plan, member, kind, offered_on)
    )
    path = member.path if kind == INTRODUCTION else (ROOT,)
    return StoryEvent(day, [item], [Count("courses_completed", day, path)])


def _member_and_session(plan: Plan, member: Member, kind: str, offered_on: date) -> dict[str, str]:
    """Name the member and the next course session. The self-study introduction has a fixed id."""
    session_id = plan.id("session", kind, next_session_day(offered_on))
    return {
        "member_id": member.id,
        "session_id": str(INTRODUCTION_ID) if kind == INTRODUCTION else session_id,
    }


def _count_without_request(day: date, count: Count) -> StoryEvent:
    """Return a change in a counter that the services make without any further request."""
    return StoryEvent(day, [], [count])
