"""All facts of one demo, and the numbers that the board must then show."""

from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import chain

from samtal.demo import (
    activities,
    areas,
    assignments,
    commitments,
    consultations,
    conversations,
    members,
    obligations,
    panel,
    people,
    policy_inputs,
    prospects,
    tasks,
    wheel,
)
from samtal.demo.expected import Expected
from samtal.demo.members import Member
from samtal.demo.people import Person
from samtal.demo.plan import Plan
from samtal.demo.prospects import Prospect

TRIED_BRANCH = "1280"
"""Malmö, where the start page lets people try the roles of a branch."""


def _persons(people_of_party: Iterable[Member | Prospect]) -> Iterator[Person]:
    return (each.person for each in people_of_party if each.branch.code == TRIED_BRANCH)


class Story:
    """Everything that happens up to today. The same plan always gives the same story."""

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self.members = members.generate(plan)
        self.prospects = prospects.generate(plan, self.members)
        self._give_numbers()
        self.reports = list(conversations.generate(plan))
        self.assignments = assignments.generate(plan, self.members)
        self.obligations = list(obligations.generate(plan, self.members, self.assignments))
        self.waves = panel.generate(plan)
        self.registrations = [prospect.fact(plan) for prospect in self.prospects]
        self.mentorships = list(assignments.mentorships(plan, self.members, self.assignments))
        self.activities = [
            *(assignment.fact() for assignment in self.assignments),
            *commitments.generate(plan),
            # Long facts come first, so that they run beside the others.
            *areas.generate(plan),
            *activities.conferences(plan),
            *activities.generate(plan, self.members),
            *activities.meetings_to_try(plan, TRIED_BRANCH),
            *policy_inputs.generate(plan),
            *(report.void() for report in self.reports if report.void_reason),
            *consultations.answers(plan, self.members),
            *tasks.generate(plan, self.members),
            *wheel.responses(plan),
        ]
        self.endings = [
            *obligations.sessions(plan, self.obligations),
            *(member.departure() for member in self.members if member.moved_on or member.left_on),
        ]

    def _give_numbers(self) -> None:
        """Give telephone numbers to the people whom a welcome officer of TRIED_BRANCH calls.

        Both lists only grow at their ends, so everybody keeps their number on later days.
        """
        waiting = [each for each in self.prospects if each.joined_on is None]
        people.give_numbers(_persons(waiting), people.MOBILE_NUMBERS)
        people.give_numbers(_persons(self.members), people.FIXED_NUMBERS)

    @cached_property
    def expected(self) -> Expected:
        facts = (*self.registrations, *self.activities, *self.mentorships)
        counts = list(
            chain(
                *(fact.counts for fact in facts),
                *(member.counts() for member in self.members),
                *(report.counts() for report in self.reports),
                *(obligation.counts() for obligation in self.obligations),
            )
        )
        counts += commitments.fulfilled_by_facts(self.plan, self.assignments, counts)
        return Expected(self.plan, counts, self.waves[-1])
