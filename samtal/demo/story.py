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
    courses,
    fees,
    follow_ups,
    meetings,
    members,
    mentorships,
    obligations,
    panel,
    people,
    policy_inputs,
    prospects,
    tasks,
    union_contacts,
    welcome_calls,
    wheel,
)
from samtal.demo.expected import Expected
from samtal.demo.members import Member
from samtal.demo.people import Person
from samtal.demo.plan import Plan
from samtal.demo.prospects import Prospect

NUMBERS_OF_RECRUITS = 200
WITHOUT_ADDRESS_EVERY = 9


def _tried(people_of_party: Iterable[Member | Prospect]) -> Iterator[Person]:
    return (each.person for each in people_of_party if each.branch.is_tried)


class Story:
    """All demo data up to today. The same plan always generates the same data."""

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self.members = members.generate(plan)
        self.prospects = prospects.generate(plan, self.members)
        members.add_duplicates(self.members)
        self._give_contacts()
        self.reports = list(conversations.generate(plan, self.members))
        self.assignments = assignments.generate(plan, self.members)
        self.obligations = list(obligations.generate(plan, self.members, self.assignments))
        self.waves = panel.generate(plan)
        self.registrations = [prospect.fact(plan) for prospect in self.prospects]
        self.mentorships = list(mentorships.generate(plan, self.members, self.assignments))
        self.activities = [
            *(assignment.fact() for assignment in self.assignments),
            *commitments.generate(plan),
            # List the slowest events first, so that they run in parallel with the rest.
            *areas.generate(plan),
            *activities.conferences(plan),
            *activities.generate(plan, self.members),
            *meetings.generate(plan, self.members),
            *follow_ups.generate(plan),
            *welcome_calls.generate(plan, self.members),
            *fees.calls(plan, self.members),
            *policy_inputs.generate(plan),
            *(report.void() for report in self.reports if report.void_reason),
            *consultations.answers(plan, self.members),
            *tasks.generate(plan, self.members),
            *union_contacts.generate(plan, self.members),
            *wheel.responses(plan),
        ]
        self.courses = list(obligations.sessions(plan, self.obligations))
        self.courses += courses.own_sessions(plan, self.obligations)
        self.endings = [each.departure() for each in self.members if each.moved_on or each.left_on]

    def _give_contacts(self) -> None:
        """Give most members e-mail addresses, and the people of the tried branch phone numbers.

        There are too few numbers for all, so those whom an officer calls come first. Each person
        keeps the same details in later runs.
        """
        people.give_addresses(each.person for each in self.members)
        ordinary = list(_tried(each for each in self.members if not each.core))
        for person in ordinary[WITHOUT_ADDRESS_EVERY::WITHOUT_ADDRESS_EVERY]:
            del person["email"]
        waiting = [each for each in self.prospects if each.joined_on is None]
        people.give_numbers(_tried(waiting), people.MOBILE_NUMBERS[meetings.GUESTS :])
        recruits = [each for each in self.members if not each.imported]
        people.give_numbers(_tried(recruits), people.FIXED_NUMBERS[:NUMBERS_OF_RECRUITS])
        old = [each for each in self.members if each.imported]
        old.sort(key=lambda each: (not each.core, each.paid_until))
        people.give_numbers(_tried(old), people.FIXED_NUMBERS[NUMBERS_OF_RECRUITS:])

    @cached_property
    def expected(self) -> Expected:
        facts = (*self.registrations, *self.activities, *self.mentorships, *self.courses)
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
