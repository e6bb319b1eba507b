"""Counts units that have a welcome officer, a programme officer or a union leader."""

from collections import defaultdict
from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.organisation.assignments import AssignmentData
from services.metrics.counters.intervals import Interval, UnitStates, interval_steps, unit_states
from services.metrics.counters.models import Increment
from services.metrics.counters.use_cases import reversed_increments
from services.metrics.counting.assignments import Assignment, lock_assignments, store_assignments
from services.metrics.programme.goals import GOALS

GOAL_OF_ROLE = {
    "welcome_officer": GOALS["welcome_officers"],
    "programme_officer": GOALS["programme_officers"],
    "union_leader": GOALS["union_leaders"],
}


def apply_officers(session: Session, events: Sequence[Event[AssignmentData]]) -> list[Increment]:
    """Store officer assignment events and return the counter increments.

    The caller must have locked the units.
    """
    offices = [event for event in events if event.data.role in GOAL_OF_ROLE]
    if not offices:
        return []
    lock_assignments(session)
    units = unit_states(session, {event.data.unit for event in offices})
    before = units_with_officers(session, units)
    store_assignments(session, offices)
    return [*reversed_increments(before), *units_with_officers(session, units)]


def units_with_officers(session: Session, units: UnitStates) -> list[Increment]:
    """Return increments that count each unit while it has at least one officer in a role."""
    intervals: dict[tuple[str, str], list[Interval]] = defaultdict(list)
    query = select(
        Assignment.unit, Assignment.role, Assignment.started_on, Assignment.ended_on
    ).where(Assignment.unit.in_(units), Assignment.role.in_(GOAL_OF_ROLE))
    for unit, role, started_on, ended_on in session.execute(query):
        goal = GOAL_OF_ROLE[role]
        if started_on is not None and units[unit].kind in goal.unit_kinds:
            intervals[unit, goal.key].append((started_on, units[unit].until(ended_on)))
    return [
        Increment(unit, measure, day, amount)
        for (unit, measure), held in intervals.items()
        for day, amount in interval_steps(held)
    ]
