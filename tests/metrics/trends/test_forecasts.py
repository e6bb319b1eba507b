"""Tests linear and seasonal forecasts and their ranges."""

from datetime import date, timedelta

import pytest

from infra.database import Database
from services.metrics.counting.counters import Increment, add_increments, load_history
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.trends.forecasts import Forecast, forecast_goal, forecast_year

RECRUITED = GOALS["members_recruited"]
CONVERSATIONS = GOALS["conversations"]
APRIL = date(2025, 4, 1)


def wave(year: int, early: int, late: int) -> dict[date, int]:
    """Return a year's amounts by date, with entries for 1 February and 1 October only."""
    return {date(year, 2, 1): early, date(year, 10, 1): late}


def test_constant_daily_amounts_give_exact_linear_forecast() -> None:
    steady = {date(2025, 1, 1) + timedelta(days=n): 2 for n in range(91)}
    assert forecast_year(RECRUITED, steady, 2025, APRIL) == Forecast(730, "line", 730, 730)


def test_linear_forecast_range_reflects_daily_variance() -> None:
    every_other = {date(2025, 1, n): 10 for n in (1, 3, 5, 7, 9)}
    forecast = forecast_year(RECRUITED, every_other, 2025, date(2025, 1, 10))
    # The ten observed days have a variance of 250/9, and 355 days remain.
    spread = 1.96 * (250 / 9 * (355 + 355**2 / 10)) ** 0.5
    low, high = round(1825 - spread, 1), round(1825 + spread, 1)
    assert forecast == Forecast(1825, "line", low, high)


def test_forecast_from_one_day_has_no_range() -> None:
    forecast = forecast_year(RECRUITED, {date(2025, 1, 1): 3}, 2025, date(2025, 1, 1))
    assert forecast == Forecast(1095, "line", None, None)


def test_forecast_lower_bound_is_at_least_current_value() -> None:
    forecast = forecast_year(RECRUITED, {date(2025, 1, 5): 1000}, 2025, date(2025, 1, 10))
    assert forecast.low == 1000


def test_forecast_follows_seasonal_pattern_of_previous_year() -> None:
    amounts = {**wave(2024, 20, 80), **wave(2025, 30, 0)}
    assert forecast_year(RECRUITED, amounts, 2025, APRIL) == Forecast(150, "shape", None, None)


def test_forecast_range_is_based_on_earlier_years() -> None:
    amounts = {**wave(2023, 30, 70), **wave(2024, 10, 90), **wave(2025, 30, 0)}
    assert forecast_year(RECRUITED, amounts, 2025, APRIL) == Forecast(150, "shape", 100, 300)


def test_conversation_forecast_for_election_year_uses_earlier_election_years() -> None:
    amounts = {**wave(2022, 10, 90), **wave(2025, 50, 50), **wave(2026, 10, 0)}
    assert forecast_year(CONVERSATIONS, amounts, 2026, date(2026, 4, 1)).value == 100
    assert forecast_year(RECRUITED, amounts, 2026, date(2026, 4, 1)).value == 33.3


@pytest.mark.parametrize("before", [wave(2024, 0, 80), {date(2024, 2, 1): 0}])
def test_forecast_is_linear_without_usable_data_from_earlier_years(before: dict[date, int]) -> None:
    assert forecast_year(RECRUITED, {**before, **wave(2025, 10, 0)}, 2025, APRIL).by == "line"


@pytest.mark.parametrize("year", [2024, 2025])
def test_seasonal_forecast_handles_leap_years(year: int) -> None:
    amounts = {**wave(2023, 50, 50), date(year, 12, 30): 60}
    forecast = forecast_year(RECRUITED, amounts, year, date(year, 12, 30))
    assert forecast == Forecast(60, "shape", None, None)


@pytest.mark.parametrize("today", [date(2025, 12, 31), date(2026, 7, 1)])
def test_forecast_for_finished_year_is_actual_total(today: date) -> None:
    amounts = {**wave(2024, 20, 80), **wave(2025, 30, 5)}
    assert forecast_year(RECRUITED, amounts, 2025, today) == Forecast(35, "line", 35, 35)


def test_future_year_has_no_forecast() -> None:
    assert forecast_year(RECRUITED, wave(2024, 20, 80), 2025, date(2024, 12, 31)) == Forecast()


def test_forecast_ignores_counters_of_other_units(database: Database) -> None:
    with database.transaction() as session:
        facts = [("1280", 2024, 20, 80), ("1280", 2025, 30, 0), ("1281", 2024, 90, 10)]
        increments = [
            Increment(unit, "recruited.union", day, amount)
            for unit, *numbers in facts
            for day, amount in wave(*numbers).items()
        ]
        add_increments(session, load_history(session), increments)
        forecast = forecast_goal(session, RECRUITED, "1280", Period(2025, APRIL))
        stock = forecast_goal(session, GOALS["members_total"], "1280", Period(2025, APRIL))
    assert (forecast.value, forecast.by) == (150, "shape")
    assert stock == Forecast()
