"""Checks that the totals which the metrics service reports match the data that the demo sent.

Each of the demo's events lists the Counts that it should cause. `Expected` adds them up by unit and
year, and the `compare_` functions compare the sums with the goal boards.

A goal that is a share is computed from three counters, as met / (due - waiting). For example,
10 new members are due a welcome call. 6 were called on time, and 2 are waiting, which means that
they have not been called but their deadline has not passed. The share is 6 / 8.
"""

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
from samtal.demo.member_events import WAITING_FOR_CALL, WELCOME_DAYS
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
    "leader_education.met",
)
"""Counters that carry over to the next year. All other counters restart at 0."""

NEW_MEMBER_COURSES = ("member_education", "digital_introduction")
EDUCATIONS = ("member_education", "digital_introduction", "leader_education")
SHARES = {
    "members_welcomed": "welcome_call",
    "local_participation": "panel",
    **{f"{kind}_offered": kind for kind in EDUCATIONS},
}
"""The goals that are shares, each with the prefix of its counters, as in `welcome_call.due`.

The member panel has no deadline. For it, `due` counts those who answered, and `met` those who
said that they take part.
"""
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
        years_fulfilled: dict[tuple[str, Path], set[int]] = defaultdict(set)
        for count in counts:
            if count.name in CATALOGUE:  # The name is a commitment's key.
                years_fulfilled[count.name, count.path].add(count.on.year)
            elif count.name == WAITING_FOR_CALL:
                self._add_waiting_for_call(count)
            else:
                self._add(count.name, count.on.year, count.path, count.change)
                self._add_waiting_for_offer(count)
        for (key, path), years in years_fulfilled.items():
            self._add_commitment(key, path, years)

    def _add_waiting_for_call(self, count: Count) -> None:
        """Add a Count of uncalled members, unless they joined so long ago that the call is late."""
        if count.on >= clock.today() - timedelta(days=WELCOME_DAYS):
            self._add(WAITING_FOR_CALL, count.on.year, count.path, count.change)

    def _add_waiting_for_offer(self, count: Count) -> None:
        """Derive how many new members wait for a course offer, from Counts dated by its deadline.

        While the deadline has not passed, a member who is due an offer waits until they get it.
        """
        course, _, part = count.name.partition(".")
        if course not in NEW_MEMBER_COURSES or count.on < clock.today():
            return
        if part == "due":
            self._add(f"{course}.waiting", count.on.year, count.path, count.change)
        elif part == "met":
            self._add(f"{course}.waiting", count.on.year, count.path, -count.change)

    def _add_commitment(self, key: str, path: Path, years: set[int]) -> None:
        """Count a commitment that the unit `path[0]` fulfilled in `years`, if its level has it."""
        commitment = CATALOGUE[key]
        if LEVELS[len(path) - 1] not in commitment.levels:
            return
        if not commitment.yearly:
            self._add("commitments_fulfilled", min(years), path, 1)
            return
        for year in years:
            self._add("commitments_fulfilled", year, path, 1)
            # The counter carries over to the next year, in which the commitment is open again.
            self._add("commitments_fulfilled", year + 1, path, -1)

    def _add(self, name: str, year: int, path: Path, change: int) -> None:
        for unit in path:
            self._totals[name, unit][year] += change

    def value(self, name: str, unit: str, year: int) -> float | None:
        """Return the value of a goal or a figure, or None for a share whose denominator is zero."""
        if name not in SHARES:
            return self._total(name, unit, year)
        met, due, waiting = (
            self._total(f"{SHARES[name]}.{part}", unit, year) for part in ("met", "due", "waiting")
        )
        return ratio(met, due - waiting)

    def _total(self, name: str, unit: str, year: int) -> int:
        totals = self._totals[name, unit]
        if name not in STOCKS:
            return totals[year]
        return sum(change for changed_in, change in totals.items() if changed_in <= year)


def compare_party(client: Client, expected: Expected, plan: Plan) -> list[Difference]:
    """Wait for the party-wide totals to reach the expected values, and return any that differ."""
    last_wrong = None
    changed_at = time.monotonic()
    deadline = changed_at + MAX_WAIT_SECONDS
    while True:
        for service in ("mail", "training", "membership", "metrics"):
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
            value = expected.value(goal, child["unit"], year)
            if child["value"] != value:
                yield Difference(child["unit"], year, goal, child["value"], value)


def _board(client: Client, expected: Expected, unit: str, year: int) -> Iterator[Difference]:
    """Yield the numbers on one unit's goal board that differ from the expected ones."""
    board = client.get("metrics", "/goals", unit=unit, year=year)
    values = board["counters"] | {goal["key"]: goal["value"] for goal in board["goals"]}
    # A goal's `split` has further numbers about it. For example, `took_part` in the split of
    # `member_education_offered` is what the demo counts as `member_education.took_part`.
    for goal in board["goals"]:
        prefix = goal["key"].removesuffix("_offered")
        values |= {f"{prefix}.{part}": count for part, count in goal["split"].items()}
    names = [*GOALS, *FIGURES]
    if unit == ROOT:
        # The panel's sample is drawn by the service, so only the party's result is known.
        names.append("local_participation")
    for name in names:
        value = expected.value(name, unit, year)
        if values.get(name, 0) != value:
            yield Difference(unit, year, name, values.get(name, 0), value)
