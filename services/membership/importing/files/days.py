"""Parses the dates in an imported file, and asks the uploader if their order is unclear."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date

from infra.tables import days
from infra.tables.date_formats import Day, shape_of
from services.membership.importing.findings import Finding, ask

EPOCH = Day(date(1970, 1, 1))
"""The date that many programs write in place of an unknown date. Only a birth is believed."""


class Days:
    """One file's dates. The question about a shape of date has that shape as its cause."""

    def __init__(self, texts: Iterable[str], answers: Mapping[str, str]) -> None:
        self._days = days.Days(texts, answers)
        self._answers = answers

    def read(
        self,
        text: str,
        findings: list[Finding],
        years_ahead: int = 0,
        *,
        must_be_exact: bool = False,
        is_birth: bool = False,
    ) -> Day:
        """Parse a date, or raise ValueError.

        If the order of day and month is unclear in a date that `must_be_exact`, the uploader must
        choose. Otherwise the order that fits most dates is the default.
        """
        if choices := self._days.choices_for(text):
            question = ask(self._answers, Finding(shape_of(text), choices=choices, is_open=True))
            blocks_import = must_be_exact and question.is_open
            findings.append(replace(question, detail=text, is_open=blocks_import))
        day = self._days.parse(text, years_ahead)
        if day == EPOCH and not is_birth:
            raise ValueError("a placeholder")
        return day
