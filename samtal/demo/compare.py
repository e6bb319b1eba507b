"""Waits for the goal board to catch up, then compares it with the expected numbers."""

import time
from collections.abc import Iterator
from functools import partial
from itertools import chain, product
from typing import NamedTuple

from rich.progress import Progress

from infra.organisation.tree import ROOT
from samtal.client import Client
from samtal.demo.expected import GOALS, TOOK_PART, Expected
from samtal.demo.pacing import run_all, wait_for_events
from samtal.demo.plan import Plan

SETTLED_SECONDS = 4.0
"""How long the demo waits for wrong totals after all services report zero lag.

A service can report zero lag before it notices a new event. This wait covers that delay.
"""

PANEL_TOLERANCE = 0.1
"""The allowed deviation from the expected member survey results.

A tolerance is needed because an interrupted demo run can lose some answers.
"""

SUBSCRIBERS = ("training", "membership", "metrics")
POLL_SECONDS = 0.2


class Difference(NamedTuple):
    unit: str
    year: int
    name: str
    board: float | None
    expected: float | None

    def __str__(self) -> str:
        return f"{self.unit} {self.year} {self.name}: board {self.board}, expected {self.expected}"


def wait_until_counted(client: Client, expected: Expected, bars: Progress) -> list[Difference]:
    """Wait until every event is handled and the party's numbers are correct.

    Returns the numbers that are still wrong once the board has stopped changing.
    """
    task = bars.add_task("Waiting for the board", total=None)
    last_wrong, changed_at = None, time.monotonic()
    while True:
        for service in SUBSCRIBERS:
            wait_for_events(client, service)
        wrong = [each for year in expected.years for each in _board(client, expected, ROOT, year)]
        if wrong != last_wrong:
            last_wrong, changed_at = wrong, time.monotonic()
        if not wrong or time.monotonic() - changed_at > SETTLED_SECONDS:
            break
        time.sleep(POLL_SECONDS)
    bars.update(task, total=1, completed=1)
    return wrong


def find_differences(
    client: Client, expected: Expected, plan: Plan, bars: Progress
) -> list[Difference]:
    """Return the differences between the goal board and the expected numbers.

    All units and years are compared, starting with the whole party.
    """
    units = product((ROOT, *plan.districts), expected.years)
    comparisons = [
        *(partial(_board, client, expected, unit, year) for unit, year in units),
        *(partial(_branches, client, expected, *each) for each in product(GOALS, expected.years)),
    ]
    differences = run_all(bars, "Comparing the board", comparisons, lambda compare: list(compare()))
    return list(chain.from_iterable(differences))


def _board(client: Client, expected: Expected, unit: str, year: int) -> Iterator[Difference]:
    board = client.get("metrics", "/goals", unit=unit, year=year)
    values = {goal["key"]: goal["value"] for goal in board["goals"]} | board["counters"]
    for goal in board["goals"]:
        if goal["key"] == "conversations":
            values |= {f"conversations, {arena}": n for arena, n in goal["split"].items()}
        elif goal["key"] == "member_education_offered":
            values[TOOK_PART] = goal["split"].get("took_part", 0)
    for name, number in expected.board(unit, year).items():
        # The goal board omits arenas that have no conversations.
        if values.get(name, 0) != number:
            yield Difference(unit, year, name, values.get(name, 0), number)
    for name, share in expected.panel(unit, year).items():
        if values[name] is None or abs(values[name] - share) > PANEL_TOLERANCE:
            yield Difference(unit, year, name, values[name], share)


def _branches(client: Client, expected: Expected, goal: str, year: int) -> Iterator[Difference]:
    path = f"/goals/{goal}/breakdown"
    for child in client.get("metrics", path, unit=ROOT, level="branch", year=year)["children"]:
        number = expected.value(goal, child["unit"], year)
        if child["value"] != number:
            yield Difference(child["unit"], year, goal, child["value"], number)
