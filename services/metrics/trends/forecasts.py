"""Forecasts a goal's value at the end of the year."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from math import sqrt
from statistics import fmean, variance

from sqlalchemy.orm import Session

from services.metrics.goals.pace import Period, elapsed_days
from services.metrics.goals.programme import SUMS, Goal
from services.metrics.goals.share_intervals import DEVIATIONS_95
from services.metrics.trends.series import ByDay, values_by_day

YEARS_BACK = 8  # two terms of office


@dataclass(frozen=True)
class Forecast:
    """A forecast of the year's total, with a range from `low` to `high`.

    The `by` field names the forecast method. The "line" method extrapolates linearly, and its range
    is a 95 % prediction interval. The "shape" method follows the seasonal pattern of earlier years.
    It gives a range only if there are at least two earlier years.
    """

    value: float | None = None
    by: str | None = None
    low: float | None = None
    high: float | None = None


def forecast_goal(session: Session, goal: Goal, unit: str, period: Period) -> Forecast:
    """Return the year-end forecast for a goal that is summed over the year.

    Other goals get an empty forecast.
    """
    if goal.kind not in SUMS:
        return Forecast()
    first = date(period.year - YEARS_BACK, 1, 1)
    last = period.day if period.past else date(period.year, 12, 31)
    amounts = values_by_day(session, unit, goal.measures, first, last)
    return forecast_year(goal, amounts, period.year, period.day)


def forecast_year(goal: Goal, amounts: ByDay, year: int, today: date) -> Forecast:
    """Forecast the total for `year` from daily amounts in that year and earlier years.

    `amounts` may include future days. A future year gets an empty forecast, and a finished year
    gets its actual total.
    """
    value = sum(amount for day, amount in amounts.items() if day.year == year)
    days, total = elapsed_days(year, today)
    if not days:
        return Forecast()
    if days == total:
        return Forecast(value, "line", value, value)
    shares = _earlier_shares(goal, amounts, year, days / total)
    if shares:
        return _by_shape(value, shares)
    first = date(year, 1, 1)
    so_far = [amounts.get(first + timedelta(days=n), 0) for n in range(days)]
    return _by_line(value, so_far, total)


def _by_shape(value: int, shares: Sequence[float]) -> Forecast:
    total = round(value / fmean(shares), 1)
    if len(shares) == 1:
        return Forecast(total, "shape")
    low, high = sorted(round(value / share, 1) for share in (max(shares), min(shares)))
    return Forecast(total, "shape", low, high)


def _by_line(value: int, so_far: Sequence[int], total: int) -> Forecast:
    days = len(so_far)
    forecast = round(value / days * total, 1)
    if days == 1:
        return Forecast(forecast, "line")
    # Account for both the variance of future days and the error in the estimated daily mean.
    left = total - days
    spread = DEVIATIONS_95 * sqrt(variance(so_far) * (left + left * left / days))
    low, high = max(value, forecast - spread), forecast + spread
    return Forecast(forecast, "line", round(low, 1), round(high, 1))


def _earlier_shares(goal: Goal, amounts: ByDay, year: int, part: float) -> list[float]:
    """Return the fraction of its total that each earlier year had reached by this time of year.

    `part` is the fraction of the year that has passed. Years with and without a target are not
    compared. Returns an empty list if any result is zero, because the caller divides by them.
    """
    by_year: dict[int, dict[date, int]] = defaultdict(dict)
    for day, amount in amounts.items():
        by_year[day.year][day] = amount
    shares = []
    for earlier, counts in sorted(by_year.items()):
        total = sum(counts.values())
        # Years without a target are unusual, such as election years, so they are compared apart.
        is_similar = (earlier in goal.years_without_target) == (year in goal.years_without_target)
        if earlier < year and total > 0 and is_similar:
            days = round(part * elapsed_days(earlier, date(earlier, 12, 31))[1])
            last = date(earlier, 1, 1) + timedelta(days=days - 1)
            shares.append(sum(count for day, count in counts.items() if day <= last) / total)
    return shares if shares and min(shares) > 0 else []
