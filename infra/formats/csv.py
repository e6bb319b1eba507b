"""Writes CSV (RFC 4180, UTF-8), protected against formula injection."""

import csv
import io
import re
from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import Any

from infra.localisation import clock

CONTENT_TYPE = "text/csv; charset=utf-8"

# A spreadsheet may split on a different separator, so a cell can begin after any of these.
SEPARATOR = re.compile(r"[,;|\t\r\n\"]")
# Matches a formula sign with the separators and spaces before it, without backtracking.
FORMULA = re.compile(r"(?<![\s,;|\"])([\s,;|\"]*+)([=+\-@＝＋－＠])")


def lines(rows: Iterable[Sequence[Any]], delimiter: str = ",") -> bytes:
    """Return the rows as CSV. None becomes an empty cell, and lists are joined with `|`.

    Formulas get a leading apostrophe, so that spreadsheets show them as text.
    """
    text = io.StringIO()
    writer = csv.writer(text, delimiter=delimiter)
    writer.writerows([_cell(value) for value in row] for row in rows)
    return text.getvalue().encode()


def _cell(value: Any) -> Any:
    if isinstance(value, datetime):
        return clock.rfc3339(value)
    if isinstance(value, list):
        value = "|".join(value)
    return FORMULA.sub(_guard, value) if isinstance(value, str) else value


def _guard(formula: re.Match[str]) -> str:
    """Prefix a formula sign with an apostrophe if it could start a spreadsheet cell."""
    before, sign = formula.groups()
    begins_cell = formula.start() == 0 or SEPARATOR.search(before)
    return f"{before}'{sign}" if begins_cell else formula.group()
