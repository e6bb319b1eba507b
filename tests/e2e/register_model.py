"""A plain model of the register, in which news can arrive late, and records and units are merged.

It follows `docs/rules` and `docs/goals.md`, and imports nothing from Samtal. It stores only what
has happened, and counts the records again for every figure.
"""

from collections import Counter
from dataclasses import dataclass, field, replace
from datetime import date
from typing import NamedTuple

PARTY = "SE"
DISTRICT_OF = {"a": "north", "b": "north", "c": "north", "d": "south", "e": "south", "f": "south"}
UNITS = (PARTY, "north", "south", *DISTRICT_OF)


class Fact(NamedTuple):
    """When and where something happened."""

    day: date
    branch: str


class BranchMerge(Fact):
    """An arrival in a branch, because the member's own branch was merged into it."""


@dataclass(eq=False)
class Record:
    """One record in the register. `arrivals` has the joining, and then each transfer."""

    id: str
    number: str
    arrivals: list[Fact]
    paid_until: date | None = None
    own_completions: list[Fact] = field(default_factory=list)
    duplicates: list["Record"] = field(default_factory=list)
    left_on: date | None = None
    reason: str | None = None
    paid_before_merges: list[date | None] = field(default_factory=list)
    """What `paid_until` was before each of the `duplicates` was merged into this record."""

    @property
    def joined_on(self) -> date:
        return self.arrivals[0].day

    @property
    def branch(self) -> str:
        """The member's branch, which keeps the record even if they turn out to have left before."""
        return self.arrivals[-1].branch

    @property
    def first_day_to_move(self) -> date:
        """A transfer can precede a merge of branches, but not the member's own latest transfer."""
        return max(arrival.day for arrival in self.arrivals if not isinstance(arrival, BranchMerge))

    @property
    def last_paid(self) -> date:
        return max(self.joined_on, self.paid_until or date.min)

    def branch_on(self, day: date) -> str:
        return [arrival.branch for arrival in self.arrivals if arrival.day <= day][-1]

    def is_member_on(self, day: date) -> bool:
        return self.joined_on <= day < (self.left_on or date.max)

    def with_duplicates(self) -> list["Record"]:
        """Return this record, and all that have been merged into it, also by way of another."""
        records = [self]
        for duplicate in self.duplicates:
            records += duplicate.with_duplicates()
        return records

    def completions(self) -> list[Fact]:
        return [fact for record in self.with_duplicates() for fact in record.own_completions]

    def completion_in(self, year: int) -> Fact | None:
        """Return the one completion that counts in the year, which is the earliest."""
        return min((fact for fact in self.completions() if fact.day.year == year), default=None)

    def pay(self, invoiced: "Record", paid_until: date) -> None:
        """Credit the invoiced record, and each record that it has been merged into."""
        for record in self.with_duplicates():
            if invoiced in record.with_duplicates():
                record.paid_until = latest_day(record.paid_until, paid_until)

    def merge(self, duplicate: "Record") -> None:
        self.duplicates.append(duplicate)
        self.paid_before_merges.append(self.paid_until)
        self.paid_until = latest_day(self.paid_until, duplicate.paid_until)

    def undo_latest_merge(self) -> "Record":
        """Return the duplicate. A payment since the merge stays only if it goes beyond its fee."""
        duplicate = self.duplicates.pop()
        paid_before = self.paid_before_merges.pop()
        if self.paid_until == latest_day(paid_before, duplicate.paid_until):
            self.paid_until = paid_before
        return duplicate

    def move(self, day: date, branch: str) -> None:
        """Add a transfer. Moving back on the day of the latest transfer undoes that transfer."""
        self.arrivals = [arrival for arrival in self.arrivals if arrival.day <= day]
        *earlier, latest = self.arrivals
        if earlier and latest.day == day and earlier[-1].branch == branch:
            self.arrivals.pop()
        else:
            self.arrivals.append(Fact(day, branch))


def latest_day(*days: date | None) -> date | None:
    return max((day for day in days if day), default=None)


def units_of(branch: str) -> tuple[str, ...]:
    """Return the units whose figures include the branch."""
    return branch, DISTRICT_OF[branch], PARTY


def count_year(people: list[Record], unit: str, last_day: date) -> Counter[str]:
    """Count the unit's results from 1 January until `last_day`, by the key of the goal."""
    facts = []
    for person in people:
        facts.append(("members_recruited", person.arrivals[0]))
        if person.is_member_on(last_day):
            facts.append(("members_total", Fact(last_day, person.branch_on(last_day))))
        if person.left_on and person.reason != "death":
            facts.append(("members_left", Fact(person.left_on, person.branch_on(person.left_on))))
        if completion := person.completion_in(last_day.year):
            facts.append(("courses_completed", completion))
    return Counter(
        goal
        for goal, fact in facts
        if fact.day.year == last_day.year and unit in units_of(fact.branch)
    )


@dataclass
class Register:
    """Everything that has been recorded until `today`. `people` leaves out merged duplicates."""

    today: date
    people: list[Record] = field(default_factory=list)
    open_branches: list[str] = field(default_factory=lambda: list(DISTRICT_OF))

    def members(self, unit: str = PARTY) -> list[Record]:
        current = [person for person in self.people if not person.left_on]
        return [member for member in current if unit in units_of(member.branch)]

    def lapsed(self, unit: str = PARTY) -> list[Record]:
        a_year_ago = self.today.replace(year=self.today.year - 1)
        return [member for member in self.members(unit) if member.last_paid < a_year_ago]

    def merge_branch(self, branch: str, successor: str) -> None:
        """Move all the branch's records to the successor, also those of former members."""
        for person in self.people:
            for record in person.with_duplicates():
                if record.branch == branch:
                    record.arrivals.append(BranchMerge(self.today, successor))
        self.open_branches.remove(branch)

    def figures(self, unit: str, year: int) -> Counter[str]:
        """Return each goal's value, and by how much ending the lapsed memberships changes it."""
        last_day = min(date(year, 12, 31), self.today)
        lapsed = self.lapsed()
        others = [person for person in self.people if person not in lapsed]
        ended = [replace(member, left_on=member.last_paid, reason="unpaid") for member in lapsed]
        figures = count_year(self.people, unit, last_day)
        if_ended = count_year(others + ended, unit, last_day)
        for goal in ("members_total", "members_left"):
            figures[f"lapsed in {goal}"] = abs(figures[goal] - if_ended[goal])
        return figures
