"""Checks that the totals which the metrics service reports match the data that the demo sent."""

import time
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from datetime import timedelta
from itertools import product
from typing import NamedTuple

from infra.domain.organisation.commitments import CATALOGUE
from infra.localisation import clock
from infra.programme.tree import ROOT
from samtal.client import Client
from samtal.demo.conversations import ARENAS
from samtal.demo.filler import wait_for_events
from samtal.demo.members import WAITING, WELCOME_DAYS
from samtal.demo.plan import Path, Plan
from samtal.demo.story_events import Count
from services.metrics.counting.queries import ratio

STOCKS = (
    "members_total",
    "welcome_officers",
    "programme_officers",
    "union_leaders",
    "mentorships",
    "commitments_fulfilled",
    "leader_education.due",
    "leader_education.on_time",
)
"""Counters that carry over to the next year. All other counters restart at 0."""

WAITING_CHANGES = {
    f"{kind}.{part}": (f"{kind}.waiting", sign)
    for kind in ("member_education", "digital_introduction")
    for part, sign in (("due", 1), ("on_time", -1))
}
"""How the counts of a course offer whose deadline has not passed change the number who wait."""

EDUCATIONS = ("member_education", "digital_introduction", "leader_education")
SHARES = {
    "members_welcomed": "welcome_call",
    "local_participation": "panel",
    **{f"{kind}_offered": kind for kind in EDUCATIONS},
}
GOALS = (
    "members_recruited", "members_left", "members_total", "members_welcomed", "conversations",
    "local_activities", "conference_attendance", "commitments_fulfilled", "welcome_officers",
    "programme_officers", "union_leaders", *(f"{kind}_offered" for kind in EDUCATIONS),
    "courses_completed",
)  # fmt: skip
FIGURES = (
    "prospects", "prospects_asked", "prospects_joined", "participants", "guests", "mentorships",
    "signatures", "member_education.took_part", *(f"conversations.{arena}" for arena in ARENAS),
)  # fmt: skip
LEVELS = ("party", "district", "branch", "association")
"""The kinds of unit, indexed by their depth in the organisation's tree."""

SETTLED_SECONDS = 4.0
"""How long to wait for a wrong total to change before reporting it, as events may be in transit."""

MAX_WAIT_SECONDS = 30.0
"""The longest wait for totals that keep changing, as they do while a visitor causes events."""

POLL_SECONDS = 0.2


class Difference(NamedTuple):
    unit: str
    year: int
    name: str
    board: float | None
    expected: float | None

    def __str__(self) -> str:
        return f"{self.unit} {self.year} {self.name}: board {self.board}, expected {self.expected}"


class Expected:
    """The totals that the metrics service should report for the demo, by counter, unit and year."""

    def __init__(self, counts: Iterable[Count]) -> None:
        self._totals: dict[tuple[str, str], Counter[int]] = defaultdict(Counter)
        fulfilled: dict[tuple[str, Path], set[int]] = defaultdict(set)
        first_waiting = clock.today() - timedelta(days=WELCOME_DAYS)
        # A name in CATALOGUE is a commitment, which a unit fulfils once, or once a year.
        for name, day, path, change in counts:
            if name == WAITING and day < first_waiting:
                continue
            if name in WAITING_CHANGES and day >= clock.today():
                waiting, sign = WAITING_CHANGES[name]
                self._add(waiting, day.year, path, sign * change)
            if name not in CATALOGUE:
                self._add(name, day.year, path, change)
            elif LEVELS[len(path) - 1] in CATALOGUE[name].levels:
                fulfilled[name, path].add(day.year)
        for (key, path), years in fulfilled.items():
            for year in years if CATALOGUE[key].yearly else [min(years)]:
                self._add("commitments_fulfilled", year, path, 1)
                self._add("commitments_fulfilled", year + 1, path, -CATALOGUE[key].yearly)

    def _add(self, name: str, year: int, path: Path, change: int) -> None:
        for unit in path:
            self._totals[name, unit][year] += change

    def value(self, name: str, unit: str, year: int) -> float | None:
        """Return the value of a goal or a figure, or None for a share whose denominator is zero."""
        if name not in SHARES:
            return self._total(name, unit, year)
        on_time, due, waiting = (
            self._total(f"{SHARES[name]}.{part}", unit, year)
            for part in ("on_time", "due", "waiting")
        )
        return ratio(on_time, due - waiting)

    def _total(self, name: str, unit: str, year: int) -> int:
        totals = self._totals[name, unit]
        return sum(n for y, n in totals.items() if y <= year) if name in STOCKS else totals[year]


def compare_party(client: Client, expected: Expected, plan: Plan) -> list[Difference]:
    """Wait for the party-wide totals to reach the expected values, and return any that differ."""
    last_wrong = None
    changed_at = time.monotonic()
    deadline = changed_at + MAX_WAIT_SECONDS
    while True:
        for service in ("training", "membership", "metrics"):
            wait_for_events(client, service)
        wrong = [
            difference for year in plan.years for difference in _board(client, expected, ROOT, year)
        ]
        if wrong != last_wrong:
            last_wrong = wrong
            changed_at = time.monotonic()
        if not wrong or time.monotonic() > min(changed_at + SETTLED_SECONDS, deadline):
            return wrong
        time.sleep(POLL_SECONDS)


def compare_units(client: Client, expected: Expected, plan: Plan) -> Iterator[Difference]:
    """Yield the district and branch totals that differ from the expected ones."""
    for district, year in product(plan.districts, plan.years):
        yield from _board(client, expected, district, year)
    for goal, year in product(GOALS, plan.years):
        path = f"/goals/{goal}/breakdown"
        for child in client.get("metrics", path, unit=ROOT, level="branch", year=year)["children"]:
            if child["value"] != (value := expected.value(goal, child["unit"], year)):
                yield Difference(child["unit"], year, goal, child["value"], value)


def _board(client: Client, expected: Expected, unit: str, year: int) -> Iterator[Difference]:
    board = client.get("metrics", "/goals", unit=unit, year=year)
    values = board["counters"] | {goal["key"]: goal["value"] for goal in board["goals"]}
    for goal in board["goals"]:
        prefix = goal["key"].removesuffix("_offered")
        values |= {f"{prefix}.{part}": count for part, count in goal["split"].items()}
    # The panel's sample is drawn by the service, so only the party's result is known.
    for name in (*GOALS, *FIGURES, *(["local_participation"] if unit == ROOT else [])):
        if values.get(name, 0) != (value := expected.value(name, unit, year)):
            yield Difference(unit, year, name, values.get(name, 0), value)
