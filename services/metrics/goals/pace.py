"""Defines the reporting period, and works out whether a goal is on pace to reach its target.

A target that is summed over the year is spread evenly over its days. For example, 2 July is day 183
of 365, so 5,014 of a target of 10,000 recruits are due. A unit with 5,014 is `on_pace`, and one
with 5,013 is `behind`. A limit on departures (Kind.CEILING) works the other way round. Any other
goal, such as the number of members, is `behind` until it is `met`, or `missed` after the year.
"""

from calendar import isleap
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from infra.core.errors import invalid
from infra.localisation import clock
from infra.programme.counters import SHARES, Kind
from services.metrics.goals.programme import FROM_BASELINE, SUMS, Goal


class Period(NamedTuple):
    """A reporting year, viewed from a day, which is today unless the request named another.

    For example, on 5 May 2026:

        this year             Period(2026, 5 May 2026)
        last year             Period(2025, 5 May 2026), whose `as_of` is 31 December 2025
        as of 1 March 2026    Period(2026, 1 March 2026, cut_off_at_day=True)
    """

    year: int
    day: date
    cut_off_at_day: bool = False
    """Whether yearly sums leave out what is dated after `day`.

    Normally they include it. For example, a course offer counts on its deadline, so an offer that
    was made in advance has a future date.
    """

    @property
    def as_of(self) -> date:
        """The earlier of `day` and the last day of the year."""
        return min(self.day, date(self.year, 12, 31))


def requested_period(year: int | None, as_of: date | None = None) -> Period:
    """Validate a request's `year` and `as_of` and return the period. Defaults to today."""
    today = clock.today()
    if as_of is None:
        return Period(year or today.year, today)
    if as_of > today:
        raise invalid("as_of", "Use today's date or an earlier one.")
    if year is not None and as_of.year != year:
        raise invalid("as_of", "Use a day of `year`, or omit `year`.")
    return Period(as_of.year, as_of, cut_off_at_day=True)


STATUSES = (
    "met", "on_pace", "behind", "missed", "no_target", "no_baseline", "not_started",
    "too_early", "not_measured", "no_clear_change", "too_close", "closed",
)  # fmt: skip
"""This module decides the statuses up to `no_baseline`, and `too_early`. `judging` adds others."""

EARLY_DAYS = 28
"""How long a new year gets to begin, before any unit is called behind on a count."""


@dataclass(frozen=True)
class Pace:
    """A goal's status and the numbers behind it. Numbers that do not apply are None.

    `gap` is the expected value minus the actual value. A positive gap means that the goal is
    behind, unless the target is an upper limit.

    `rate_needed` is the amount needed per day, starting tomorrow, to reach the target.
    """

    status: str
    expected: float | None = None
    gap: float | None = None
    rate_needed: float | None = None


def as_number(value: float) -> float:
    """Convert whole floats to int, so that they have no decimal point in JSON."""
    return int(value) if float(value).is_integer() else value


def elapsed_days(year: int, today: date) -> tuple[int, int]:
    """Return the days elapsed in `year`, including `today`, and the year's total days."""
    total = 366 if isleap(year) else 365
    return max(0, min(total, (today - date(year, 1, 1)).days + 1)), total


def _is_too_early(goal: Goal, year: int, today: date) -> bool:
    """Return whether a unit could be behind on the goal merely because the year has just begun.

    Shares and filled roles do not grow with the year, so it is never too early to judge them.
    """
    grows = goal.kind not in SHARES and goal.counter != "roles"
    days, _ = elapsed_days(year, today)
    return grows and days <= EARLY_DAYS


def expected_value(goal: Goal, target: float, year: int, today: date) -> float:
    """Return how much of the year's target should be reached by `today`."""
    if goal.kind not in SUMS:
        return target
    days, total = elapsed_days(year, today)
    return as_number(round(target * days / total, 2))


def pace_of_goal(
    goal: Goal, value: float | None, target: float | None, year: int, today: date
) -> Pace:
    """Return the goal's status and pace as of `today`.

    A `target` of None means that there is none, and 0 that somebody has chosen to have none. A
    `value` of None is a share of nobody, which cannot be judged and so gets `no_target` too.
    """
    if target is None and _needs_baseline(goal, year):
        return Pace("no_baseline")
    if not target:
        return Pace("no_target")
    expected = expected_value(goal, target, year, today)
    if value is None:
        return Pace("no_target", expected)
    status = _status(goal, value, target, expected, is_over=today > date(year, 12, 31))
    if status == "behind" and _is_too_early(goal, year, today):
        status = "too_early"
    days, total = elapsed_days(year, today)
    rate_needed = None
    if goal.kind is Kind.FLOW and days < total:
        rate_needed = as_number(round(max(0.0, target - value) / (total - days), 2))
    gap = as_number(round(expected - value, 4))
    return Pace(status, expected, gap, rate_needed)


def _needs_baseline(goal: Goal, year: int) -> bool:
    """Return whether the goal would get a target for the year if somebody entered a baseline."""
    return goal.kind in FROM_BASELINE and year not in goal.years_without_target


def _status(goal: Goal, value: float, target: float, expected: float, *, is_over: bool) -> str:
    if goal.kind is Kind.CEILING:
        if value > target:
            return "missed"
        if is_over:
            return "met"
        return "on_pace" if value <= expected else "behind"
    if value >= target:
        return "met"
    if is_over:
        return "missed"
    if goal.kind is not Kind.FLOW or value < _whole_number_due(expected, target):
        return "behind"
    # A unit that has done nothing is not called on pace merely because nothing is due yet.
    return "on_pace" if value else "too_early"


def _whole_number_due(expected: float, target: float) -> int:
    """Round the expected value, because members and activities come in whole numbers.

    Nothing is due until a whole one is expected: with a target of 12, the first is due after a
    month. A target of 1 would then not be due until 31 December, so it is due after half the year.
    """
    first_is_due_at = min(1, target / 2)
    return round(expected) if expected >= first_is_due_at else 0
