"""Tests the demo calendar: month arithmetic, election dates and daily distribution."""

from datetime import date, timedelta

import pytest

from infra import clock
from samtal.demo import calendar
from services.metrics.programme.goals import is_election_year


@pytest.mark.parametrize(
    ("day", "months", "wanted"),
    [
        (date(2025, 8, 31), 6, date(2026, 2, 28)),
        (date(2027, 8, 31), 6, date(2028, 2, 29)),
        (date(2026, 12, 31), 1, date(2027, 1, 31)),
        (date(2026, 1, 31), 1, date(2026, 2, 28)),
        (date(2026, 5, 15), 6, date(2026, 11, 15)),
    ],
)
def test_adding_months_does_not_overflow_shorter_month(
    day: date, months: int, wanted: date
) -> None:
    assert clock.add_months(day, months) == wanted


def test_elections_are_second_sunday_of_september_every_fourth_year() -> None:
    years = [year for year in range(2017, 2032) if is_election_year(year)]
    assert years == [2018, 2022, 2026, 2030]
    assert calendar.election_day(2018) == date(2018, 9, 9)
    assert calendar.election_day(2022) == date(2022, 9, 11)
    assert calendar.election_day(2026) == date(2026, 9, 13)


@pytest.mark.parametrize("total", [0, 1, 7, 364, 365, 1_600_000])
def test_daily_amounts_add_up_to_yearly_total(total: int) -> None:
    parts = calendar.spread(total, 2026, calendar.conversation_weight)
    assert list(parts) == calendar.days_of(2026)
    assert sum(parts.values()) == total
    assert min(parts.values()) >= 0


def test_conversations_peak_in_weeks_before_election() -> None:
    parts = calendar.spread(100_000, 2026, calendar.conversation_weight)
    election = calendar.election_day(2026)
    last_weeks = [election - timedelta(days=n) for n in range(57)]
    assert sum(parts[day] for day in last_weeks) > 50_000
