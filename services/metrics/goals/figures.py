"""The goal board's figures, which are the numbers that it shows without a target."""

from collections import Counter
from collections.abc import Mapping
from statistics import median

from sqlalchemy.orm import Session

from infra.programme.tree import Node
from services.metrics.counting.counters import FIRST_TASK
from services.metrics.counting.queries import DECIDING_KINDS, changes_after, first_tasks, matches
from services.metrics.counting.reported_totals import segment_totals, year_totals
from services.metrics.goals.pace import Period, as_number
from services.metrics.goals.programme import LARGE_UNIT_KINDS

SUMMED_MEASURES = {
    "participants": ("participants.",),
    "guests": ("guests.",),
    "signatures": ("signatures",),
    "decision_meetings": tuple(f"activities.{kind}" for kind in DECIDING_KINDS),
    "prospects": ("prospects.",),
    "prospects_asked": ("prospects_asked",),
    "prospects_joined": ("prospects_joined",),
    "mentorships": ("mentorships",),
    "courses_completed": ("courses.",),
    "proposals_received": ("proposals.",),
    "proposals_answered": ("proposals_answered.",),
}
"""Maps each figure without a target to the counters it sums. `name.` means all `name.*`."""

SPLIT_FIGURES = (
    "prospects",
    "courses_completed",
    "proposals_received",
    "proposals_answered",
)
"""The figures that are also shown by category, such as prospects by source."""

MAX_DAYS_TO_FIRST_TASK = 365

UNITS_WITH_YEAR_TOTALS = ("party", "district", "branch")


def summed_figures(measures: Mapping[str, int]) -> dict[str, float | None]:
    return {
        name: sum(count for measure, count in measures.items() if matches(measure, summed))
        for name, summed in SUMMED_MEASURES.items()
        if summed  # A programme may have no kind of decision meeting.
    }


def split_figures(measures: Mapping[str, int]) -> dict[str, dict[str, int]]:
    return {
        name: {
            measure.removeprefix(prefix): count
            for measure, count in sorted(measures.items())
            if measure.startswith(prefix) and count
        }
        for name in SPLIT_FIGURES
        for prefix in SUMMED_MEASURES[name]
    }


def reported_figures(session: Session, node: Node, period: Period) -> dict[str, float | None]:
    """Return the goal board statistics that are not simple counter sums.

    Suppressed or unknown values are None.
    """
    unit = node.code
    year = period.year
    day = period.day
    figures = {"days_to_first_task": days_to_first_task(session, unit, period)}
    if node.kind in UNITS_WITH_YEAR_TOTALS:
        figures |= year_totals(session, unit, year, day)
    # Like survey results, the sizes of groups of members are shown only for large units.
    if node.kind in LARGE_UNIT_KINDS:
        figures |= segment_totals(session, unit, year, day)
    return figures


def days_to_first_task(session: Session, unit: str, period: Period) -> float | None:
    """Return the median number of days from joining the party to a first volunteer task.

    Only first tasks started in the period count. Waits longer than a year are left out, so that
    the figure describes new members, and not veterans whose earlier tasks were never recorded.
    """
    counts = Counter(first_tasks(session, unit, period.year))
    if period.cut_off_at_day:
        for _, measure, count in changes_after(session, [unit], counts, period.day):
            counts[measure] -= count
    days = [int(measure.removeprefix(FIRST_TASK)) for measure in counts.elements()]
    recent = [days_waited for days_waited in days if days_waited <= MAX_DAYS_TO_FIRST_TASK]
    return as_number(median(recent)) if recent else None
