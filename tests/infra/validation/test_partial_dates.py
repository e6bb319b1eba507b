"""Tests dates of which only the year or the month is known."""

from datetime import date

import pytest
from marshmallow import ValidationError

from infra.validation.partial_dates import PartialDay, agree, first_day, last_day, updated

DAY = date(2024, 2, 10)


@pytest.mark.parametrize(
    ("text", "first", "last"),
    [
        ("2024", date(2024, 1, 1), date(2024, 12, 31)),
        ("2024-02", date(2024, 2, 1), date(2024, 2, 29)),
        ("2024-02-10", DAY, DAY),
    ],
)
def test_partial_date_spans_its_period(text: str, first: date, last: date) -> None:
    value = PartialDay().deserialize(text)
    assert str(value) == text
    assert first_day(value) == first
    assert last_day(value) == last


@pytest.mark.parametrize("value", [2024, "24", "2024-13", "2024-2", "1899", "2024\n", "2023-02-29"])
def test_invalid_partial_date_is_rejected(value: object) -> None:
    with pytest.raises(ValidationError):
        PartialDay().deserialize(value)


def test_coarser_date_replaces_only_one_that_disagrees() -> None:
    news = ("2024", "2024-02", "2024-03", "2023", None)
    assert [updated(DAY, new) for new in news] == [DAY, DAY, "2024-03", "2023", None]
    assert [agree(new, DAY) for new in news] == [True, True, False, False, True]
    assert updated("2024", DAY) == updated(None, DAY) == DAY
