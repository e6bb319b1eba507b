"""Parses the dates in a table, which come in many formats and are often incomplete.

A date such as 03/04/2020 can be read in several orders, here "dmy" and "mdy". If the file also has
25/04/2020, only "dmy" fits both, so that order is used. If several orders fit all dates, or none
does, the order is unclear, and the user should choose it.

This is decided separately for two *shapes*: dates that clearly end with their year, as above, and
dates such as 20-04-03, which may also begin with it.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from datetime import date
from typing import Literal

from infra.tables.cells import ISO_DAY, plain_number
from infra.tables.date_formats import (
    FIRST_YEAR,
    YEAR_IS_LAST,
    YEAR_IS_UNCLEAR,
    Day,
    read_in_each_order,
    read_unambiguous,
    shape_of,
)

DateOrder = Literal["dmy", "mdy", "ymd"]

UNCLEAR_ORDER = "The file's dates do not show the order of day, month and year."
SHAPES = (YEAR_IS_LAST, YEAR_IS_UNCLEAR)


class Days:
    """Parses one file's dates. It infers the order of day, month and year from all the dates.

    `orders` has the order that the user has chosen for a shape, if any.
    """

    def __init__(self, texts: Iterable[str], orders: Mapping[str, str]) -> None:
        texts = list(texts)
        # If most dates have six digits, five digits mean a lost zero, and not a serial date.
        lengths = Counter(len(text) for text in texts if text.isdecimal())
        self._lacks_zeros = lengths[6] > lengths[5]
        self._orders: dict[str, str] = {}
        """The order in which the dates of each shape are read."""
        self._choices: dict[str, list[str]] = {}
        """The possible orders of each shape that the dates do not settle, likeliest first."""
        self._chosen = orders

        possible_orders: dict[str, list[list[str]]] = defaultdict(list)
        for text in texts:
            if readings := read_in_each_order(text, years_ahead=0):
                possible_orders[shape_of(text)].append(list(readings))
        for shape, orders_of_each_date in possible_orders.items():
            self._choose_order(shape, orders_of_each_date)

    def _choose_order(self, shape: str, orders_of_each_date: list[list[str]]) -> None:
        dates_by_order = Counter(order for orders in orders_of_each_date for order in orders)
        choices = [order for order, _ in dates_by_order.most_common()]
        chosen = self._chosen.get(shape, "")
        self._orders[shape] = chosen if chosen in choices else choices[0]
        date_count = len(orders_of_each_date)
        fitting_all = [order for order in choices if dates_by_order[order] == date_count]
        if len(fitting_all) != 1:
            self._choices[shape] = choices

    def choices_for(self, text: str) -> list[str]:
        """Return the orders to choose from, or none if the file settles how this date is read."""
        choices = self._choices.get(shape_of(text), [])
        return choices if choices and read_in_each_order(self._with_zero(text), 0) else []

    def parse(self, text: str, years_ahead: int = 0) -> Day:
        """Parse a day, a month or a year, in the likeliest order if it is unclear.

        A two-digit year is read as a year that is at most `years_ahead` years in the future. Raises
        ValueError or OverflowError.
        """
        text = self._with_zero(text)
        if ISO_DAY.fullmatch(text) and not text.endswith("-00"):
            day = Day(date.fromisoformat(text))
        elif readings := read_in_each_order(text, years_ahead):
            order = self._orders.get(shape_of(text), "")
            if order not in readings:
                raise ValueError("another order")
            day = Day(readings[order])
        else:
            day = read_unambiguous(plain_number(text), years_ahead)
        if day.first.year < FIRST_YEAR or day.first == date(FIRST_YEAR, 1, 1):
            raise ValueError("a placeholder")  # Such as 1900-01-01 for an unknown date.
        return day

    def exact(self, text: str) -> date:
        """Return a whole day that is beyond doubt, or raise ValueError with the remedy."""
        readings = read_in_each_order(self._with_zero(text), years_ahead=1)
        if readings and (chosen := self._chosen.get(shape_of(text))):
            if chosen not in readings:
                raise ValueError(f"Not a day in the order {chosen}. Write it as YYYY-MM-DD.")
            return readings[chosen]
        if self.choices_for(text):
            possible = set(readings.values())
            if len(possible) != 1:
                raise ValueError(UNCLEAR_ORDER)
            return possible.pop()
        try:
            day = self.parse(text, years_ahead=1)
        except (ValueError, OverflowError):
            if ISO_DAY.fullmatch(text):
                raise ValueError("There is no such day.") from None
            raise ValueError("Not a day. Write it as YYYY-MM-DD.") from None
        if day.precision != "day":
            raise ValueError(f"Only the {day.precision} is given. Write the day as YYYY-MM-DD.")
        return day.first

    def _with_zero(self, text: str) -> str:
        return f"0{text}" if self._lacks_zeros and re.fullmatch(r"\d{5}", text) else text
