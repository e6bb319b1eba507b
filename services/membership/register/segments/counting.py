"""Counts the members in each segment, which is a kind of member such as "young" or "women".

Ages and unions are encrypted, so SQL cannot count them. A daily job reads the members page by page
with `next_members`, and gives them to a `Tally`, which decrypts and counts them.

Each segment is counted in categories. For example, "union_official" has the numbers (5, 20, 75)
if 5 members are union officials, 20 are other union members, and 75 have no recorded union.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from datetime import date
from typing import Literal
from uuid import UUID

from sqlalchemy import Row, select
from sqlalchemy.orm import Session

from infra.domain.cell_suppression import Numbers
from infra.programme.tree import Tree
from services.membership.member_details.birth_dates import is_younger
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.segments.published_numbers import (
    EARLIER,
    EVERYBODY,
    HOLDERS,
    RECRUITED,
    Cell,
    NumbersByCell,
)
from services.membership.roles.models import HeldRole

Category = Literal["inside", "outside", "unknown"]

CATEGORIES: dict[str, tuple[Category, ...]] = {
    "young": ("inside", "outside"),
    # The register never records that somebody has no union, so nobody is known to be outside.
    "union_active": ("inside", "unknown"),
    "union_official": ("inside", "outside", "unknown"),
    "women": ("inside", "outside"),
    EVERYBODY: ("inside",),
    "age_known": ("inside",),
    "age_unknown": ("inside",),
    "gender_known": ("inside",),
    "gender_unknown": ("inside",),
}
"""Each segment's categories, in the order in which their numbers are stored."""

POPULATIONS = (RECRUITED, EARLIER, HOLDERS)
"""The members who joined this year, all other members, and those with an elected office."""

MemberRow = Row[UUID, str, date, date | None, bytes]
"""The columns that `next_members` selects."""


class Tally:
    """Accumulates the number of members in each segment, such as young members, on one day.

    The `holders` argument contains the ids of members with an elected office. The `members`
    attribute is the number of members counted so far.
    """

    def __init__(self, today: date, young_age: int, holders: Collection[UUID] = ()) -> None:
        self.today = today
        self.members = 0
        self._young_age = young_age
        self._holders = holders
        self._counts: Counter[tuple[Cell, str, Category]] = Counter()  # The string is a unit.

    def count(self, members: Iterable[MemberRow], vault: Vault) -> None:
        for member in members:
            self.members += 1
            personal = vault.decrypt(member.personal)
            categories = {**self._age_categories(personal), **_union_categories(personal)}
            categories[EVERYBODY] = "inside"
            population = RECRUITED if self._is_recruited(member) else EARLIER
            self._add(population, member.unit, categories)
            if member.id in self._holders:
                # Gender is counted only for elected members.
                self._add(HOLDERS, member.unit, categories | _gender_categories(personal))

    def numbers(self, tree: Tree) -> NumbersByCell:
        """Return each district's numbers for every cell, which is a segment of a population."""
        counts: Counter[tuple[Cell, str, Category]] = Counter()
        for (cell, unit, category), count in self._counts.items():
            district = tree.path(unit)[-2]  # The path ends with the district and the party.
            counts[cell, district, category] += count
        numbers: dict[Cell, dict[str, Numbers]] = {
            Cell(population, segment): {} for population in POPULATIONS for segment in CATEGORIES
        }
        for cell, district, _ in counts:
            numbers[cell][district] = tuple(
                counts[cell, district, category] for category in CATEGORIES[cell.segment]
            )
        return numbers

    def _add(self, population: str, unit: str, categories: dict[str, Category]) -> None:
        """Count one member, whose category in each segment is in `categories`."""
        for segment, category in categories.items():
            self._counts[Cell(population, segment), unit, category] += 1

    def _age_categories(self, personal: PersonalData) -> dict[str, Category]:
        is_young = is_younger(personal, self._young_age, self.today)
        if is_young is None:
            return {"age_unknown": "inside"}
        return {"age_known": "inside", "young": "inside" if is_young else "outside"}

    def _is_recruited(self, member: MemberRow) -> bool:
        # As in the recruitment goal, members who left and rejoined in the same year do not count as
        # recruited.
        left_on = member.previous_left_on
        joined_on = member.joined_on
        rejoined = left_on is not None and left_on.year == joined_on.year
        return joined_on.year == self.today.year and not rejoined


def _union_categories(personal: PersonalData) -> dict[str, Category]:
    union = personal["union"]
    if union is None:
        return {"union_active": "unknown", "union_official": "unknown"}
    return {
        "union_active": "inside",
        "union_official": "inside" if union["official"] else "outside",
    }


def _gender_categories(personal: PersonalData) -> dict[str, Category]:
    gender = personal.get("gender")
    if not gender:
        return {"gender_unknown": "inside"}
    return {"gender_known": "inside", "women": "inside" if gender == "woman" else "outside"}


def next_members(session: Session, last_id: UUID, limit: int) -> Sequence[MemberRow]:
    """Return up to `limit` current members after `last_id`, in id order."""
    query = select(
        Member.id,
        Member.unit,
        Member.joined_on,
        Member.previous_left_on,
        Member.personal,
    ).where(Member.current_condition(), Member.id > last_id)
    return session.execute(query.order_by(Member.id).limit(limit)).all()


def holders_of_offices(session: Session) -> set[UUID]:
    """Return the ids of members who count as elected today."""
    return set(session.scalars(select(HeldRole.member_id).where(HeldRole.elected_condition())))
