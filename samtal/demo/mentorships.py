"""Gives some of the demo's new members a mentor."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import date, timedelta

from samtal.demo.assignments import Assignment
from samtal.demo.facts import Fact, Request, count_between
from samtal.demo.members import Member
from samtal.demo.plan import Plan

MENTORED_SHARES = {True: 0.15, False: 0.04}
"""The shares of new members, in the tried branch and elsewhere."""


def generate(
    plan: Plan, members: Iterable[Member], assignments: Iterable[Assignment]
) -> Iterator[Fact]:
    mentors: dict[str, list[Assignment]] = defaultdict(list)
    for each in assignments:
        if each.role == "mentor":
            mentors[each.unit].append(each)
    for mentee in members:
        nearest = next((mentors[unit] for unit in mentee.branch.path if unit in mentors), None)
        if mentee.imported or nearest is None:
            continue
        rng = plan.random(mentee.id, "mentor")
        mentor = rng.choice(nearest)
        started_on = mentee.joined_on + timedelta(days=rng.randint(3, 30))
        ends = [day for day in (mentor.ended_on, mentee.left_on) if day is not None]
        both_present = mentor.started_on <= started_on < min(ends, default=date.max)
        share = MENTORED_SHARES[mentee.branch.is_tried]
        if not both_present or started_on > plan.today or rng.random() >= share:
            continue
        body = {
            "id": plan.id("mentorship", mentee.id),
            "mentor_id": mentor.member.id,
            "mentee_id": mentee.id,
            "unit": mentee.branch.code,
            "started_on": started_on,
        }
        # A mentorship ends when the mentor or mentee leaves the party. A transfer does not end it.
        leaves = [each.left_on for each in (mentor.member, mentee) if each.left_on is not None]
        ended_on = min(leaves, default=None)
        counts = count_between("mentorships", started_on, ended_on, mentee.branch.path)
        yield Fact(started_on, [Request("membership", "/mentorships", body)], counts)
