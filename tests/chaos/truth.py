"""Tracks the expected counter values and compares them with the actual ones."""

import threading
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from tests.support import own_counter

YEARS = range(2025, clock.today().year + 1)
SPLIT = {
    "conversations": "conversations",
    "members_recruited": "recruited",
    "members_left": "left",
    "members_welcomed": "welcome_call",
    own_counter.GOAL: "own",
}
DERIVED_PARTS = ("in_person", "waiting")
COUNTED_AS_LEFT = ("own_request", "unpaid")

Key = tuple[str, str, int]
"""A counter's key: unit, measure (such as `conversations.door`) and year."""


def organisation() -> dict[str, tuple[str, ...]]:
    """Map each unit code in the programme to (unit, parent, ..., root)."""
    above: dict[str, tuple[str, ...]] = {"SE": ("SE",)}
    for unit in PROGRAMME.units:
        if unit.kind == "branch" and unit.parent:
            above[unit.parent] = (unit.parent, "SE")
            above[unit.code] = (unit.code, unit.parent, "SE")
    return above


@dataclass(frozen=True)
class Difference:
    """A counter whose actual value differs from the expected value."""

    key: Key
    wanted: int
    found: int

    def __str__(self) -> str:
        unit, measure, year = self.key
        return f"{unit} {year} {measure}: {self.found}, truth {self.wanted}"


class Truth:
    """The expected counter values after all events are handled. This class is thread-safe."""

    def __init__(self) -> None:
        self.above = organisation()
        self.branches = [code for code, path in self.above.items() if len(path) == 3]
        self.units = list(self.above)
        self.member_ids: set[str] = set()
        self.events = 0
        self._counts: Counter[Key] = Counter()
        self._lock = threading.Lock()

    def logged(self, report: dict[str, Any], sign: int = 1) -> None:
        """Add a conversation report to the expected counts. Pass `sign=-1` to subtract it."""
        measure = f"conversations.{report['arena']}"
        self._happened((report["unit"], measure, report["held_on"], sign * report["count"]))

    def counted(self, report: dict[str, Any], sign: int = 1) -> None:
        """Like `logged`, for a counter report."""
        measure = f"own.{report['counter']}"
        self._happened((report["unit"], measure, report["day"], sign * report["count"]))

    def joins(self, member: dict[str, Any]) -> None:
        """Record that a member joined."""
        unit = member["unit"]
        day = member["joined_on"]
        counted = ["members", f"recruited.{member['source']}"]
        if member["source"] != "import":
            counted.append("welcome_call.due")
        self._happened(*((unit, measure, day, 1) for measure in counted))
        with self._lock:
            self.member_ids.add(member["id"])

    def leaves(self, unit: str, day: str, reason: str) -> None:
        """Update the expected counts for a member who left the party.

        Counts by reason for leaving exist only for districts and the whole party.
        """
        _, district, _ = self.above[unit]
        self._happened((unit, "members", day, -1), (district, f"left.{reason}", day, 1))
        if reason in COUNTED_AS_LEFT:
            self._happened((unit, "left", day, 1))

    def transfers(self, unit: str, to: str, day: str) -> None:
        """Update the expected counts for a member who moved between two units."""
        self._happened((unit, "members", day, -1), (to, "members", day, 1))

    def differences(
        self, board: Callable[[str, int], dict[str, Any]], units: Sequence[str] = ()
    ) -> list[Difference]:
        """Return the counters that differ from their expected values.

        The `board` callback fetches GET /goals for a unit and year. All units are checked by
        default.
        """
        actual: Counter[Key] = Counter()
        for unit in units or self.units:
            for year in YEARS:
                actual.update(measures(board(unit, year), unit, year))
        with self._lock:
            expected = {k: n for k, n in self._counts.items() if not units or k[0] in units}
        keys = sorted(expected.keys() | actual.keys())
        wrong = [key for key in keys if expected.get(key, 0) != actual[key]]
        return [Difference(key, expected.get(key, 0), actual[key]) for key in wrong]

    def _happened(self, *increments: tuple[str, str, str, int]) -> None:
        with self._lock:
            self.events += 1
            for unit, measure, day, amount in increments:
                first = date.fromisoformat(day).year
                # The member count is a running total, so it carries over into later years.
                years = [y for y in YEARS if y == first or (y > first and measure == "members")]
                for above in self.above[unit]:
                    for year in years:
                        self._counts[above, measure, year] += amount


def measures(board: dict[str, Any], unit: str, year: int) -> dict[Key, int]:
    """Extract the counter values from a GET /goals response."""
    actual: dict[Key, int] = {}
    for goal in board["goals"]:
        if goal["key"] == "members_total":
            actual[unit, "members", year] = goal["value"]
        elif goal["key"] in SPLIT:
            parts = {k: v for k, v in goal["split"].items() if k not in DERIVED_PARTS}
            for part, value in parts.items():
                actual[unit, f"{SPLIT[goal['key']]}.{part}", year] = value
        if goal["key"] == "members_left":
            actual[unit, "left", year] = goal["value"]
    return actual


def lost_and_double(differences: list[Difference]) -> tuple[int, int]:
    """Return the numbers of lost and double-counted items in the party-wide counters."""
    whole = [d.wanted - d.found for d in differences if d.key[0] == "SE"]
    return sum(n for n in whole if n > 0), -sum(n for n in whole if n < 0)
