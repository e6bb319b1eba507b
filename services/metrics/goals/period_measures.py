"""Reads units' measures, such as `members` and `conversations.door`, as they stand in a period.

The stored sums cover whole years, including changes that are dated in the future. For example, on
20 May a branch's `members` for the year is 99, because one of its 100 members leaves on 1 June. The
changes after the period's day are therefore subtracted again.
"""

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from infra.programme.counters import Kind
from services.metrics.counting.counters import STOCKS
from services.metrics.counting.figure_rules import LAPSED
from services.metrics.counting.panel_answers import latest_answers
from services.metrics.counting.queries import (
    Measures,
    changes_after,
    values_in_year,
)
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS, MEMBERS, Goal
from services.metrics.goals.waiting import WITH_DEADLINE, count_waiting


def read_measures(
    session: Session, period: Period, units: Sequence[str], goal: Goal | None
) -> dict[str, Measures]:
    """Return each unit's measures for the period: those that `goal` needs, or with None, all."""
    measures = _read_counters(session, period, units, goal)
    if goal is None or goal.kind is Kind.PANEL:
        answers = latest_answers(session, units, period.as_of)
        for unit, counts in answers.items():
            measures[unit] |= counts
    return measures


def count_members(session: Session, period: Period, units: Sequence[str]) -> dict[str, int]:
    """Return each unit's number of members at the end of the reporting period."""
    measures = _read_counters(session, period, units, MEMBERS)
    return {unit: max(0, measures[unit].get("members", 0)) for unit in units}


def _read_counters(
    session: Session, period: Period, units: Sequence[str], goal: Goal | None
) -> dict[str, Measures]:
    """Return the units' measures for the period, except for the member panel's answers."""
    if goal is None:
        # The goals add the stocks of filled roles, which STOCKS does not list.
        stocks = STOCKS.union(*(known_goal.stocks for known_goal in GOALS.values()))
        with_flows = True
    else:
        stocks = goal.stocks
        is_based_on_flows = not goal.stocks
        # If the number of members must grow, its status also needs the flow `lapsed_in_year`.
        with_flows = is_based_on_flows or goal.must_grow
    # Any goal's status can depend on whether the unit has members.
    stocks |= MEMBERS.stocks | {LAPSED}
    measures = values_in_year(session, units, period.year, stocks=stocks, with_flows=with_flows)
    _subtract_later_changes(session, period, units, measures, stocks)
    _add_waiting(session, period, units, measures, goal)
    return measures


def _subtract_later_changes(
    session: Session,
    period: Period,
    units: Sequence[str],
    measures: dict[str, Measures],
    stocks: frozenset[str],
) -> None:
    """Turn the values at the end of the year into the values on the period's day.

    This always applies to stocks, so that a member who leaves next month still counts today.
    It applies to flows only if the request asked for a certain day.
    """
    day = period.day
    if day.year != period.year:
        return  # Another year is shown as it stands on 31 December.
    names = set(stocks)
    if period.cut_off_at_day:
        for unit_measures in measures.values():
            names.update(unit_measures.keys())
    for unit, measure, change in changes_after(session, units, names, day):
        measures[unit][measure] -= change


def _add_waiting(
    session: Session,
    period: Period,
    units: Sequence[str],
    measures: dict[str, Measures],
    goal: Goal | None,
) -> None:
    """Add measures such as `welcome_call.waiting`: the members who can still be called in time.

    They depend on today's date, so they are not stored. `Goal.value` leaves these members out.
    """
    first = date(period.year, 1, 1)
    last = period.day if period.cut_off_at_day else date(period.year, 12, 31)
    for obligation in WITH_DEADLINE:
        if goal is None or goal.counts == f"obligations.{obligation}":
            waiting = count_waiting(session, obligation, units, first, last)
            for unit, count in waiting.items():
                measures[unit][f"{obligation}.waiting"] = count
