"""Tests that CSV output round-trips and is protected against formula injection."""

import csv
import io
import time
from datetime import UTC, date, datetime
from typing import Any

import pytest

from infra.formats.csv import lines


def round_trip(rows: list[list[Any]], delimiter: str = ",") -> list[list[str]]:
    return list(csv.reader(io.StringIO(lines(rows).decode(), newline=""), delimiter=delimiter))


def test_cell_values_survive_a_round_trip() -> None:
    text = 'a, "b"\nå'
    instant = datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC)
    row = [text, None, 12, date(2026, 1, 2), instant, ["skola", "vård"], []]
    expected = [text, "", "12", "2026-01-02", "2026-01-02T03:04:05.000000Z", "skola|vård", ""]
    assert round_trip([row]) == [expected]


@pytest.mark.parametrize("separator", [",", ";", "\t"])
@pytest.mark.parametrize(
    "text",
    [
        "=1+1",
        "+46",
        "-2+3",
        "@SUM(A1)",
        " =1",
        "\t=1",
        "\r=1",
        "a;=1",
        "a,@b",
        "a\t-1",
        'a";=1',
        "a\n=1",
        "＝1",
        "＋1",
        "－1",
        "＠A1",
        "a;\n＋1",
    ],
)
def test_formulas_are_escaped_regardless_of_separator(text: str, separator: str) -> None:
    for cell in round_trip([["ett", text, 3]], separator)[0]:
        assert not cell.strip().startswith(tuple("=+-@＝＋－＠"))


@pytest.mark.parametrize(
    "text", ["volontär-1280-17", "1+1=2", "a@torget", "Ängs-vägen", "Malmö - Lund"]
)
def test_harmless_text_is_not_escaped(text: str) -> None:
    assert round_trip([[text]]) == [[text]]


def test_cell_with_many_separators_is_written_quickly() -> None:
    started = time.process_time()
    for text in ("\n" * 100_000, ", " * 50_000):
        lines([[text]])
    # This took two minutes when the regular expression ran in quadratic time.
    assert time.process_time() - started < 1
