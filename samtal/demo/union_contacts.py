"""Demo data for the members of the tried branch who agreed to be contacted about union work."""

from collections.abc import Iterable, Iterator
from datetime import date

from samtal.demo.facts import Fact, Request
from samtal.demo.members import Member
from samtal.demo.plan import Plan

CONTACTS = 9


def generate(plan: Plan, members: Iterable[Member]) -> Iterator[Fact]:
    day = plan.imported_on
    present = [each for each in members if each.joined_on < day < (each.left_on or date.max)]
    in_unions = [each for each in present if each.branch.is_tried and each.person.get("union")]
    for member in in_unions[:CONTACTS]:
        path = f"/members/{member.id}/union-contact"
        yield Fact(day, [Request("membership", path, {"agreed": True}, "PUT")])
