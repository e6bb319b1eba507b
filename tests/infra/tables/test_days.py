"""Tests reading a whole day from a file's dates."""

from datetime import date

import pytest

from infra.tables.days import SHAPES, Days


@pytest.mark.parametrize(
    "texts",
    [
        ["2024-03-01"],
        ["20240301"],
        ["2024/3/1"],
        ["2024-03-01 13:45"],
        ["2024-02-29T23:00:00Z"],
        ["1.3.2024"],
        ["1 mars 2024"],
        ["45352"],
        ["1/3/2024", "25/3/2024"],
        ["3/1/2024 1:45 PM", "3/25/2024"],
    ],
)
def test_day_is_read_in_the_order_that_fits_the_whole_file(texts: list[str]) -> None:
    assert Days(texts, {}).exact(texts[0]) == date(2024, 3, 1)


def test_unclear_order_must_be_chosen_where_it_matters() -> None:
    texts = ["1/3/2024", "3/3/2024"]
    with pytest.raises(ValueError, match="do not show the order"):
        Days(texts, {}).exact("1/3/2024")
    assert Days(texts, {}).exact("3/3/2024") == date(2024, 3, 3)
    assert Days(texts, dict.fromkeys(SHAPES, "mdy")).exact("1/3/2024") == date(2024, 1, 3)


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("2024", "Only the year"),
        ("mars 2024", "Only the month"),
        ("2024-02-30", "no such day"),
        ("i går", "Not a day"),
        ("24-03-01", "do not show the order"),
        ("240301", "do not show the order"),
    ],
)
def test_text_that_is_no_whole_day_is_refused_with_its_cause(text: str, cause: str) -> None:
    with pytest.raises(ValueError, match=cause):
        Days([text], {}).exact(text)


@pytest.mark.parametrize("text", ["25/3/2024", "1.3.2024"])
def test_chosen_order_is_never_overruled(text: str) -> None:
    with pytest.raises(ValueError, match="Not a day in the order mdy"):
        Days([text], dict.fromkeys(SHAPES, "mdy")).exact(text)


@pytest.mark.parametrize(
    "text",
    ["0000", "0019-00-00", "25/3/0019", "25 mars 0019", "mars 000", "mars 5", "25-mar", "31 feb"],
)
@pytest.mark.parametrize("orders", [{}, dict.fromkeys(SHAPES, "dmy")])
def test_date_without_a_real_year_is_given_none(text: str, orders: dict[str, str]) -> None:
    with pytest.raises(ValueError, match=r"year|day|order|placeholder|isoformat"):
        Days([text], orders).parse(text)
    with pytest.raises(ValueError, match=r"Not a day|no such day"):
        Days([text], orders).exact(text)
