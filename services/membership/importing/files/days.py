"""Parses the dates in an imported file, which come in many formats and are often incomplete.

A date such as 03/04/2020 can be read in several orders, here "dmy" and "mdy". If the file also has
25/04/2020, only "dmy" fits both, so that order is used. If several orders fit all dates, or none
does, the uploader is asked, and the order that fits most dates is the default.

This is decided separately for two *shapes*: dates that clearly end with their year, as above, and
dates such as 20-04-03, which may also begin with it.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from datetime import date

from infra.tables.cells import ISO_DAY, plain_number
from services.membership.importing.files.date_formats import (
    Day,
    read_in_each_order,
    read_unambiguous,
    shape_of,
)
from services.membership.importing.findings import Finding, ask

FIRST_YEAR = 1900


class Days:
    """Parses one file's dates. It infers the order of day, month and year from all the dates."""

    def __init__(self, texts: Iterable[str], answers: Mapping[str, str]) -> None:
        texts = list(texts)
        # If most dates have six digits, five digits mean a lost zero, and not a serial date.
        lengths = Counter(len(text) for text in texts if text.isdecimal())
        self._lacks_zeros = lengths[6] > lengths[5]
        self._orders: dict[str, str] = {}
        """The order in which the dates of each shape are read."""
        self._questions: dict[str, Finding] = {}
        """The question to the uploader, for each shape whose order the dates do not settle."""

        possible_orders: dict[str, list[list[str]]] = defaultdict(list)
        for text in texts:
            if readings := read_in_each_order(text, years_ahead=0):
                possible_orders[shape_of(text)].append(list(readings))
        for shape, orders_of_each_date in possible_orders.items():
            self._choose_order(shape, orders_of_each_date, answers)

    def _choose_order(
        self, shape: str, orders_of_each_date: list[list[str]], answers: Mapping[str, str]
    ) -> None:
        dates_by_order = Counter(order for orders in orders_of_each_date for order in orders)
        choices = [order for order, _ in dates_by_order.most_common()]
        # Without an answer from the uploader, `ask` takes the first choice, which fits most dates.
        question = ask(answers, Finding(shape, choices=choices, is_open=True))
        self._orders[shape] = str(question.answer)
        date_count = len(orders_of_each_date)
        fitting_all = [order for order in choices if dates_by_order[order] == date_count]
        if len(fitting_all) != 1:
            self._questions[shape] = question

    def read(
        self,
        text: str,
        findings: list[Finding],
        years_ahead: int = 0,
        *,
        must_be_exact: bool = False,
    ) -> Day:
        """Parse a date, or raise ValueError.

        A two-digit year is read as a year that is at most `years_ahead` years in the future. If the
        order of day and month is unclear in a date that `must_be_exact`, the uploader must choose.
        """
        if self._lacks_zeros and re.fullmatch(r"\d{5}", text):
            text = f"0{text}"
        if ISO_DAY.fullmatch(text) and not text.endswith("-00"):
            day = Day(date.fromisoformat(text))
        elif readings := read_in_each_order(text, years_ahead):
            if question := self._questions.get(shape_of(text)):
                blocks_import = must_be_exact and question.is_open
                changes = {"detail": text, "is_open": blocks_import}
                findings.append(Finding(**vars(question) | changes))
            order = self._orders.get(shape_of(text), "")
            if order not in readings:
                raise ValueError("another order")
            day = Day(readings[order])
        else:
            day = read_unambiguous(plain_number(text), years_ahead)
        if day.first.year < FIRST_YEAR or day.first == date(FIRST_YEAR, 1, 1):
            raise ValueError("a placeholder")  # Such as 1900-01-01 for an unknown date.
        return day
