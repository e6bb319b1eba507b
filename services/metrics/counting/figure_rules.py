"""Turns events into increments of the figures, which are the numbers without a target.

Each rule depends on its event alone. `claim_measure` and `MeasureFamily` check at import that the
measure's name is declared, and register that a rule writes it.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import Any

from infra.events.event import Event
from infra.localisation import clock
from services.metrics.counting import prospects_asked
from services.metrics.counting.counters import FIRST_TASK, Increment, reversed_increments
from services.metrics.counting.measures import MeasureFamily, claim_measure
from services.metrics.counting.schemas import (
    LapsesData,
    MentorshipEndedData,
    MentorshipStartedData,
    ProposalAnswerData,
    ProposalData,
    ProspectData,
    SignaturesData,
    TaskData,
    VoidedMentorshipData,
    WithdrawnProspectData,
)

PROSPECTS = MeasureFamily("prospects.")
SIGNATURES = claim_measure("signatures")
LAPSED = claim_measure("lapsed")
"""A stock: the members whose membership has lapsed, but whom `members` still includes."""
LAPSED_IN_YEAR = claim_measure("lapsed_in_year")
"""A flow: the lapsed members whose last paid day is in the year. They are departures to come."""
UNRENEWED = claim_measure("unrenewed")
"""The members whose fee has expired, or expires this year, and who have not paid again."""
MENTORSHIPS = claim_measure("mentorships")
PROPOSALS = MeasureFamily("proposals.")
PROPOSAL_ANSWERS = MeasureFamily("proposals_answered.")
FIRST_TASKS = MeasureFamily(FIRST_TASK)


def prospect_registered(event: Event[ProspectData]) -> Iterator[Increment]:
    data = event.data
    day = data.registered_on
    yield Increment(data.unit, PROSPECTS.of(data.source), day, 1)


def prospect_withdrawn(event: Event[WithdrawnProspectData]) -> Iterator[Increment]:
    yield from reversed_increments([*prospect_registered(event)])
    if event.data.asked_on is not None:
        yield Increment(event.data.unit, prospects_asked.MEASURE, event.data.asked_on, -1)


def signatures_counted(event: Event[SignaturesData]) -> Iterator[Increment]:
    yield Increment(event.data.unit, SIGNATURES, event.data.counted_on, event.data.change)


def lapses_counted(event: Event[LapsesData]) -> Iterator[Increment]:
    """Count lapsed and unrenewed members in the month of their last paid day.

    The event's numbers are changes, not totals. For example, Anna has paid until 31 March 2026, so
    `unrenewed` is +1 for that March. When her membership lapses, `lapsed` is +1 for the same month.

    `lapsed_moved` is the lapsed members who were transferred into the unit, minus those transferred
    out. They change the unit's stock, but their lapse stays with the unit in which it happened.
    """
    data = event.data
    day = event.data.month
    yield Increment(data.unit, LAPSED, day, data.lapsed + data.lapsed_moved)
    yield Increment(data.unit, LAPSED_IN_YEAR, day, data.lapsed)
    yield Increment(data.unit, UNRENEWED, day, data.unrenewed)


def mentorship_started(event: Event[MentorshipStartedData]) -> Iterator[Increment]:
    yield Increment(event.data.unit, MENTORSHIPS, event.data.started_on, 1)


def mentorship_ended(event: Event[MentorshipEndedData]) -> Iterator[Increment]:
    yield Increment(event.data.unit, MENTORSHIPS, event.data.ended_on, -1)


def mentorship_voided(event: Event[VoidedMentorshipData]) -> Iterator[Increment]:
    """Undo both the start and the end. Only a mentorship that has ended can be voided."""
    yield from reversed_increments([*mentorship_started(event), *mentorship_ended(event)])


def proposal_received(event: Event[ProposalData]) -> Iterator[Increment]:
    """Count a proposal on the Monday of its week, or on 1 January if that Monday was last year.

    The author is secret, and officers see only a proposal's week, so no figure may show its day.
    """
    monday = clock.monday_of(event.day)
    new_years_day = event.day.replace(month=1, day=1)
    day = max(monday, new_years_day)
    yield Increment(event.data.unit, PROPOSALS.of(event.data.source), day, 1)


def proposal_answered(event: Event[ProposalAnswerData]) -> Iterator[Increment]:
    data = event.data
    yield Increment(data.unit, PROPOSAL_ANSWERS.of(data.source), data.answered_on, 1)


def task_started(event: Event[TaskData]) -> Iterator[Increment]:
    """Count a member's first voluntary task in a histogram of the days since they joined."""
    data = event.data
    if data.first and data.days_since_joined is not None:
        measure = FIRST_TASKS.of(str(data.days_since_joined))
        yield Increment(data.unit, measure, data.started_on, 1)


def task_voided(event: Event[TaskData]) -> Iterator[Increment]:
    yield from reversed_increments(task_started(event))


Rules = dict[str, Callable[[Event[Any]], Iterator[Increment]]]

RULES: Rules = {
    "membership.prospect_registered.v1": prospect_registered,
    "membership.prospect_withdrawn.v1": prospect_withdrawn,
    "membership.signatures_counted.v1": signatures_counted,
    "membership.lapses_counted.v1": lapses_counted,
    "membership.mentorship_started.v1": mentorship_started,
    "membership.mentorship_ended.v1": mentorship_ended,
    "membership.mentorship_voided.v1": mentorship_voided,
    "campaign.proposal_received.v1": proposal_received,
    "campaign.proposal_answered.v1": proposal_answered,
}
# These rules are apart because another handler, `count_roles`, receives all events about roles.
TASK_RULES: Rules = {
    "membership.role_started.v1": task_started,
    "membership.role_voided.v1": task_voided,
}
ALL_RULES = RULES | TASK_RULES


def increments_of(events: Sequence[Event[object]]) -> list[Increment]:
    rules = [(event, ALL_RULES[event.type]) for event in events if event.type in ALL_RULES]
    return [increment for event, rule in rules for increment in rule(event)]
