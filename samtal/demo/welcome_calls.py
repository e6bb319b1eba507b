"""Generates calls to new members."""

from collections.abc import Iterable, Iterator
from datetime import timedelta

from samtal.demo.facts import Count, Fact, Request
from samtal.demo.members import Member
from samtal.demo.plan import Plan

CALLED_SHARE = 0.8
MAX_DAYS = 9
ON_TIME_DAYS = 7
ANSWER_WEIGHTS = {"reached": 80, "no_reply": 15, "later": 5}
LEFT_FOR_VISITORS = timedelta(days=14)
"""In the tried branch, those who joined this shortly before the first run still wait for a call."""


def generate(plan: Plan, members: Iterable[Member]) -> Iterator[Fact]:
    for member in members:
        is_recent = member.joined_on > plan.imported_on - LEFT_FOR_VISITORS
        if member.imported or (member.branch.is_tried and is_recent):
            continue
        rng = plan.random("welcome call", member.id)
        days = rng.randint(0, MAX_DAYS)
        day = member.joined_on + timedelta(days=days)
        if rng.random() < CALLED_SHARE and day <= plan.today and member.is_member_on(day):
            (answer,) = rng.choices(list(ANSWER_WEIGHTS), list(ANSWER_WEIGHTS.values()))
            body = {"id": plan.id("welcome call", member.id), "called_on": day, "answer": answer}
            on_time = int(days <= ON_TIME_DAYS)
            count = Count("welcome_call.on_time", member.joined_on, member.branch.path, on_time)
            yield Fact(day, [Request("membership", f"/members/{member.id}/calls", body)], [count])
