"""Generates the tried branch's calls to members who have not paid their fee."""

from collections.abc import Iterable, Iterator
from datetime import timedelta

from samtal.demo.facts import Fact, Request
from samtal.demo.members import Member
from samtal.demo.plan import Plan

CALLS = ((3, "will_pay"), (2, "no_reply"), (8, "later"))
"""How many days before the first demo run each call was made, and its answer."""


def calls(plan: Plan, members: Iterable[Member]) -> Iterator[Fact]:
    """Yield calls to those who are most overdue. The others still wait for one."""
    day = plan.imported_on
    present = [each for each in members if each.is_member_on(day) and each.branch.is_tried]
    unpaid = sorted((m for m in present if m.paid_until < day), key=lambda m: m.paid_until)
    for member, (days, answer) in zip(unpaid, CALLS, strict=False):
        called_on = day - timedelta(days=days)
        body = {"id": plan.id("call", member.id), "called_on": called_on, "answer": answer}
        yield Fact(day, [Request("membership", f"/members/{member.id}/calls", body)])
