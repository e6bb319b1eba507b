"""A plain model of a small party, which calculates its goal boards by counting people.

It follows `docs/goals.md` and imports nothing from Samtal, so that it can be compared with Samtal.
"""

from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from typing import Any

from infra.localisation.clock import add_months

FIRST_YEAR = 2030
EXEMPT_YEAR = FIRST_YEAR + 2
"""The year in which the goal `chats` has no target."""

PARTY = "party"
PARENTS = {
    "east": PARTY,
    "south": PARTY,
    "kildare": "east",
    "louth": "east",
    "meath": "east",
    "cork": "south",
}
WITHOUT_FEES = "cork"
"""The branch in which nobody records payments."""

MERGED_ON = date(FIRST_YEAR + 2, 7, 1)
"""The day on which Louth is merged into Meath."""

MOVED_ON = date(FIRST_YEAR + 2, 10, 1)
"""The day on which Kildare moves to the district South."""

KEPT_AFTER_LEAVING = timedelta(days=365)
KEPT_AFTER_RECORDING = timedelta(days=90)


@dataclass
class Person:
    """A member. `homes` holds the first day in each branch, beginning with the joining day."""

    id: str
    email: str
    homes: list[tuple[date, str]]
    paid_until: date | None
    left_on: date | None = None
    reason: str | None = None
    recorded_on: date | None = None

    @property
    def branch(self) -> str:
        return self.homes[-1][1]

    @property
    def last_paid(self) -> date | None:
        """The last day that was paid for, or None for a former member or an unknown fee."""
        if self.left_on or (self.branch == WITHOUT_FEES and not self.paid_until):
            return None
        return self.paid_until or self.homes[0][0]

    def branch_on(self, day: date) -> str | None:
        if self.left_on and self.left_on <= day:
            return None
        return next((branch for since, branch in reversed(self.homes) if since <= day), None)

    def roll_on(self, day: date) -> str | None:
        """Return the branch whose voting roll has the person. Later records take nobody off it."""
        if self.recorded_on and self.recorded_on > day:
            return replace(self, left_on=None).branch_on(day)
        return self.branch_on(day)

    def has_lapsed(self, today: date) -> bool:
        return self.last_paid is not None and self.last_paid < today.replace(year=today.year - 1)

    def without_renewal(self) -> "Person":
        """Return the person as they will be recorded if they never pay again."""
        if self.last_paid is None:
            return self
        return replace(self, left_on=self.last_paid, reason="unpaid")

    def is_erased(self, today: date) -> bool:
        if not (self.left_on and self.recorded_on):
            return False
        kept = max(self.left_on + KEPT_AFTER_LEAVING, self.recorded_on + KEPT_AFTER_RECORDING)
        return kept < today


@dataclass
class Term:
    """One election of a person to a role. `ended_on` is the day on which they gave it up."""

    person: Person
    unit: str
    role: str
    role_id: str
    first: date
    last: date
    ended_on: date | None = None

    def is_held(self, day: date) -> bool:
        return self.first <= day <= self.last and day < (self.ended_on or date.max)


def is_within(branch: str | None, unit: str, day: date) -> bool:
    parents = PARENTS | ({"kildare": "south"} if day >= MOVED_ON else {})
    while branch and branch != unit:
        branch = parents.get(branch)
    return branch == unit


def count_members(people: list[Person], unit: str, day: date) -> int:
    return sum(is_within(person.branch_on(day), unit, day) for person in people)


def count_last_years_members(people: list[Person], unit: str, day: date) -> int:
    """Count the members at the end of the year before, within the unit's borders on `day`."""
    branches = [person.branch_on(date(day.year - 1, 12, 31)) for person in people]
    successors = {"louth": "meath"} if day >= MERGED_ON else {}
    return sum(
        is_within(successors.get(branch, branch), unit, day) for branch in branches if branch
    )


def growth_target(people: list[Person], unit: str, day: date) -> int | None:
    last_year = count_last_years_members(people, unit, day)
    return last_year + 1 if last_year else None


def count_departures(people: list[Person], unit: str, day: date) -> int:
    left = []
    for person in people:
        if person.left_on and person.reason != "death":
            branches = [branch for since, branch in person.homes if since <= person.left_on]
            left.append((person.left_on, branches[-1], 1))
    return sum_of_year(left, unit, day)


def sum_of_year(amounts: list[tuple[date, str, int]], unit: str, day: date) -> int:
    return sum(
        amount
        for on, branch, amount in amounts
        if date(day.year, 1, 1) <= on <= day and is_within(branch, unit, on)
    )


def judge(goal: str, value: int, target: int | None, day: date, *, is_over: bool) -> str:
    """Return a goal's status on `day`."""
    if not target:
        return "no_target"
    days, total = (last_day.timetuple().tm_yday for last_day in (day, date(day.year, 12, 31)))
    share = round(target * days / total, 2)  # The goal board shows two decimals.
    if goal == "left":
        if value > target or is_over:
            return "missed" if value > target else "met"
        is_on_pace = value <= share
    else:
        if value >= target:
            return "met"
        if is_over:
            return "missed"
        is_on_pace = goal in ("recruited", "chats") and (share < 1 or value >= round(share))
        if is_on_pace and not value:
            return "too_early"
    return "on_pace" if is_on_pace else "too_early" if days <= 28 else "behind"


