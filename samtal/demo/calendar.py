"""Spreads the demo's yearly totals over the days, with peaks before elections."""

import math
from collections.abc import Callable
from datetime import date, timedelta

from services.metrics.programme.goals import is_election_year

WEEKDAY_WEIGHTS = (1.0, 1.0, 1.0, 1.0, 0.6, 1.8, 1.4)
CAMPAIGN_WEEKS = (9, 17, 21, 38, 46)
ELECTION_SPAN_DAYS = 14.0
"""How fast the conversation volume rises before an election.

The extra volume grows by a factor of e in this many days.
"""


def election_day(year: int) -> date:
    """Return the second Sunday of September."""
    first = date(year, 9, 1)
    return first + timedelta(days=(6 - first.weekday()) % 7 + 7)


def days_of(year: int) -> list[date]:
    first = date(year, 1, 1)
    return [first + timedelta(days=n) for n in range((date(year + 1, 1, 1) - first).days)]


def conversation_weight(day: date) -> float:
    """Return the day's conversation volume relative to an ordinary Monday."""
    weight = WEEKDAY_WEIGHTS[day.weekday()]
    if day.month == 7 or (day.month, day.day) > (12, 19) or (day.month, day.day) < (1, 7):
        weight *= 0.25
    if not is_election_year(day.year):
        return weight * (2.5 if day.isocalendar().week in CAMPAIGN_WEEKS else 1.0)
    days_left = (election_day(day.year) - day).days
    if days_left < 0:
        return weight * 0.3
    return weight * (1.0 + 14.0 * math.exp(-days_left / ELECTION_SPAN_DAYS))


def joining_weight(day: date) -> float:
    """Return the day's relative number of new members: 2 near an election, otherwise 1."""
    days_left = (election_day(day.year) - day).days if is_election_year(day.year) else 999
    return 2.0 if -14 <= days_left <= 60 else 1.0


def spread(
    total: int, year: int, weight: Callable[[date], float] = lambda _: 1.0
) -> dict[date, int]:
    """Divide a yearly total over the days by weight. The parts add up exactly."""
    weights = {day: weight(day) for day in days_of(year)}
    whole_weight = math.fsum(weights.values())
    parts, weight_so_far, assigned = {}, 0.0, 0
    for day, day_weight in weights.items():
        weight_so_far += day_weight
        total_so_far = round(total * min(weight_so_far / whole_weight, 1.0))
        parts[day] = total_so_far - assigned
        assigned = total_so_far
    parts[date(year, 12, 31)] += total - assigned
    return parts
