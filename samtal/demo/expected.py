"""Computes the numbers that the goal board should show for the demo data."""

from collections import defaultdict
from collections.abc import Iterable

from infra.organisation.tree import ROOT
from samtal.demo import panel
from samtal.demo.conversations import ARENAS
from samtal.demo.facts import Count
from samtal.demo.obligations import DEADLINE_MONTHS, EDUCATION, LEADERS
from samtal.demo.plan import Plan

STOCKS = (
    *("members_total", "welcome_officers", "programme_officers", "union_leaders"),
    *("commitments_fulfilled", "mentorships", f"{LEADERS}.due", f"{LEADERS}.on_time"),
)
"""Counters that carry over to the next year. All other counters restart at 0."""

SHARES = {
    "members_welcomed": "welcome_call",
    **{f"{kind}_offered": kind for kind in (*DEADLINE_MONTHS, LEADERS)},
}
SHARE_DECIMALS = 6
TOOK_PART = f"{EDUCATION}.took_part"
GOALS = (
    *("members_recruited", "members_left", "conversations", "local_activities"),
    *("conference_attendance", "members_total", "welcome_officers", "programme_officers"),
    *("union_leaders", "commitments_fulfilled", *SHARES),
)
COUNTERS = (
    *("prospects", "prospects_asked", "prospects_joined", "participants", "guests"),
    "mentorships",
)


class Expected:
    """Totals by name, year and unit. A unit's totals include the units below it."""

    def __init__(self, plan: Plan, counts: Iterable[Count], last_wave: panel.Wave) -> None:
        self.years = plan.years
        self._first_run_year = plan.imported_on.year
        self._last_wave = last_wave
        self._totals: dict[tuple[str, int, str], int] = defaultdict(int)
        for name, day, path, change in counts:
            # Group all years before the demo period into one year.
            year = max(day.year, self.years[0] - 1)
            for unit in path:
                self._totals[name, year, unit] += change

    def value(self, name: str, unit: str, year: int) -> float | None:
        """Return the expected value of a goal or counter.

        A percentage goal is None if its denominator is zero.
        """
        if name not in SHARES:
            return self._total(name, unit, year)
        due = self._total(f"{SHARES[name]}.due", unit, year)
        on_time = self._total(f"{SHARES[name]}.on_time", unit, year)
        return round(on_time / due, SHARE_DECIMALS) if due else None

    def board(self, unit: str, year: int) -> dict[str, float | None]:
        """Return the numbers that the unit's goal board should show, keyed by name."""
        values = {name: self.value(name, unit, year) for name in (*GOALS, *COUNTERS)}
        for arena in ARENAS:
            values[f"conversations, {arena}"] = self._total(arena, unit, year)
        values[TOOK_PART] = self._total(TOOK_PART, unit, year)
        return values

    def panel(self, unit: str, year: int) -> dict[str, float]:
        """Return the approximate values of the member survey goals.

        The result is empty for any unit other than the whole party.
        """
        if unit != ROOT or year < self._first_run_year:
            return {}
        shares = {goal: self._last_wave.share(question) for goal, question in panel.GOALS.items()}
        return {goal: share for goal, share in shares.items() if share is not None}

    def _total(self, name: str, unit: str, year: int) -> int:
        first = self.years[0] - 1 if name in STOCKS else year
        return sum(self._totals[name, each, unit] for each in range(first, year + 1))