@dataclass
class Party:
    """Everything that has happened until `today`.

    `targets` maps (goal, unit, year) to the target and the day on which it was set.
    """

    today: date
    people: list[Person] = field(default_factory=list)
    terms: list[Term] = field(default_factory=list)
    chats: list[tuple[date, str, int]] = field(default_factory=list)
    targets: dict[tuple[str, str, int], tuple[int, date]] = field(default_factory=dict)

    @property
    def units(self) -> list[str]:
        """The open units, each before the units below it."""
        return [unit for unit in (PARTY, *PARENTS) if unit != "louth" or self.today < MERGED_ON]

    @property
    def branches(self) -> list[str]:
        return self.units[3:]

    def children(self, unit: str) -> list[str]:
        level = self.units[1:3] if unit == PARTY else self.branches
        return [
            candidate
            for candidate in level
            if candidate != unit and is_within(candidate, unit, self.today)
        ]

    def held_terms(self, unit: str | None = None) -> list[Term]:
        return [term for term in self.terms if not term.ended_on and unit in (None, term.unit)]

    def holds_role(self, person: Person) -> bool:
        return any(term.person is person for term in self.held_terms())

    def lapsed(self, unit: str) -> list[Person]:
        lapsed = [person for person in self.people if person.has_lapsed(self.today)]
        return [person for person in lapsed if is_within(person.branch, unit, self.today)]

    def record_departure(self, person: Person, day: date | None, reason: str) -> None:
        person.left_on = day
        person.reason = reason
        person.recorded_on = self.today
        for term in self.held_terms():
            if term.person is person:
                term.ended_on = day

    def count_elected(self, unit: str, day: date) -> int:
        """Count the officers who have been in office for over six months without a break."""
        return sum(
            term.is_held(day)
            and is_within(term.unit, unit, day)
            and add_months(self.in_office_since(term), 6) < day
            for term in self.terms
        )

    def in_office_since(self, term: Term) -> date:
        # A single day between two roles does not break the time in office.
        days_before = [term.first - timedelta(days=back) for back in (1, 2)]
        for earlier in self.terms:
            if earlier.person is term.person and any(map(earlier.is_held, days_before)):
                return self.in_office_since(earlier)
        return term.first

    def target(self, goal: str, unit: str, day: date) -> tuple[int | None, int | None]:
        """Return the target on `day`, and the year from which it has carried over, if it has."""
        if (goal, day.year) == ("chats", EXEMPT_YEAR):
            return None, None
        year = max(y for g, u, y in self.targets if (g, u) == (goal, unit) and y <= day.year)
        target, set_on = self.targets[goal, unit, year]
        # Louth's members move at once, but what it has done in that year stays with it.
        is_merged = day >= MERGED_ON if goal == "members" else day.year > MERGED_ON.year
        if unit == "meath" and is_merged and set_on < MERGED_ON:
            target += self.target(goal, "louth", day)[0] or 0
        return target, year if year < day.year else None

    def board(self, unit: str, day: date, *, is_over: bool = False) -> dict[str, dict[str, Any]]:
        """Return the unit's figures from 1 January until `day`, by goal."""
        settled = [p.without_renewal() if p.has_lapsed(self.today) else p for p in self.people]
        actual, if_ended = (
            self._figures(people, unit, day, is_over=is_over) for people in (self.people, settled)
        )
        for goal, figures in actual.items():
            figures["lapsed"] = abs(figures["value"] - if_ended[goal]["value"])
            figures["provisional"] = False
            if figures["status"] in ("met", "on_pace"):
                figures["status"] = if_ended[goal]["status"]
        unrenewed = [person.without_renewal() for person in self.people]
        if day == self.today:
            # Today's goal board also looks ahead to the fees that expire later in the year.
            unrenewed = [replace(p, left_on=min(p.left_on, day)) for p in unrenewed if p.left_on]
        at_worst = count_departures(unrenewed, unit, day)
        has_backlog = not is_over and actual["members"]["lapsed"] > 0
        actual["left"]["provisional"] = at_worst > actual["left"]["value"] or has_backlog
        return actual

    def _figures(
        self, people: list[Person], unit: str, day: date, *, is_over: bool
    ) -> dict[str, dict[str, Any]]:
        values = {
            "recruited": sum_of_year([(*person.homes[0], 1) for person in people], unit, day),
            "chats": sum_of_year(self.chats, unit, day),
            "members": count_members(people, unit, day),
            "growth": count_members(people, unit, day),
            "left": count_departures(people, unit, day),
        }
        figures = {}
        for goal, value in values.items():
            target, carried_from = (
                (growth_target(people, unit, day), None)
                if goal == "growth"
                else self.target(goal, unit, day)
            )
            figures[goal] = {
                "value": value,
                "target": target,
                "carried_from": carried_from,
                "status": judge(goal, value, target, day, is_over=is_over),
            }
        return figures

    def tasks(self, unit: str) -> set[str]:
        """Return the yearly tasks that the unit's officers should be asked to do today."""
        today = self.today
        children = self.children(unit)
        year = today.year + (today.month > 1)
        has_turn = unit == PARTY or ("recruited", unit, year) in self.targets
        is_divided = not children or ("recruited", children[0], year) in self.targets
        expired = {term.unit for term in self.held_terms() if term.last < today}
        is_due = {
            "print_report": today.month == 1,
            "set_targets": today.month in (11, 12, 1) and has_turn and not is_divided,
            "confirm_board": unit in expired,
            "confirm_boards_below": expired.intersection(children),
        }
        return {task for task, due in is_due.items() if due}
