"""Tests for deadlines at month ends, in leap years and for imported members."""

from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.localisation.clock import add_months
from services.training.obligations.deadlines import deadlines_of_new_membership


@pytest.mark.parametrize(
    ("day", "months", "expected"),
    [
        (date(2025, 8, 31), 6, date(2026, 2, 28)),
        (date(2027, 8, 31), 6, date(2028, 2, 29)),
        (date(2027, 8, 30), 6, date(2028, 2, 29)),
        (date(2027, 8, 29), 6, date(2028, 2, 29)),
        (date(2099, 8, 31), 6, date(2100, 2, 28)),
        (date(2026, 1, 31), 1, date(2026, 2, 28)),
        (date(2028, 1, 31), 1, date(2028, 2, 29)),
        (date(2026, 3, 31), 1, date(2026, 4, 30)),
        (date(2026, 12, 31), 1, date(2027, 1, 31)),
        (date(2026, 6, 15), 6, date(2026, 12, 15)),
        (date(2028, 2, 29), 6, date(2028, 8, 29)),
    ],
)
def test_adding_months_does_not_overflow_shorter_month(
    day: date, months: int, expected: date
) -> None:
    assert add_months(day, months) == expected


@given(st.dates(date(1900, 1, 1), date(2200, 1, 1)), st.integers(0, 24))
def test_add_months_never_overflows_into_next_month(day: date, months: int) -> None:
    result = add_months(day, months)
    assert (result.year * 12 + result.month) - (day.year * 12 + day.month) == months
    assert result.day <= day.day


def test_training_is_due_one_and_six_months_after_joining() -> None:
    result = deadlines_of_new_membership(
        date(2026, 1, 31), imported=False, known_on=date(2026, 2, 1)
    )
    assert result == {
        "digital_introduction": date(2026, 2, 28),
        "member_education": date(2026, 7, 31),
    }


def test_deadlines_count_from_join_date_even_if_registered_late() -> None:
    result = deadlines_of_new_membership(
        date(2010, 1, 15), imported=False, known_on=date(2026, 3, 1)
    )
    assert result == {
        "digital_introduction": date(2010, 2, 15),
        "member_education": date(2010, 7, 15),
    }


@pytest.mark.parametrize(
    ("known_on", "due_on"),
    [
        (date(2026, 2, 15), date(2026, 2, 15)),
        (date(2026, 2, 16), date(2026, 3, 16)),
        (date(2026, 7, 15), date(2026, 8, 15)),
        (date(2026, 7, 16), None),
    ],
)
def test_imported_member_who_joined_recently_is_owed_introduction(
    known_on: date, due_on: date | None
) -> None:
    deadlines = deadlines_of_new_membership(date(2026, 1, 15), imported=True, known_on=known_on)
    assert deadlines.get("digital_introduction") == due_on


def test_imported_member_is_owed_nothing_after_six_months() -> None:
    joined_on = date(2026, 1, 15)
    last = date(2026, 7, 15)
    assert (
        deadlines_of_new_membership(joined_on, imported=True, known_on=last)["member_education"]
        == last
    )
    assert deadlines_of_new_membership(joined_on, imported=True, known_on=date(2026, 7, 16)) == {}
