"""Generates all data for one demo, and the numbers expected on the goal board."""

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
"""The unit code of Malmö, the branch that demo visitors can sign in to."""


def _persons(people_of_party: Iterable[Member | Prospect]) -> Iterator[Person]:
    return (each.person for each in people_of_party if each.branch.code == TRIED_BRANCH)


class Story:
    """All demo data up to today. The same plan always generates the same data."""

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
            # List the slowest events first, so that they run in parallel with the rest.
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
        """Assign phone numbers to the members and prospects of TRIED_BRANCH.

        Visitors who sign in as the welcome officer see these numbers. Each person keeps the same
        number in later runs.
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
