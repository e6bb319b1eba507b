"""Statistics on the goal board that have no target."""

from collections import Counter
from collections.abc import Mapping
from statistics import median

from sqlalchemy.orm import Session

from infra.organisation.tree import Node
from services.metrics.counters.models import FIRST_TASK
from services.metrics.counters.queries import changes_after, first_tasks
from services.metrics.counting.reported_totals import segment_totals, year_totals
from services.metrics.programme.goals import PANEL_UNITS, matches
from services.metrics.programme.pace import as_number
from services.metrics.programme.period import Period

SUMMED_MEASURES = {
    "participants": "participants",
    "guests": "guests",
    "decision_meetings": "decision_meetings",
    "prospects": "prospects.",
    "prospects_asked": "prospects_asked",
    "prospects_joined": "prospects_joined",
    "mentorships": "mentorships",
    "courses_completed": "courses.",
    "policy_inputs_received": "policy_inputs.",
    "policy_inputs_answered": "policy_inputs_answered.",
}
"""Maps each figure to its measure. A trailing dot means all measures with that prefix."""

DAYS_OF_A_RECRUIT = 365

UNITS_WITH_YEAR_TOTALS = ("party", "district", "branch")


def summed_figures(measures: Mapping[str, int]) -> dict[str, float | None]:
    return {
        name: sum(count for measure, count in measures.items() if matches(measure, (summed,)))
        for name, summed in SUMMED_MEASURES.items()
    }


def split_figures(measures: Mapping[str, int]) -> dict[str, dict[str, int]]:
    return {
        name: {
            measure.removeprefix(prefix): count
            for measure, count in sorted(measures.items())
            if measure.startswith(prefix) and count
        }
        for name, prefix in SUMMED_MEASURES.items()
        if prefix.endswith(".")
    }


def reported_figures(session: Session, node: Node, period: Period) -> dict[str, float | None]:
    """Return the goal board statistics that are not simple counter sums.

    Suppressed or unknown values are None.
    """
    unit, year, day = node.code, period.year, period.day
    figures = {"days_to_first_task": days_to_first_task(session, unit, period)}
    if node.kind in UNITS_WITH_YEAR_TOTALS:
        figures |= year_totals(session, unit, year, day)
    if node.kind in PANEL_UNITS:
        figures |= segment_totals(session, unit, year, day)
    return figures


def days_to_first_task(session: Session, unit: str, period: Period) -> float | None:
    """Return the median number of days from joining the party to starting a first task.

    Only first tasks started in the period count. Waits longer than a year are excluded, because
    those members joined before the system recorded tasks.
    """
    counts = Counter(first_tasks(session, unit, period.year))
    if period.past:
        for _, measure, count in changes_after(session, [unit], counts, period.day):
            counts[measure] -= count
    days = [int(measure.removeprefix(FIRST_TASK)) for measure in counts.elements()]
    recent = [each for each in days if each <= DAYS_OF_A_RECRUIT]
    return as_number(median(recent)) if recent else None
